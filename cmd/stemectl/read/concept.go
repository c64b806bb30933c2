package read

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func ConceptCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "concept NAME", Short: "Show a subject's names, predicates, parent and children",
		Example: "  stemectl names concept Semaglutide",
		RunE: func(cmd *cobra.Command, args []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ConceptResponse, error) {
				return c.Concept(ctx, args[0], client.Query{})
			}, func(w io.Writer, got *v1.ConceptResponse) {
				shell.Row(w, "canonical", got.Canonical)
				shell.Paragraph(w, "names", listCell(w, got.Names))
				shell.Paragraph(w, "predicates", listCell(w, got.Predicates))
				if got.Path {
					shell.Row(w, "parent", got.Parent)
					shell.Paragraph(w, "children", listCell(w, got.Children))
				}
				if got.Truncated {
					shell.Row(w, "truncated", "only the first 1,000 predicates or children are listed")
				}
			})
		},
	}
}
