package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func conceptCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "concept NAME", Short: "Show an entity's names, predicates, parent and children",
		Example: "  stemectl concept Semaglutide",
		RunE: func(cmd *cobra.Command, args []string) error {
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ConceptResponse, error) {
				return c.Concept(ctx, args[0], client.Query{})
			}, func(w io.Writer, got *v1.ConceptResponse) {
				row(w, "canonical", got.Canonical)
				row(w, "names", fmt.Sprint(got.Names))
				row(w, "predicates", fmt.Sprint(got.Predicates))
				if got.Path {
					row(w, "parent", got.Parent)
					row(w, "children", fmt.Sprint(got.Children))
				}
				if got.Truncated {
					row(w, "truncated", "only the first 1,000 predicates or children are listed")
				}
			})
		},
	}
}
