package mcp

import (
	"context"
	"errors"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// addConclusionsOf adds what was derived from the claims of a source.
func (c *call) addConclusionsOf(ctx context.Context, p *page, s client.Search) error {
	got, err := c.Client.Impact(ctx, *s.Source, client.Query{Limit: 1})
	switch {
	case errors.Is(err, client.Code(v1.CodeNotFound)):
	case err != nil:
		return err
	default:
		c.addConclusions(ctx, p, got.Conclusions, got.ConclusionsTruncated)
	}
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
