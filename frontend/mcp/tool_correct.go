package mcp

import (
	"cmp"
	"context"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// maxOwnClaims bounds the claims that one update looks at. If there are more, its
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
	params = append(params, param{name: "replaces", kind: valueKind, description: "One of a list, e.g. 100"})
	return tool{
		name: "correct", summary: "Replace your claims on a question.", effect: signs, destructive: true,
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
	if err := markLists(drafts); err != nil {
		return "", err
	}
	plan, err := c.planCorrection(ctx, drafts)
	if err != nil {
		return "", err
	}

	drafts = c.draftsOf(plan, drafts)
	drafts[len(drafts)-1].dropped = droppedValues(plan, c.budget/2)
	if len(plan.Withdrawn) == 0 {
		c.notes = append(c.notes, "Note: this replaced nothing, because none of your current claims on the question differs from it")
	}

	reports, err := c.storeCorrection(ctx, drafts)
	return strings.Join(reports, "\n"), err
}

// storeCorrection withdraws the targets with the last of the new values, unless an earlier one was quarantined.
func (c *call) storeCorrection(ctx context.Context, drafts []draft) (reports []string, _ error) {
	last := &drafts[len(drafts)-1]
	c.budget /= len(drafts)
	for i := range drafts {
		stored, report, err := c.storeAndReport(ctx, drafts[i], drafts[i+1:])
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
