package write

import (
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func AliasesCommand(a *shell.App) *cobra.Command {
	var f shell.PageFlags
	cmd := &cobra.Command{
		Use: "aliases", Short: "List the names that are joined", Example: "  stemectl aliases",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.Call(a, cmd, (*client.Client).Aliases, f.Query(), func(w io.Writer, got *v1.AliasesResponse) {
				shell.Row(w, "NAME", "CANONICAL", "SINCE")
				for _, alias := range got.Aliases {
					shell.Row(w, alias.Name, alias.Canonical, shell.Day(alias.CommittedAt))
				}
				shell.More(w, got.NextCursor)
			})
		},
	}
	f.Add(cmd)
	return cmd
}
