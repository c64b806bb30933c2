package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func traceCommand(a *app) *cobra.Command {
	var f selectFlags
	var depth int
	cmd := &cobra.Command{
		Use: "trace HASH", Short: "Show where a claim comes from and what became of it", SuggestFor: []string{"history"},
		Example:     "  stemectl trace 40b0e8ce4901",
		Annotations: hashArgument(v1.HashOfClaim),
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := hashArg(args[0])
			if err != nil {
				return err
			}
			q, err := f.query()
			if err != nil {
				return err
			}
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.TraceResponse, error) {
				return c.Trace(ctx, h, depth, q)
			}, func(w io.Writer, got *v1.TraceResponse) { printTrace(w, got) })
		},
	}
	f.readFlags.add(cmd)
	f.past(cmd)
	cmd.Flags().IntVar(&depth, "depth", 8, "how far to follow the chain")
	return cmd
}

func printTrace(w io.Writer, got *v1.TraceResponse) {
	relations := map[assertion.Hash]string{}
	for _, e := range got.Edges {
		if _, known := relations[e.To]; !known {
			relations[e.To] = fmt.Sprintf("%s of %s", e.Relation, brief(e.From))
		}
	}
	row(w, "DEPTH", "HASH", "CLAIM", "RELATION", "STAGE", "VOTES", "SOURCE")
	for _, n := range got.Nodes {
		text, stage, source := "not kept here", "", ""
		if c := n.Assertion; c != nil {
			text = shorten(fmt.Sprintf("%s %s %s", c.Subject, c.Predicate, c.Object), 60)
			stage = c.Lifecycle.String()
			if c.Superseded {
				stage += ", superseded"
			}
			source = brief(c.SourceHash)
			if n.Source != nil {
				source = fmt.Sprintf("%s (%s)", shorten(n.Source.Title, 30), n.Source.Status)
			}
		}
		row(w, n.Depth, brief(n.Hash), text, relations[n.Hash], stage, len(n.Votes), source)
	}
	printConclusions(w, got.Conclusions, got.ConclusionsTruncated)
}

// printConclusions lists the claims that were derived from a claim or a source.
func printConclusions(w io.Writer, conclusions []v1.Conclusion, truncated bool) {
	if len(conclusions) > 0 {
		row(w)
		row(w, "DEPTH", "CONCLUSION", "SUBJECT", "PREDICATE", "VALUE")
	}
	for i := range conclusions {
		c := &conclusions[i].Assertion
		row(w, conclusions[i].Depth, brief(c.Hash), c.Subject, c.Predicate, value(&c.Object))
	}
	if truncated {
		row(w, "truncated: there may be more conclusions; trace single claims to see theirs")
	}
}
