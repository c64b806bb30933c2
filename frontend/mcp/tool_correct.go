package mcp

import (
	"cmp"
	"context"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/restate"
)

// maxOwnClaims bounds the claims that one correction looks at. If there are more, its
// answer names those that still count.
const maxOwnClaims = 1000

func correctTool() tool {
	params := append(claimParams(valuesKind), budgetParam.unlisted())
	for i, p := range params {
		switch p.name {
		case "corrects":
			params[i].description = "Only these, e.g. 3f9a1c07be52"
		case "source_class":
			params[i].description = "As in state, e.g. Expert"
		case "reason":
			params[i] = reasonParam
		}
	}
	params = append(params, param{name: "replaces", kind: valueKind, description: "One value of a list, e.g. 100"})
	return tool{
		name: "correct", summary: "Replace your own claims on a question.", effect: signs, destructive: true,
		example: `{"subject":"Zinc","predicate":"dose","value":"75","source":"FDA"}`,
		params:  params,
		run:     (*call).correct,
	}
}

func (c *call) correct(ctx context.Context) (string, error) {
	drafts, err := c.newDrafts(ctx, c.args)
	if err != nil {
		return "", err
	}
	own, err := c.ownClaims(ctx, drafts[0].claim)
	if err != nil {
		return "", err
	}

	targets, err := c.targets(ctx, drafts, own)
	if err != nil {
		return "", err
	}
	if err := markLists(drafts); err != nil {
		return "", err
	}
	drafts, err = c.keepPeriods(drafts, targets, own)
	if err != nil {
		return "", err
	}

	dateLast(drafts, drafts[0].question(), own.Assertions)
	for _, d := range drafts {
		c.inherit(d.claim, slices.Concat(targets, own.Assertions))
		if err := keepEvent(d.claim, targets); err != nil {
			return "", err
		}
		hash := d.claim.ContentHash()
		targets = slices.DeleteFunc(targets, func(old v1.Assertion) bool { return old.Hash == hash })
	}
	if len(targets) == 0 {
		c.notes = append(c.notes, "Note: this replaced nothing, because none of your current claims on the question differs from it")
	}

	reports, err := c.storeCorrection(ctx, drafts, targets)
	return strings.Join(reports, "\n"), err
}

// storeCorrection withdraws the targets with the last of the new values, unless an earlier one was quarantined.
func (c *call) storeCorrection(ctx context.Context, drafts []draft, targets []v1.Assertion) (reports []string, _ error) {
	named := len(drafts[0].corrects) > 0
	for i := range drafts {
		drafts[i].corrects = nil
	}

	last := &drafts[len(drafts)-1]
	for _, old := range targets {
		last.corrects = append(last.corrects, old.Hash)
	}
	last.dropped = droppedValues(targets, drafts, c.budget/2)

	// Repeating a dated call that names its targets by hash must not bring back a value that was corrected since.
	repeated := named && !slices.ContainsFunc(targets, func(old v1.Assertion) bool { return !old.Superseded })
	c.budget /= len(drafts)
	for i := range drafts {
		d := drafts[i]
		if d.again == restate.Never && !repeated {
			d.again = restate.IfWithdrawn
		}
		stored, report, err := c.storeAndReport(ctx, d, drafts[i+1:])
		if err != nil {
			return reports, err
		}
		reports = append(reports, report)

		if stored.Status == v1.StatusQuarantined && len(last.corrects) > 0 {
			last.corrects = nil
			last.dropped = ""
			c.notes = append(c.notes, "Note: the correction has withdrawn nothing, because a value waits for review")
		}
	}
	return reports, nil
}

// ownClaims reads up to maxOwnClaims of the agent's claims on the question of a claim, newest first. Large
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

	// The node lists the claims under each alias in turn.
	slices.SortStableFunc(own.Assertions, func(a, b v1.Assertion) int {
		return cmp.Or(cmp.Compare(b.Timestamp, a.Timestamp), cmp.Compare(b.LogIndex, a.LogIndex))
	})
	return own, nil
}

// dateLast moves the undated drafts on a question up to the date of the agent's newest claim, which a faster
// clock may have given it.
func dateLast(drafts []draft, question assertion.Question, own []v1.Assertion) {
	for _, d := range drafts {
		if d.time == "" && d.question() == question && len(own) > 0 {
			d.claim.Timestamp = max(d.claim.Timestamp, own[0].Timestamp)
		}
	}
}

// inherit fills in what the agent left out from the first of its earlier claims that has the same source.
// A corrected typo must not demote the source to the default class.
func (c *call) inherit(claim *assertion.Assertion, earlier []v1.Assertion) {
	i := slices.IndexFunc(earlier, func(e v1.Assertion) bool { return e.SourceHash == claim.SourceHash })
	if i < 0 {
		return
	}
	if c.args["source_class"] == nil {
		claim.SourceClass = earlier[i].SourceClass
	}
	if c.args["confidence"] == nil {
		claim.Confidence = earlier[i].Confidence
	}
}

// keepEvent turns a claim into the current one that differs from it only by the mark of a second signing. So
// repeating a correction back stores nothing.
func keepEvent(claim *assertion.Assertion, earlier []v1.Assertion) error {
	for _, old := range earlier {
		event := old.Signed().Event()
		if event == "" || old.Superseded || old.Object != claim.Object {
			continue
		}
		marked := *claim
		if err := marked.MarkEvent(event); err != nil {
			return err
		}
		if marked.ContentHash() == old.Hash {
			*claim = marked
			break
		}
	}
	return nil
}
