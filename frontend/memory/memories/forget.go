package memories

import (
	"context"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/forgetting"
)

const forgotten = "Forgotten in the console"

// Forgetting says what Editor.Forget has done besides retracting the memory.
type Forgetting struct {
	// SaidElsewhere says that another claim or a text still says the same.
	SaidElsewhere bool
	// Dropped are the claims that went with a passage, and Restored those that it had outdated.
	Dropped, Restored []assertion.Hash
}

// Forget retracts the memory: a passage with the claims that were extracted from it, or a value as
// often as its agent has stated it. With earlierToo, the agent's previous values go first, since they would count again.
func (e *Editor) Forget(ctx context.Context, earlierToo bool) (done Forgetting, _ error) {
	if e.forgotten {
		return done, nil
	}
	if e.Memory.Superseded {
		return done, ErrGone
	}

	requests, err := e.requests(ctx)
	if err != nil {
		return done, err
	}
	if earlierToo {
		earlier, err := e.previousValues(ctx)
		if err != nil {
			return done, err
		}
		requests = append(earlier, requests...)
	}

	var others []v1.StillStated
	var retracted []assertion.Hash
	for _, request := range requests { // each plan is made after the one before has been carried out
		plan, err := forgetting.Prepare(ctx, e.api, "", request)
		if err != nil {
			return done, err
		}
		if request.Passage == nil {
			if err := e.undecide(ctx, plan); err != nil {
				return done, err
			}
		}

		carried, err := plan.CarryOut(client.Vouch(ctx), e.api, e.key, forgotten)
		if err != nil {
			return done, err
		}

		done.Dropped = append(done.Dropped, goingWith(request.Passage, plan)...)
		done.Restored = append(done.Restored, carried.Restored...)
		done.SaidElsewhere = done.SaidElsewhere || len(plan.Texts) > 0
		others = append(others, plan.Others...)
		retracted = append(retracted, plan.Claims...)
	}
	if !slices.Contains(retracted, e.Memory.Hash) { // its first signature is void, so its plan was another agent's
		retracted = append(retracted, e.Memory.Hash)
		if err := e.retract(ctx, forgotten, []assertion.Hash{e.Memory.Hash}); err != nil {
			return done, err
		}
	}

	stays := func(o v1.StillStated) bool { return !slices.Contains(retracted, o.Hash) }
	done.SaidElsewhere = done.SaidElsewhere || slices.ContainsFunc(others, stays)
	return done, nil
}

// Foresee returns the claims that would go with the memory, and those that would count again. It changes nothing.
func (e *Editor) Foresee(ctx context.Context) (dropped, restored []assertion.Hash, _ error) {
	requests, err := e.requests(ctx)
	if err != nil {
		return nil, nil, err
	}

	for _, request := range requests {
		plan, err := forgetting.Prepare(ctx, e.api, "", request)
		if err != nil {
			return nil, nil, err
		}
		dropped, restored = append(dropped, goingWith(request.Passage, plan)...), append(restored, plan.Returning()...)
	}
	return dropped, restored, nil
}

// goingWith returns the other claims that a plan retracts with a passage. Without a passage, there are none.
func goingWith(passage *assertion.Hash, plan *forgetting.Plan) []assertion.Hash {
	if passage == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(plan.Claims), func(h assertion.Hash) bool { return h == *passage })
}

// previousValues returns a request to forget each value that the answer lists as an earlier one.
func (e *Editor) previousValues(ctx context.Context) (requests []v1.ForgetRequest, _ error) {
	answer, err := e.api.Answer(ctx, e.question())
	if err != nil {
		return nil, err
	}

	m := e.Memory
	for _, old := range answer.Previously {
		requests = append(requests, v1.ForgetRequest{AgentID: m.Signatures[0].AgentID, Subject: m.Subject, Predicate: m.Predicate, Value: &old.Value})
	}
	return requests, nil
}

// undecide takes the value out of a decision, which would keep it in the answer.
func (e *Editor) undecide(ctx context.Context, plan *forgetting.Plan) error {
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
	others := slices.DeleteFunc(now.Settled.Values(), func(d assertion.DecidedValue) bool { return d.Value == decided })
	return e.decide(ctx, true, others, now.Settled.ValidUntil, forgotten)
}
