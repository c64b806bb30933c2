package main

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

func skepticCommand(a *app) *cobra.Command {
	var f selectFlags
	cmd := &cobra.Command{
		Use: "skeptic", Short: "Show all values claimed for one question, and how contested it is",
		Example: "  stemectl skeptic --subject Semaglutide --predicate nausea_rate",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.question()
			if err != nil {
				return err
			}
			var head *v1.AnswerResponse
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.SkepticResponse, error) {
				answer, err := c.Skeptic(ctx, q)
				if err == nil {
					head, err = a.answerBeside(ctx, c, q, answer.Verdict)
				}
				return answer, err
			}, func(w io.Writer, answer *v1.SkepticResponse) {
				if head != nil {
					printVerdict(w, &head.Answer)
				} else {
					printDecision(w, answer.Settled)
				}
				if answer.Aged {
					row(w, "aged", "only old evidence keeps this contested")
				}
				row(w, "status", answer.Status)
				row(w, "conflict score", fmt.Sprintf("%.4f", answer.ConflictScore))
				row(w, "disagreement", fmt.Sprintf("%.4f", answer.Disagreement))
				row(w, "voices", fmt.Sprintf("%d for %s", answer.Voices, table.Count(answer.Values, "value")))
				row(w)
				row(w, "VALUE", "SHARE", "SUPPORT", "VOICES", "KEYS", "CLASSES")
				for i := range answer.Claims {
					v := &answer.Claims[i]
					row(w, shorten(v.Object.String(), 60), percent(v.Share), fmt.Sprintf("%.4f", v.Support), v.Voices, v.Keys, classes(v.Tiers))
				}
				if unlisted := answer.Values - len(answer.Claims); unlisted > 0 {
					row(w, fmt.Sprintf("and %s; --limit lists up to %d", table.Count(unlisted, "more value"), v1.MaxLimit))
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

func classes(tiers []v1.TierSupport) string {
	var parts []string
	for _, t := range tiers {
		parts = append(parts, fmt.Sprintf("%s×%d", t.SourceClass, t.Voices))
	}
	return strings.Join(parts, " ")
}
