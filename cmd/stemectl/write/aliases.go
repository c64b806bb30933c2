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
	var predicate string
	cmd := &cobra.Command{
		Use: "aliases", Short: "List the names that are joined",
		Example: `  stemectl names aliases
  stemectl names aliases --predicate country`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			q := f.Query()
			q.Predicate = predicate
			pages := shell.PagesOf(func(p *v1.AliasesResponse) (*[]v1.Alias, *string) { return &p.Aliases, &p.NextCursor })
			return pages.Call(a, cmd, (*client.Client).Aliases, q, func(w io.Writer, got *v1.AliasesResponse) {
				switch {
				case len(got.Aliases) == 0 && got.NextCursor == "" && a.ForPeople(cmd):
					shell.Say(w, "No aliases were found.")
				case predicate == "":
					printAliases(w, got.Aliases)
				default:
					printValueAliases(w, got.Aliases)
				}
				shell.More(w, got.NextCursor)
			})
		},
	}
	f.Add(cmd)
	cmd.Flags().StringVar(&predicate, "predicate", "", "list the aliases that hold for only this predicate instead; '*' stands for any")
	return cmd
}

func printAliases(w io.Writer, aliases []v1.Alias) {
	shell.Row(w, "NAME", "CANONICAL", "SINCE")
	for _, alias := range aliases {
		shell.Row(w, alias.Name, alias.Canonical, shell.Day(alias.CommittedAt))
	}
}

func printValueAliases(w io.Writer, aliases []v1.Alias) {
	shell.Row(w, "PREDICATE", "VALUE", "SHOWN AS", "SINCE")
	for _, alias := range aliases {
		shell.Row(w, alias.Predicate, alias.Name, alias.Canonical, shell.Day(alias.CommittedAt))
	}
}
