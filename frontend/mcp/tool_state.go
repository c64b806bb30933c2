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
	"github.com/stemedb/stemedb/frontend/memory/restate"
)

func stateTool() tool {
	return tool{
		name: "state", summary: "Store facts. A source's values in one call form a list.", effect: signs,
		example: `{"claims":[{"subject":"Zinc","predicate":"dose","value":"100","source":"FDA"}]}`,
		params: []param{
			{name: "claims", kind: objectsKind, fields: append(claimParams(valuesKind), actionParam), description: "Up to 100, e.g. as above", required: true},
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
	var drafts []draft
	var numbers []int // of each draft's claim in the call
	for i, args := range claims {
		some, err := c.newDrafts(ctx, args)
		if err == nil {
			err = takeAction(some, args.text("action"))
		}
		if err == nil && len(drafts)+len(some) > maxListItems {
			err = fmt.Errorf("more than %d values; split them over several calls, keeping each list in one", maxListItems)
		}
		if err != nil {
			return "Nothing was stored.", fmt.Errorf("claim %d: %w", i+1, err)
		}
		drafts, numbers = append(drafts, some...), append(numbers, slices.Repeat([]int{i + 1}, len(some))...)
	}
	if err := markLists(drafts); err != nil {
		return "Nothing was stored.", err
	}
	if err := c.addOutdated(ctx, drafts); err != nil {
		return "Nothing was stored.", err
	}
	drafts, numbers, err := c.planNamed(ctx, drafts, numbers)
	if err != nil {
		return "Nothing was stored.", err
	}
	if err := c.checkDrafts(ctx, drafts, v1.SignerCheckRequest{}); err != nil {
		return "Nothing was stored.", err
	}
	lines, err := c.storeAll(ctx, drafts)
	if err != nil && len(drafts) > 1 {
		lines = append(lines, fmt.Sprintf("Stopped at claim %d of %d; send it and the rest again, with all values of an unfinished list.",
			numbers[len(lines)], len(claims)))
	}
	return strings.Join(lines, "\n"), err
}

// storeAll returns a report for each draft, up to the first that the cluster refuses.
func (c *call) storeAll(ctx context.Context, drafts []draft) (reports []string, err error) {
	c.budget /= len(drafts)
	for i, d := range drafts {
		_, report, err := c.storeAndReport(ctx, d, drafts[i+1:])
		if err != nil {
			return reports, err
		}
		reports = append(reports, report)
	}
	return reports, nil
}

// storeAndReport stores one draft of a call. rest are those that follow it.
func (c *call) storeAndReport(ctx context.Context, d draft, rest []draft) (*v1.AssertResponse, string, error) {
	stored, err := c.store(ctx, d)
	if err != nil {
		return nil, "", err
	}
	if err := c.replaceOverruled(ctx, d.claim, stored); err != nil {
		return nil, "", err
	}

	later := slices.DeleteFunc(slices.Clone(rest), func(l draft) bool { return l.question() != d.question() })
	omitPremature(stored, d, later)
	return stored, c.report(ctx, d, stored, len(later) == 0), nil
}

// omitPremature takes out of a response what the later drafts on its question will change. The node has not seen
// the rest of a list yet, which may give an earlier value again or correct it.
func omitPremature(stored *v1.AssertResponse, d draft, later []draft) {
	sameSource := func(l draft) bool { return l.claim.SourceHash == d.claim.SourceHash }
	stored.Replaced = slices.DeleteFunc(stored.Replaced, func(old v1.OwnClaim) bool {
		return slices.Contains(d.corrects, old.Hash) || slices.ContainsFunc(later, func(l draft) bool {
			return slices.Contains(l.corrects, old.Hash) || sameSource(l) && l.claim.Object == old.Object
		})
	})

	list := d.claim.List()
	continued := list != "" && slices.ContainsFunc(later, func(l draft) bool { return sameSource(l) && l.claim.List() == list })
	if continued && len(stored.Kept) == 0 { // the report on the last value covers the list
		stored.WhyNot = nil
	}
}

// store signs a claim and sends it with its corrections. Afterwards d.claim is what was stored.
func (c *call) store(ctx context.Context, d draft) (*v1.AssertResponse, error) {
	if d.planned {
		return c.Client.ReplaceClaims(ctx, c.Key, d.claim, d.source, d.reason, d.corrects...)
	}
	return restate.Store(d.claim, d.again, []assertion.PrivateKey{c.Key}, func() (*v1.AssertResponse, error) {
		return c.Client.CorrectAs(ctx, v1.CorrectRequest{Corrects: d.corrects, Update: true}, d.claim, d.source, d.reason, c.Key)
	})
}

// replaceOverruled supersedes the claims from an assistant's words that the node has named in its answer to a claim.
func (c *call) replaceOverruled(ctx context.Context, claim *assertion.Assertion, stored *v1.AssertResponse) error {
	var hashes []assertion.Hash
	for _, old := range stored.Overruled {
		hashes = append(hashes, old.Hash)
	}
	supersessions, err := client.SupersedeBy(c.Key, claim, "", hashes...)
	if err != nil {
		return err
	}
	for _, s := range supersessions {
		if _, err := c.Client.Supersede(ctx, s); err != nil {
			return fmt.Errorf("the claim is stored, but the assistant's claim %s still counts: %w", hashText(s.Superseded), err)
		}
	}
	stored.OwnClaims = slices.DeleteFunc(stored.OwnClaims, func(own v1.OwnClaim) bool { return slices.Contains(hashes, own.Hash) })
	return nil
}

// report says what became of a claim, and what its author should know. The budget never
// drops a warning; it only drops an answer that nobody disputes. The answer follows the
// last of a call's claims on a question.
func (c *call) report(ctx context.Context, d draft, stored *v1.AssertResponse, last bool) string {
	parts := append([]string{string(stored.Status) + " " + hashText(stored.Hash)}, warnings(stored.Findings)...)
	if stored.Status == v1.StatusQuarantined {
		return strings.Join(append(parts, "left out of answers until an administrator approves it"), "; ")
	}
	withdrawn := slices.DeleteFunc(slices.Clone(d.corrects), func(h assertion.Hash) bool { return slices.Contains(stored.Kept, h) })
	if len(withdrawn) > 0 {
		parts = append(parts, "replaces "+enumerate(withdrawn, 0, c.valueWidth(), hashText))
	}
	if last {
		text, a := c.current(ctx, d.claim.Subject, d.claim.Predicate)
		undisputed := a != nil && len(a.Against) == 0 && (a.Verdict == v1.VerdictConfirmed || a.Verdict == v1.VerdictSingleSource)
		if !undisputed || len(parts[0]+text) < c.budget {
			parts = append(parts, text)
		}
		if a != nil {
			stored.OwnClaims = slices.DeleteFunc(stored.OwnClaims, func(own v1.OwnClaim) bool { return !opposes(a, own, d.claim) })
		}
	}
	lines := append([]string{strings.Join(parts, "; ")}, nameWarnings(stored)...)
	own := func(o v1.OwnClaim) string {
		return hashText(o.Hash) + " " + excerpt(valueText(o.Object), minValueWidth)
	}
	if d.dropped != "" && len(stored.Kept) == 0 {
		lines = append(lines, "It drops: "+d.dropped+".")
	}
	if len(stored.Replaced) > 0 {
		lines = append(lines, "It replaces what this source said before: "+enumerate(stored.Replaced, 0, c.budget/2, own)+
			". If they hold together, state them all in one call.")
	}
	if len(stored.Overruled) > 0 {
		lines = append(lines, "It replaces what the assistant had said: "+enumerate(stored.Overruled, 0, c.budget/2, own)+".")
	}
	if last && len(stored.OwnClaims) > 0 {
		lines = append(lines, "Your own claims still count against it: "+enumerate(stored.OwnClaims, 0, c.budget/2, own)+
			". If the sources disagree, keep both sides. Only if the fact has changed, state it with the action update.")
	}
	if max(len(stored.Replaced), len(stored.OwnClaims)) == v1.MaxOwnClaims {
		lines = append(lines, "There may be more such claims.")
	}
	if note := whyNotNote(stored); note != "" {
		lines = append(lines, note)
	}
	return strings.Join(lines, "\n  ")
}

// whyNotNote says why a source does not say just what was written. It is empty if it does, and for a dated claim
// that a later date has replaced.
func whyNotNote(stored *v1.AssertResponse) string {
	why := stored.WhyNot
	switch {
	case stored.Hint != "":
		return "It was withdrawn and does not count. Next: " + callText("retract", arguments{"hash": stored.Hash.Short(), "restore": true})
	case why == nil || why.Reason == v1.ReasonLaterDate:
		return ""
	default:
		return "Note: " + oneLine(why.Detail+"; "+why.Fix)
	}
}

// opposes reports whether an answer sets an earlier claim against a new one: the earlier one is a
// rival of what is shown, or it is shown and the new one is its rival or ties with it.
func opposes(a *v1.Answer, earlier v1.OwnClaim, claim *assertion.Assertion) bool {
	isEarlier := func(v v1.AnswerValue) bool { return standsFor(v, earlier.Hash, earlier.Object) }
	isNew := func(v v1.AnswerValue) bool { return standsFor(v, claim.ContentHash(), claim.Object) }
	tied := slices.DeleteFunc(slices.Clone(a.Shown), func(v v1.AnswerValue) bool { return v.Verdict != v1.VerdictTied })
	return slices.ContainsFunc(a.Against, isEarlier) ||
		slices.ContainsFunc(a.Shown, isEarlier) && slices.ContainsFunc(a.Against, isNew) ||
		slices.ContainsFunc(tied, isEarlier) && slices.ContainsFunc(tied, isNew)
}

// standsFor reports whether a value of an answer is that of a claim, which may spell it differently.
func standsFor(v v1.AnswerValue, claim assertion.Hash, object assertion.ObjectValue) bool {
	return !v.Denied && v.Value == object ||
		slices.ContainsFunc(v.Sources, func(s v1.AnswerSource) bool { return s.Claim == claim || !v.Denied && s.Wrote == object })
}

// nameWarnings point to names in use that resemble a new one.
func nameWarnings(stored *v1.AssertResponse) (lines []string) {
	for _, warning := range stored.Warnings {
		lines = append(lines, "Warning: "+oneLine(shorten(warning.Message, maxErrorBytes)))
	}
	return lines
}

// current shows the present answer to a question as an aside. The answer is nil if it could not be
// read. That is no error of the tool, which would deny that a write has succeeded.
func (c *call) current(ctx context.Context, subject, predicate string) (string, *v1.Answer) {
	got, err := c.answer(ctx, client.Query{Subject: subject, Predicate: predicate})
	if err != nil {
		return "the current answer could not be read: call ask", nil
	}
	return "now " + c.answerRow(subject, predicate, &got.Answer).text, &got.Answer
}

// answerNow is the text of current.
func (c *call) answerNow(ctx context.Context, subject, predicate string) string {
	text, _ := c.current(ctx, subject, predicate)
	return text
}

func now() uint64 { return uint64(time.Now().Unix()) }
