package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func followCommand(a *app) *cobra.Command {
	var f selectFlags
	var q client.FollowQuery
	var lens, cursor string
	cmd := &cobra.Command{
		Use: "follow SUBJECT PREDICATE...", Short: "Follow a path of predicates from a subject",
		Long: `Follow a path of predicates from a subject. A predicate with a leading ^ goes backwards, to the
subjects that have the entity as their value.

Each chain has the verdict of its weakest hop. Where an answer is disputed, a further chain shows
where its rival leads.`,
		Example: `  stemectl follow Semaglutide manufacturer country
  stemectl follow GLP1ReceptorAgonist ^drug_class nausea_rate`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if q.Query, err = f.query(); err != nil {
				return err
			}
			q.Subject, q.Path, q.Lens, q.Cursor = args[0], args[1:], lens, cursor
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.FollowResponse, error) {
				got, err := c.Follow(ctx, q)
				if errors.Is(err, client.Code(v1.CodeRouteNotFound)) {
					err = fmt.Errorf("this node is older than version 0.3: name an upgraded one with --url: %w", err)
				}
				return got, err
			}, printChains)
		},
	}
	f.addExcept(cmd, "subject", "predicate", "explain")
	cmd.Flags().Lookup("limit").Usage = "maximum number of chains (1 to 1000)"
	cmd.Flags().StringVar(&lens, "lens", "", lensUsage)
	cmd.Flags().StringVar(&cursor, "cursor", "", "continue from the cursor that the previous page printed")
	cmd.Flags().StringVar(&q.Scope, "scope", "", "visit only subjects with this prefix, such as alice/, and put it before names that lack it")
	return cmd
}

func printChains(w io.Writer, got *v1.FollowResponse) {
	row(w, fmt.Sprintf("%s (%s)", cmp.Or(got.Text, "nothing"), got.Verdict))
	row(w)
	row(w, "CHAIN", "FROM", "PREDICATE", "TO", "ANSWER")
	for _, chain := range got.Chains {
		label := chain.Verdict
		if chain.Rival {
			label += ", rival"
		}
		for _, hop := range chain.Hops {
			predicate, answer := hop.Predicate, "nothing is claimed"
			if hop.Backwards {
				predicate = "^" + predicate
			}
			if hop.Answer != nil {
				answer = answerCell(hop.Answer)
			}
			row(w, label, shorten(hop.From, cellWidth), predicate, cmp.Or(shorten(hop.Text, cellWidth), value(nil)), answer)
			label = ""
		}
	}
	if got.Truncated {
		row(w, "truncated: there may be other chains")
	}
	for _, note := range got.Notes {
		row(w, "note: "+note)
	}
	didYouMean(w, got.DidYouMean)
	more(w, got.NextCursor)
}
