package mcp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// maxOwnClaims bounds the claims that one correction looks at. If there are more, its
// answer names those that still count.
const maxOwnClaims = 1000

func correctTool() tool {
	params := append(claimParams(valuesKind), budgetParam)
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
		name: "correct", summary: "Replace your own claims on a question.", effect: signs, destructive: true,
		example: `{"subject":"Aspirin","predicate":"dose","value":"75","source":"FDA label"}`,
		params:  params,
		run:     (*call).correct,
	}
}

func (c *call) correct(ctx context.Context) (string, error) {
	drafts, err := c.newDrafts(ctx, c.args)
	if err == nil {
		err = markLists(drafts)
	}
	if err != nil {
		return "", err
	}
	own, err := c.ownClaims(ctx, drafts[0].claim)
	if err != nil {
		return "", err
	}
	for _, d := range drafts {
		c.follow(d.claim, own.Assertions)
	}
	if err := c.stampLast(ctx, drafts); err != nil {
		return "", err
	}
	if len(drafts[0].corrects) == 0 {
		if drafts[0].corrects, err = c.outdated(ctx, drafts, own); err != nil {
			if warning := c.newKeyWarning(ctx); warning != "" && len(own.Assertions) == 0 {
				err = fmt.Errorf("%w. Warning: %s", err, warning)
			}
			return "", err
		}
		if len(drafts[0].corrects) == 0 {
			c.notes = append(c.notes, "Note: this replaced nothing, because none of your current claims on the question differs from it")
		}
	}
	reports, err := c.storeAll(ctx, drafts)
	return strings.Join(reports, "\n"), err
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

// outdated picks the agent's claims that state another value than the new ones, or that they
// repeat. The same value from another source stays: that is a second voice.
func (c *call) outdated(ctx context.Context, drafts []draft, own *v1.QueryResponse) ([]assertion.Hash, error) {
	if len(own.Assertions) == 0 {
		if len(own.DidYouMean) > 0 {
			near := own.DidYouMean[0]
			return nil, fmt.Errorf("you have no claim on this question; did you mean %s", questionText(near.Subject, near.Predicate))
		}
		return nil, errors.New(`you have no claim on this question; call state to add one, or search {"agent":"me"} to list yours`)
	}
	var hashes []assertion.Hash
	var shown []string
	stated := map[assertion.ObjectValue]assertion.Hash{}
	for _, d := range drafts {
		stated[d.claim.Object] = d.claim.ContentHash()
	}
	values, many := map[assertion.ObjectValue]bool{}, own.Resolution.Explanation.Many
	for _, earlier := range own.Assertions {
		if earlier.Superseded || !c.owns(ctx, &earlier) {
			continue
		}
		values[earlier.Object], many = true, many || earlier.Signed().List() != ""
		if hash, again := stated[earlier.Object]; !again || earlier.SourceHash == drafts[0].claim.SourceHash && earlier.Hash != hash {
			hashes = append(hashes, earlier.Hash)
			shown = append(shown, hashText(earlier.Hash)+" "+excerpt(valueText(earlier.Object), minValueWidth))
		}
	}
	if many && len(values) > 1 && c.args.list("value") == nil {
		return nil, fmt.Errorf("corrects is missing: you have stated several values, so give the whole new list as value, or say which to replace: %s",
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
}
