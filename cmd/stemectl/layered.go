package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func layeredCommand(a *app) *cobra.Command {
	var f selectFlags
	cmd := &cobra.Command{
		Use: "layered", Short: "Show each source class's answer to one question",
		Example: "  stemectl layered --subject Semaglutide --predicate nausea_rate",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.question()
			if err != nil {
				return err
			}
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.LayeredResponse, error) {
				return c.Layered(ctx, q)
			}, func(w io.Writer, answer *v1.LayeredResponse) {
				printAnnotations(w, &answer.Beside)
				if answer.Winner != nil {
					row(w, "answer", answer.Winner.Object)
				}
				row(w, "cross-tier conflict", fmt.Sprintf("%.4f", answer.CrossTierConflict))
				row(w)
				row(w, "TIER", "CLASS", "ANSWER", "SHARE", "CONFLICT", "VALUES", "VOICES")
				for _, t := range answer.Tiers {
					row(w, t.Tier, t.SourceClass, shorten(t.Winner.Object.String(), 60), percent(t.Winner.Share), fmt.Sprintf("%.4f", t.ConflictScore), t.Values, t.Voices)
				}
				didYouMean(w, answer.DidYouMean)
			})
		},
	}
	f.add(cmd)
	return cmd
}
