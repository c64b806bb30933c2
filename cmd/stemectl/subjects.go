package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func subjectsCommand(a *app) *cobra.Command {
	var f pageFlags
	var prefix string
	cmd := &cobra.Command{
		Use: "subjects", Short: "List the subjects and their predicates",
		Example: "  stemectl subjects --prefix Sema",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.SubjectsResponse, error) {
				return c.Subjects(ctx, prefix, f.query())
			}, func(w io.Writer, got *v1.SubjectsResponse) {
				row(w, "SUBJECT", "PREDICATES")
				for _, s := range got.Subjects {
					row(w, s.Subject, fmt.Sprint(s.Predicates))
				}
				for _, s := range got.Subjects {
					if s.Truncated {
						row(w, fmt.Sprintf("%s has more predicates than the %d that are listed", s.Subject, len(s.Predicates)))
					}
				}
				more(w, got.NextCursor)
				didYouMean(w, got.DidYouMean)
			})
		},
	}
	f.add(cmd)
	cmd.Flags().StringVar(&prefix, "prefix", "", "only subjects with this prefix")
	return cmd
}
