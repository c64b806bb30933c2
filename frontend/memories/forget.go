package memories

import (
	"context"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

const (
	forgotten   = "Forgotten in the console"
	broughtBack = "The text that had outdated it was forgotten"
)

// Forget retracts the memory: a passage with the claims that were extracted from it, or a value as
// often as its agent has stated it. It reports whether another claim or a text still says the same.
func (e *Editor) Forget(ctx context.Context) (saidElsewhere bool, _ error) {
	plan, err := e.plan(ctx)
	if err != nil {
		return false, err
	}
	if !assertion.IsPassage(e.Memory.Predicate) {
		if err := e.undecide(ctx, &plan); err != nil {
			return false, err
		}
	}
	if err := e.set(ctx, assertion.Restores, broughtBack, plan.Restores...); err != nil {
		return false, err
	}
	for i := range plan.Resumed {
		if err := e.replace(ctx, &plan.Resumed[i].Assertion, broughtBack, plan.Resumed[i].Replaces); err != nil {
			return false, err
		}
	}
	plan.Others = slices.DeleteFunc(plan.Others, func(o v1.StillStated) bool { return slices.Contains(plan.Claims, o.Hash) })
	return len(plan.Others)+len(plan.Texts) > 0, e.set(ctx, assertion.Retracts, forgotten, append(without(plan.Claims, e.Memory.Hash), e.Memory.Hash)...)
}

// undecide takes the value out of a decision, which would keep it in the answer.
func (e *Editor) undecide(ctx context.Context, plan *v1.ForgetResponse) error {
	at := slices.IndexFunc(plan.Others, func(o v1.StillStated) bool { return o.AgentID.IsZero() })
	if at < 0 {
		return nil
	}
	decided := plan.Others[at].Object
	plan.Others = slices.Delete(plan.Others, at, at+1)
	now, err := e.api.Answer(ctx, e.question())
	if err != nil || now.Settled == nil {
		return err
	}
	return e.decide(ctx, true, slices.DeleteFunc(now.Settled.Values(), func(d assertion.DecidedValue) bool { return d.Value == decided }), forgotten)
}
