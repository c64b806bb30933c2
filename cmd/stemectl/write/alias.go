package write

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/internal/spelling"
)

func AliasCommand(a *shell.App) *cobra.Command {
	var remove bool
	var predicate string
	cmd := &cobra.Command{
		Use: "alias NAME CANONICAL", Short: "Join two names of the same subject or value, or separate them again",
		Long: `Join two names, or separate them again. Without --predicate, the alias joins the subjects with these
names and makes the two values equal in every predicate. With --predicate, it only makes two values
of that predicate equal, and CANONICAL is the one that is shown.`,
		Example: `  stemectl alias Ozempic Semaglutide
  stemectl alias Ozempic Semaglutide --remove
  stemectl alias CA Canada --predicate country`,
		RunE: func(cmd *cobra.Command, args []string) error {
			alias := &assertion.Alias{Name: args[0], Canonical: args[1], Predicate: strings.TrimSpace(predicate), Removed: remove}
			if cmd.Flags().Changed("predicate") && alias.Predicate == "" {
				return errors.New("--predicate is empty: name a predicate, or leave the flag out for an alias that holds everywhere")
			}
			// The spaces may be the very difference that the alias bridges.
			if name, canonical := strings.TrimSpace(args[0]), strings.TrimSpace(args[1]); !remove && spelling.Key(name) != spelling.Key(canonical) {
				alias.Name, alias.Canonical = name, canonical
			}
			if cli.IsVerb(args[0]) && !remove {
				fmt.Fprintf(cmd.ErrOrStderr(), "warning: %q is taken as a name; if you did not mean that, add --remove to undo it, and see stemectl aliases\n", args[0])
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				stored, err := c.SetAlias(ctx, alias)
				if err == nil && !remove {
					noteShownName(a, cmd, c, alias)
				}
				return stored, err
			}, shell.PrintStored)
		},
	}
	cmd.Flags().BoolVar(&remove, "remove", false, "separate the names again")
	cmd.Flags().StringVar(&predicate, "predicate", "", "make the two values equal for this predicate only")
	return cmd
}

// noteShownName says what an alias has done, and how to take that back.
func noteShownName(a *shell.App, cmd *cobra.Command, c *client.Client, alias *assertion.Alias) {
	if alias.Predicate != "" {
		shell.Row(cmd.ErrOrStderr(), fmt.Sprintf("note: %q now counts as %q for the predicate %q only; to undo that, run stemectl names alias %s %s --predicate %s --remove%s",
			alias.Name, alias.Canonical, alias.Predicate, shell.Argument(alias.Name), shell.Argument(alias.Canonical), shell.Argument(alias.Predicate), a.Where()))
		return
	}
	shown := alias.Canonical
	// That may be an alias itself. The write has succeeded, so a failure of this read is none of the command.
	if concept, err := c.Concept(cmd.Context(), shown, client.Query{}); err == nil {
		shown = concept.Canonical
	}
	shell.Row(cmd.ErrOrStderr(), fmt.Sprintf("note: %q is now shown as %q; to undo that, run stemectl alias %s %s --remove%s",
		alias.Name, shown, shell.Argument(alias.Name), shell.Argument(alias.Canonical), a.Where()))
}
