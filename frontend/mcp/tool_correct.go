package mcp

import (
	"context"
	"errors"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// maxOwnClaims bounds the claims that one correction looks at. If there are more, its
// answer names those that still count.
const maxOwnClaims = 1000

func correctTool() tool {
	params := append(claimParams(), budgetParam)
	for i, p := range params {
		switch {
		case p.name == "corrects":
			params[i].description = "Only these, e.g. 3f9a1c07be52"
		case p.name == "source_class":
			params[i].description = "As in state, e.g. Expert"
		case p.name == "reason":
			params[i] = reasonParam
		case !p.required:
			params[i] = p.unlisted() // state describes them
		}
	}
	return tool{
		name: "correct", summary: "Replace your own claims on a question.", effect: signs,
		example: `{"subject":"Aspirin","predicate":"dose","value":"75","source":"FDA label"}`,
		params:  params,
		run:     (*call).correct,
	}
}

func (c *call) correct(ctx context.Context) (string, error) {
	d, err := c.newDraft(ctx, c.args)
	if err != nil {
		return "", err
	}
	own, err := c.ownClaims(ctx, d.claim)
	if err != nil {
		return "", err
	}
	c.follow(d.claim, own.Assertions)
	if len(d.corrects) == 0 {
		if d.corrects, err = c.outdated(d.claim, own); err != nil {
			return "", err
		}
	}
	stored, err := c.store(ctx, d)
	if err != nil {
		return "", err
	}
	return c.report(ctx, d, stored), nil
}

// ownClaims reads up to maxOwnClaims of the agent's claims on the question of a claim. Large
// claims take several pages.
func (c *call) ownClaims(ctx context.Context, claim *assertion.Assertion) (*v1.QueryResponse, error) {
	q := client.Query{
		Subject: claim.Subject, Predicate: claim.Predicate, Agent: new(assertion.AgentOf(c.Key)),
		Lens: defaultLens, IncludeSuperseded: true, Limit: maxOwnClaims,
	}
	own, err := c.resolve(ctx, q)
	if err != nil {
		return nil, err
	}
	for own.NextCursor != "" && len(own.Assertions) < maxOwnClaims {
		q.Cursor, q.Limit = own.NextCursor, maxOwnClaims-len(own.Assertions)
		page, err := c.resolve(ctx, q)
		if err != nil {
			return nil, err
		}
		own.Assertions, own.NextCursor = append(own.Assertions, page.Assertions...), page.NextCursor
	}
	return own, nil
}

// outdated picks the agent's claims that state another value than the new one, or that it
// repeats. The same value from another source stays: that is a second voice.
func (c *call) outdated(claim *assertion.Assertion, own *v1.QueryResponse) ([]assertion.Hash, error) {
	if len(own.Assertions) == 0 {
		if len(own.DidYouMean) > 0 {
			near := own.DidYouMean[0]
			return nil, fmt.Errorf("you have no claim on this question; did you mean %s", questionText(near.Subject, near.Predicate))
		}
		return nil, errors.New(`you have no claim on this question; call state to add one, or search {"agent":"me"} to list yours`)
	}
	var hashes []assertion.Hash
	var shown []string
	hash := claim.ContentHash()
	values := map[assertion.ObjectValue]bool{}
	for _, earlier := range own.Assertions {
		if earlier.Superseded || !c.owns(&earlier) {
			continue
		}
		values[earlier.Object] = true
		if earlier.Object != claim.Object || earlier.SourceHash == claim.SourceHash && earlier.Hash != hash {
			hashes = append(hashes, earlier.Hash)
			shown = append(shown, hashText(earlier.Hash)+" "+excerpt(valueText(earlier.Object), minValueWidth))
		}
	}
	if own.Resolution.Explanation.Many && len(values) > 1 {
		return nil, fmt.Errorf("corrects is missing: this predicate has many values, so say which to replace: %s",
			enumerate(shown, 0, c.budget/2, oneLine))
	}
	return hashes, nil
}

// follow fills in what the agent left out from its earlier claims, newest first.
func (c *call) follow(claim *assertion.Assertion, earlier []v1.Assertion) {
	// A corrected typo must not demote the source to the default class.
	if i := slices.IndexFunc(earlier, func(e v1.Assertion) bool { return e.SourceHash == claim.SourceHash }); i >= 0 {
		if c.args["source_class"] == nil {
			claim.SourceClass = earlier[i].SourceClass
		}
		if c.args["confidence"] == nil {
			claim.Confidence = earlier[i].Confidence
		}
	}
	// Going back to a value within a second would repeat a claim that is withdrawn.
	withdrawn := map[assertion.Hash]bool{}
	for _, e := range earlier {
		withdrawn[e.Hash] = e.Superseded
	}
	for c.args["time"] == nil && withdrawn[claim.ContentHash()] {
		claim.Timestamp++
	}
}
