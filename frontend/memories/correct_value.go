package memories

import (
	"context"
	"encoding/json"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/corrections"
)

// correctValue replaces what the memory's agent says on the question with any of its keys, apart from the other values
// of a list, its denials, and what it says of other periods. The new value keeps the memory's period.
func (e *Editor) correctValue(ctx context.Context, value assertion.ObjectValue) (done Correction, _ error) {
	m := e.Memory
	before, err := e.api.Answer(ctx, e.question())
	if err != nil {
		return done, err
	}
	resolution, err := e.api.Resolve(ctx, assertion.DefaultLens, e.question())
	if err != nil {
		return done, err
	}
	own, err := e.otherClaimsOfAgent(ctx)
	if err != nil {
		return done, err
	}

	many := resolution.Explanation.Many
	var beside []v1.AnswerValue
	if len(before.Shown) > 1 && before.Verdict != v1.VerdictTied {
		beside = slices.DeleteFunc(before.Shown, func(x v1.AnswerValue) bool { return Among([]v1.AnswerValue{x}, m) || x.Value == value })
	}

	otherValues := slices.DeleteFunc(slices.Clone(own), func(c v1.Assertion) bool { return c.Object == m.Object })
	done.Period = corrections.OfNamed(m, otherValues, many)
	claim, err := e.valueClaim(value, done.Period)
	if err != nil {
		return done, err
	}
	holdsNow := claim.Qualifiers().HoldsAt(e.now)

	outdated := []assertion.Hash{m.Hash}
	for _, c := range own {
		if holdsNow && Among(beside, &c) || !e.goesWithMemory(&c, holdsNow, many) {
			continue
		}
		outdated = append(outdated, c.Hash)
		if c.Object != m.Object && c.Object != value {
			done.Dropped = append(done.Dropped, c)
		}
	}

	// A decision has no period, so it would keep a value beyond its end.
	mayDecide := holdsNow && (claim.Qualifiers().Until == nil || before.Settled != nil)
	if mayDecide {
		if err := e.replace(ctx, claim, outdated); err != nil {
			return done, err
		}
		return done, e.uphold(ctx, claim, beside)
	}

	if many {
		own = nil // the values of all signers hold together
	}
	if err := e.replaceInList(ctx, claim, outdated, own, done.Period); err != nil || !holdsNow {
		return done, err
	}

	after, err := e.api.Answer(ctx, e.question())
	if err != nil {
		return done, err
	}
	done.Opposed = !Among(after.Shown, &v1.Assertion{Object: value}) || slices.Contains(v1.WaitingVerdicts(), after.Verdict)
	return done, nil
}

func (e *Editor) valueClaim(value assertion.ObjectValue, period corrections.Period) (*assertion.Assertion, error) {
	source := map[string]json.RawMessage{"source": json.RawMessage(`"` + Source + `"`)}
	claim, err := e.draft(value, source).Source(Source, e.Memory.SourceClass).At(e.now).Build()
	if err != nil {
		return nil, err
	}
	return claim, period.Give(claim)
}

// otherClaimsOfAgent returns what the memory's agent says on the question besides, with any of its keys.
func (e *Editor) otherClaimsOfAgent(ctx context.Context) ([]v1.Assertion, error) {
	query := e.question()
	query.Agent, query.Lens = &e.Memory.Signatures[0].AgentID, assertion.DefaultLens // the lens brings in the predicate's aliases
	own, err := e.claims(ctx, query)
	if err != nil {
		return nil, err
	}

	line, err := e.api.SigningKeys(ctx, query.Agent, query.Consistency)
	if err != nil {
		return nil, err
	}
	keys := []assertion.AgentID{*query.Agent}
	for _, key := range line {
		keys = append(keys, key.AgentID)
	}

	return slices.DeleteFunc(own, func(c v1.Assertion) bool {
		return c.Hash == e.Memory.Hash || !slices.Contains(keys, c.Signatures[0].AgentID)
	}), nil
}

// goesWithMemory reports whether another claim of the agent would stand against the correction of the memory.
func (e *Editor) goesWithMemory(c *v1.Assertion, holdsNow, many bool) bool {
	m := e.Memory
	switch {
	case c.Object == m.Object:
		return corrections.PeriodOf(c).Equal(corrections.PeriodOf(m)) || holdsNow && c.Signed().Qualifiers().HoldsAt(e.now)
	case !c.Signed().Qualified():
		return holdsNow
	default:
		return corrections.TakesPlaceOf(m.Signed(), c.Signed(), many)
	}
}

// replaceInList stores a correction, and states the rest of the memory's list again beside it. Without a decision,
// values are one list only if they have one signer.
func (e *Editor) replaceInList(ctx context.Context, claim *assertion.Assertion, outdated []assertion.Hash, own []v1.Assertion, period corrections.Period) error {
	m := e.Memory
	rest := slices.DeleteFunc(slices.Clone(own), func(c v1.Assertion) bool {
		inList := c.Signed().List() != "" && c.Signed().List() == m.Signed().List() && c.SourceHash == m.SourceHash
		return !inList || slices.Contains(outdated, c.Hash) || !corrections.PeriodOf(&c).Equal(corrections.PeriodOf(m))
	})
	if len(rest) == 0 {
		return e.replace(ctx, claim, outdated)
	}

	store := func(claim *assertion.Assertion, replaced ...assertion.Hash) error {
		if err := claim.JoinList(m.Hash.Short()); err != nil {
			return err
		}
		return e.replace(ctx, claim, replaced)
	}
	if err := store(claim, outdated...); err != nil {
		return err
	}

	for _, old := range rest {
		again, err := e.valueClaim(old.Object, period)
		if err != nil {
			return err
		}
		if err := store(again, old.Hash); err != nil {
			return err
		}
	}
	return nil
}

// uphold settles the question unless the correction has become its undisputed answer by itself.
func (e *Editor) uphold(ctx context.Context, claim *assertion.Assertion, beside []v1.AnswerValue) error {
	now, err := e.api.Answer(ctx, e.question())
	if err != nil {
		return err
	}
	holds := Among(now.Shown, &v1.Assertion{Object: claim.Object}) && len(now.Shown) == len(beside)+1
	if holds && now.Settled == nil && !slices.Contains(v1.WaitingVerdicts(), now.Verdict) {
		return nil
	}
	values := []assertion.DecidedValue{{Value: claim.Object}}
	for _, x := range beside {
		values = append(values, assertion.DecidedValue{Value: x.Value, Denied: x.Denied})
	}
	return e.decide(ctx, now.Settled != nil, values, corrected)
}
