package read

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func ConceptCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "concept NAME", Short: "Show a subject's names, predicates, parent and children",
		Example: "  stemectl concept Semaglutide",
		RunE: func(cmd *cobra.Command, args []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ConceptResponse, error) {
				return c.Concept(ctx, args[0], client.Query{})
			}, func(w io.Writer, got *v1.ConceptResponse) {
				shell.Row(w, "canonical", got.Canonical)
				shell.Row(w, "names", fmt.Sprint(got.Names))
				shell.Row(w, "predicates", fmt.Sprint(got.Predicates))
				if got.Path {
					shell.Row(w, "parent", got.Parent)
					shell.Row(w, "children", fmt.Sprint(got.Children))
				}
				if got.Truncated {
					shell.Row(w, "truncated", "only the first 1,000 predicates or children are listed")
				}
			})
		},
	}
}
