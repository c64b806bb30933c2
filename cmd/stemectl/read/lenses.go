package read

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func LensesCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "lenses", Short: "List the lenses with their rules; --verbose adds the formulas",
		Example: "  stemectl answer lenses",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.LensesResponse, error) {
				return c.Lenses(ctx)
			}, func(w io.Writer, got *v1.LensesResponse) {
				for _, l := range got.Lenses {
					shell.Paragraph(w, l.Name, l.Rule)
					if shell.Detailed(w) {
						shell.Paragraph(w, "", l.Formula)
					}
				}
			})
		},
	}
}
