package mcp

import (
	"context"
	"errors"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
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

// noteConclusionsFrom names what was derived from a claim that has just been retracted. A failure is only a note,
// since the retraction has succeeded.
func (c *call) noteConclusionsFrom(ctx context.Context, premise assertion.Hash) {
	got, err := c.Client.Trace(ctx, premise, 1, client.Query{})
	if err != nil {
		c.notes = append(c.notes, "Note: its conclusions could not be read: call trace")
		return
	}

	var conclusions []v1.StillStated
	for i := range got.Conclusions {
		claim := &got.Conclusions[i].Assertion
		conclusions = append(conclusions, v1.StillStated{Hash: claim.Hash, Subject: claim.Subject, Predicate: claim.Predicate,
			Object: claim.Object, Denies: claim.Signed().Qualifiers().Denies})
	}
	c.noteConclusions(conclusions, got.ConclusionsTruncated)
}

// noteConclusions names the claims that still count although a premise was retracted.
func (c *call) noteConclusions(conclusions []v1.StillStated, truncated bool) {
	if len(conclusions) > 0 {
		text := func(s v1.StillStated) string { return hashText(s.Hash) + " " + statedText(s) }
		c.notes = append(c.notes, "These were derived from it and still count, so check them: "+enumerate(conclusions, 0, c.budget/2, text))
	}
	if truncated {
		c.notes = append(c.notes, "There may be more conclusions: trace single claims to see theirs")
	}
}
