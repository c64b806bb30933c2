package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func constraintsCommand(a *app) *cobra.Command {
	var f selectFlags
	cmd := &cobra.Command{
		Use: "constraints", Short: "Show what a subject must use, must not use and requires",
		Example: "  stemectl constraints --subject payment-service",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.query()
			if err != nil {
				return err
			}
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ConstraintsResponse, error) {
				return c.Constraints(ctx, q)
			}, func(w io.Writer, got *v1.ConstraintsResponse) {
				row(w, "VERDICT", "THING", "CONFLICT", "BECAUSE")
				for _, c := range got.Constraints {
					for i, reason := range c.Reasons {
						if i == 0 {
							row(w, c.Verdict, c.Object, fmt.Sprintf("%.4f", c.ConflictScore), reason)
							continue
						}
						row(w, "", "", "", reason)
					}
				}
				didYouMean(w, got.DidYouMean)
			})
		},
	}
	f.readFlags.add(cmd)
	f.past(cmd)
	cmd.Flags().StringVar(&f.subject, "subject", "", "subject")
	return cmd
}
