package mcp

import (
	"context"
	"errors"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// maxTraced bounds the claims of a source that are traced one by one.
const maxTraced = 50

// addConclusionsOf adds what was derived from the claims of a source.
func (c *call) addConclusionsOf(ctx context.Context, p *page, s client.Search) error {
	got, err := c.Client.Impact(ctx, *s.Source, client.Query{Limit: 1})
	switch {
	case errors.Is(err, client.Code(v1.CodeNotFound)):
	case outOfScope(err):
		return c.traceConclusionsOf(ctx, p, s)
	case err != nil:
		return err
	default:
		c.addConclusions(ctx, p, got.Conclusions, got.ConclusionsTruncated)
	}
	return nil
}

// traceConclusionsOf is addConclusionsOf within a scope, where the impact of a whole source cannot be read.
func (c *call) traceConclusionsOf(ctx context.Context, p *page, s client.Search) error {
	premises, err := c.Client.Query(ctx, client.Query{Subject: s.Subject, Source: s.Source, IncludeSuperseded: true, Limit: maxTraced})
	if err != nil {
		return err
	}
	var conclusions []v1.Conclusion
	seen, truncated := map[assertion.Hash]bool{}, premises.NextCursor != ""
	for i := 0; i < len(premises.Assertions) && len(conclusions) < maxPageSize; i++ {
		got, err := c.Client.Trace(ctx, premises.Assertions[i].Hash, 0, client.Query{})
		if err != nil {
			return err
		}
		for _, one := range got.Conclusions {
			if !seen[one.Assertion.Hash] {
				conclusions, seen[one.Assertion.Hash] = append(conclusions, one), true
			}
		}
		truncated = truncated || got.ConclusionsTruncated || len(conclusions) >= maxPageSize
	}
	c.addConclusions(ctx, p, conclusions, truncated)
	return nil
}

// addConclusions adds a row for each claim that was derived from what the page shows.
func (c *call) addConclusions(ctx context.Context, p *page, conclusions []v1.Conclusion, truncated bool) {
	for i := range conclusions {
		claim := &conclusions[i].Assertion
		r := c.claimRow(ctx, claim, true)
		r.text = "Conclusion from " + enumerate(claim.DerivedFrom, 0, minValueWidth, hashText) + ": " + r.text
		p.rows = append(p.rows, r)
	}
	if truncated {
		p.add("There may be more conclusions: trace single claims to see theirs")
	}
}
