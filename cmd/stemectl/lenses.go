package main

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func lensesCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "lenses", Short: "List the lenses with their rules and formulas",
		Example: "  stemectl lenses",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.LensesResponse, error) {
				return c.Lenses(ctx)
			}, func(w io.Writer, got *v1.LensesResponse) {
				for _, l := range got.Lenses {
					row(w, l.Name, l.Rule)
					row(w, "", l.Formula)
				}
			})
		},
	}
}
