package write

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/internal/spelling"
)

func AliasCommand(a *shell.App) *cobra.Command {
	var remove bool
	cmd := &cobra.Command{
		Use: "alias NAME CANONICAL", Short: "Join two names of the same subject, or separate them again",
		Example: `  stemectl alias Ozempic Semaglutide
  stemectl alias Ozempic Semaglutide --remove`,
		RunE: func(cmd *cobra.Command, args []string) error {
			alias := &assertion.Alias{Name: args[0], Canonical: args[1], Removed: remove}
			// The spaces may be the very difference that the alias bridges.
			if name, canonical := strings.TrimSpace(args[0]), strings.TrimSpace(args[1]); !remove && spelling.Key(name) != spelling.Key(canonical) {
				alias.Name, alias.Canonical = name, canonical
			}
			if cli.IsVerb(args[0]) && !remove {
				fmt.Fprintf(cmd.ErrOrStderr(), "warning: %q is taken as a name; if you did not mean that, add --remove to undo it, and see stemectl aliases\n", args[0])
			}
			return shell.Call(a, cmd, (*client.Client).SetAlias, alias, shell.PrintStored)
		},
	}
	cmd.Flags().BoolVar(&remove, "remove", false, "separate the names again")
	return cmd
}
