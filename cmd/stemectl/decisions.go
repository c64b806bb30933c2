package main

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func decisionsCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "decisions", Short: "List the settled questions and their decisions",
		Example: "  stemectl decisions",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.DecisionsResponse, error) {
				return allDecisions(ctx, c)
			}, func(w io.Writer, answer *v1.DecisionsResponse) {
				row(w, "SUBJECT", "PREDICATE", "VALUE", "BY", "KEY", "DATE", "CLAIMS SINCE", "REASON")
				for i := range answer.Decisions {
					d := &answer.Decisions[i]
					row(w, shorten(d.Subject, 40), shorten(d.Predicate, 40), shorten(d.Value.String(), 40), shorten(d.By, 30), cmp.Or(d.Authority, "-"), day(d.At), fmt.Sprint(d.SincePrefix(), d.Since), shorten(d.Reason, 60))
				}
			})
		},
	}
}

// allDecisions reads every page.
func allDecisions(ctx context.Context, c *client.Client) (*v1.DecisionsResponse, error) {
	all := &v1.DecisionsResponse{Decisions: []v1.SettledQuestion{}}
	for after := (assertion.Question{}); ; {
		page, more, err := c.DecisionsPage(ctx, after, 0)
		if err != nil {
			return nil, err
		}
		all.Index, all.Decisions = page.Index, append(all.Decisions, page.Decisions...)
		if !more {
			return all, nil
		}
		last := page.Decisions[len(page.Decisions)-1]
		after = assertion.Question{Subject: last.Subject, Predicate: last.Predicate}
	}
}
