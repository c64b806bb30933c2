package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func conflictsCommand(a *app) *cobra.Command {
	var f pageFlags
	cmd := &cobra.Command{
		Use: "conflicts", Short: "List the most contested questions",
		Example: "  stemectl conflicts --limit 10",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ConflictsResponse, error) {
				return c.Conflicts(ctx, f.query())
			}, func(w io.Writer, got *v1.ConflictsResponse) {
				row(w, "SUBJECT", "PREDICATE", "CONFLICT", "STATUS", "LEADING", "SHARE", "VALUES", "VOICES")
				for _, q := range got.Questions {
					row(w, q.Subject, q.Predicate, fmt.Sprintf("%.4f", q.ConflictScore), q.Status, shorten(q.Leading.String(), 60), percent(q.Share), q.Values, q.Voices)
				}
				more(w, got.NextCursor)
			})
		},
	}
	f.add(cmd)
	return cmd
}
