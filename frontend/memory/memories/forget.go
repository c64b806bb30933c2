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

// Forget retracts the memory: a passage with the claims that were extracted from it, or a value as
// often as its agent has stated it. It reports whether another claim or a text still says the same.
// With earlierToo, the agent's previous values go first, since they would count again.
func (e *Editor) Forget(ctx context.Context, earlierToo bool) (saidElsewhere bool, _ error) {
	if e.forgotten {
		return false, nil
	}
	if e.Memory.Superseded {
		return false, ErrGone
	}

	requests, err := e.requests(ctx)
	if err != nil {
		return false, err
	}
	if earlierToo {
		earlier, err := e.previousValues(ctx)
		if err != nil {
			return false, err
		}
		requests = append(earlier, requests...)
	}

	var others []v1.StillStated
	var retracted []assertion.Hash
	for _, request := range requests { // each plan is made after the one before has been carried out
		plan, err := forgetting.Prepare(ctx, e.api, "", request)
		if err != nil {
			return false, err
		}
		if request.Passage == nil {
			if err := e.undecide(ctx, plan); err != nil {
				return false, err
			}
		}
		if _, err := plan.CarryOut(client.Vouch(ctx), e.api, e.key, forgotten); err != nil {
			return false, err
		}
		saidElsewhere = saidElsewhere || len(plan.Texts) > 0
		others = append(others, plan.Others...)
		retracted = append(retracted, plan.Claims...)
	}
	if !slices.Contains(retracted, e.Memory.Hash) { // its first signature is void, so its plan was another agent's
		retracted = append(retracted, e.Memory.Hash)
		if err := e.retract(ctx, forgotten, []assertion.Hash{e.Memory.Hash}); err != nil {
			return false, err
		}
	}
	stays := func(o v1.StillStated) bool { return !slices.Contains(retracted, o.Hash) }
	return saidElsewhere || slices.ContainsFunc(others, stays), nil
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
