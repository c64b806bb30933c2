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
			var head *v1.AnswerResponse
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.LayeredResponse, error) {
				answer, err := c.Layered(ctx, q)
				if err == nil {
					q.Lens = "layered"
					head, err = a.answerBeside(ctx, c, q, answer.Verdict)
				}
				return answer, err
			}, func(w io.Writer, answer *v1.LayeredResponse) {
				if head != nil {
					printVerdict(w, &head.Answer)
				} else {
					printDecision(w, answer.Settled)
				}
				row(w, "cross-tier conflict", fmt.Sprintf("%.4f", answer.CrossTierConflict))
				row(w)
				row(w, "TIER", "CLASS", "ANSWER", "SHARE", "CONFLICT", "VALUES", "VOICES")
				for _, t := range answer.Tiers {
					row(w, t.Tier, t.SourceClass, shorten(t.Winner.Object.String(), 60), percent(t.Winner.Share), fmt.Sprintf("%.4f", t.ConflictScore), t.Values, t.Voices)
				}
				if head != nil {
					printRelated(w, head)
				}
				didYouMean(w, answer.DidYouMean)
			})
		},
	}
	f.add(cmd)
	return cmd
}
