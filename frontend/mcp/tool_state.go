package mcp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func stateTool() tool {
	return tool{
		name: "state", summary: "Store what you learned; nothing is overwritten.", effect: signs,
		example: `{"claims":[{"subject":"Aspirin","predicate":"dose","value":"100","source":"FDA label"}]}`,
		params: []param{
			{name: "claims", kind: objectsKind, fields: claimParams(), description: "Up to 100 facts, e.g. as above", required: true},
			budgetParam.unlisted(),
		},
		run: func(c *call, ctx context.Context) (string, error) {
			return c.state(ctx, argument[[]arguments](c.args, "claims", nil))
		},
	}
}

// state checks all claims before it stores the first, and stops at the first that the
// cluster refuses. They are sent one by one: only then does the answer name the agent's
// own contradicting claims.
func (c *call) state(ctx context.Context, claims []arguments) (string, error) {
	if len(claims) == 0 {
		return "", errors.New("claims is empty")
	}
	drafts := make([]draft, len(claims))
	for i, args := range claims {
		var err error
		if drafts[i], err = c.newDraft(ctx, args); err != nil {
			return "Nothing was stored.", fmt.Errorf("claim %d: %w", i+1, err)
		}
	}
	c.budget /= len(drafts)
	var lines []string
	for i, d := range drafts {
		stored, err := c.store(ctx, d)
		if err != nil {
			if len(drafts) > 1 {
				lines = append(lines, fmt.Sprintf("Stopped at claim %d of %d; send it and the rest again.", i+1, len(drafts)))
			}
			return strings.Join(lines, "\n"), err
		}
		lines = append(lines, c.report(ctx, d, stored))
	}
	return strings.Join(lines, "\n"), nil
}

// store signs a claim and sends it with its corrections. Each request is all or nothing;
// corrections beyond the limit of one request follow in further ones.
func (c *call) store(ctx context.Context, d draft) (stored *v1.AssertResponse, err error) {
	d.claim.Sign(c.Key, now())
	if len(d.corrects) == 0 {
		return c.Client.Assert(ctx, d.claim)
	}
	supersessions, err := client.SupersedeBy(c.Key, d.claim, d.reason, d.corrects...)
	if err != nil {
		return nil, err
	}
	for part := range slices.Chunk(supersessions, assertion.MaxCorrected) {
		got, err := c.Client.Correct(ctx, d.claim, part...)
		if err != nil {
			return nil, err
		}
		if stored == nil {
			stored = got
		}
		stored.OwnClaims = got.OwnClaims
	}
	return stored, nil
}

// report says what became of a claim, and what its author should know. The budget never
// drops a warning; it only drops an answer that nobody disputes.
func (c *call) report(ctx context.Context, d draft, stored *v1.AssertResponse) string {
	parts := append([]string{string(stored.Status) + " " + hashText(stored.Hash)}, warnings(stored.Findings)...)
	if len(d.corrects) > 0 {
		parts = append(parts, "replaces "+enumerate(d.corrects, 0, c.valueWidth(), hashText))
	}
	if stored.Status == v1.StatusQuarantined {
		return strings.Join(append(parts, "left out of answers until an administrator approves it"), "; ")
	}
	if answer, err := c.current(ctx, d.claim.Subject, d.claim.Predicate); err != nil {
		parts = append(parts, unreadAnswer)
	} else if text := "now " + c.summaryRow(answer).text; len(parts[0]+text) < c.budget || len(answer.rivals) > 0 || answer.settled != nil {
		parts = append(parts, text)
	}
	lines := []string{strings.Join(parts, "; ")}
	for _, warning := range stored.Warnings {
		lines = append(lines, "Warning: "+oneLine(shorten(warning.Message, maxErrorBytes)))
	}
	if len(stored.OwnClaims) > 0 {
		own := func(o v1.OwnClaim) string {
			return hashText(o.Hash) + " " + excerpt(valueText(o.Object), minValueWidth)
		}
		lines = append(lines, "Your own claims still count against it: "+enumerate(stored.OwnClaims, 0, c.budget/2, own)+
			". If they are wrong or outdated, call correct with this claim.")
	}
	if stored.Status == v1.StatusExists {
		if held, err := c.Client.Get(ctx, stored.Hash, client.Consistency{}); err == nil && held.Superseded {
			lines = append(lines, "It was withdrawn and does not count. Next: "+
				callText("retract", arguments{"hash": stored.Hash.Short(), "restore": true}))
		}
	}
	return strings.Join(lines, "\n  ")
}

// unreadAnswer is no error of the tool, which would deny that the write has succeeded.
const unreadAnswer = "the current answer could not be read: call ask"

// answerNow shows the present answer to a question as an aside.
func (c *call) answerNow(ctx context.Context, subject, predicate string) string {
	answer, err := c.current(ctx, subject, predicate)
	if err != nil {
		return unreadAnswer
	}
	return "now " + c.summaryRow(answer).text
}

func now() uint64 { return uint64(time.Now().Unix()) }
