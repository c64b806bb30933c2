package memories

import (
	"context"
	"encoding/json"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// correctValue carries out the node's plan for putting a value in the place of the memory, and then sees to it that the value is the answer.
func (e *Editor) correctValue(ctx context.Context, value assertion.ObjectValue, affirms bool) (done Correction, _ error) {
	m := e.Memory
	before, err := e.api.Answer(ctx, e.question())
	if err != nil {
		return done, err
	}

	source := map[string]json.RawMessage{"source": json.RawMessage(`"` + Source + `"`)}
	draft, err := e.draft(value, source).Source(Source, m.SourceClass).At(e.now).Build()
	if err != nil {
		return done, err
	}
	req := v1.CorrectRequest{AgentID: m.Signatures[0].AgentID, Claims: []assertion.Assertion{*draft}, Corrects: []assertion.Hash{m.Hash}, Dated: new(false), Overrule: true}
	if !affirms {
		req.Inherit = []string{v1.InheritDenial}
	}
	plan, err := e.api.PlanCorrection(ctx, req)
	if err != nil {
		return done, err
	}

	claim := plan.Planned[0]
	if err := e.replace(ctx, claim, plan.Targets()); err != nil {
		return done, err
	}
	done.Periods = plan.Periods
	for _, old := range plan.Withdrawn {
		if old.Claim != nil && old.Claim.Object != m.Object && old.Claim.Object != value {
			done.Dropped = append(done.Dropped, old.Claim.Object)
		}
	}

	if plan.Past || !claim.Qualifiers().HoldsAt(e.now) {
		return done, nil
	}
	done.Opposed, err = e.uphold(ctx, claim, &before.Answer)
	return done, err
}

// uphold settles the question unless the correction has become its undisputed answer by itself, beside the other
// values that were shown before. It reports whether the correction stays opposed, since it has an end that a decision would outlast.
func (e *Editor) uphold(ctx context.Context, claim *assertion.Assertion, before *v1.Answer) (opposed bool, _ error) {
	now, err := e.api.Answer(ctx, e.question())
	if err != nil {
		return false, err
	}

	stated := &v1.Assertion{Object: claim.Object, SourceMetadata: claim.SourceMetadata}
	var beside []v1.AnswerValue
	if before.Verdict != v1.VerdictTied && (len(before.Shown) > 1 || claim.Qualifiers().Denies) {
		beside = slices.DeleteFunc(before.Shown, func(x v1.AnswerValue) bool { return Among([]v1.AnswerValue{x}, e.Memory) || x.Value == claim.Object })
	}

	holds := Among(now.Shown, stated) && len(now.Shown) <= len(beside)+1 || claim.Qualifiers().Denies && Among(now.Compatible, stated)
	switch {
	case holds && now.Settled == nil && !slices.Contains(v1.WaitingVerdicts(), now.Verdict):
		return false, nil
	case claim.Qualifiers().Until != nil && now.Settled == nil:
		return true, nil
	}

	values := []assertion.DecidedValue{{Value: claim.Object, Denied: claim.Qualifiers().Denies}}
	for _, x := range beside {
		values = append(values, assertion.DecidedValue{Value: x.Value, Denied: x.Denied})
	}
	return false, e.decide(ctx, now.Settled != nil, values, 0, corrected)
}
