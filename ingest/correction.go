package ingest

import (
	"cmp"
	"errors"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/writecheck"
)

// correct stores the verified correction of a request. If its claim cannot count, it stores only that.
//
// This is decided before the log, so that the rules of answers stay out of how the log is applied. A claim that is
// committed in between was written at the same time, and may as well have come after the correction.
func (w *write) correct() (*v1.AssertResponse, error) {
	correction := w.corrected
	obstacle, err := w.findObstacle()
	if err != nil {
		return nil, err
	}
	if obstacle != nil {
		w.corrected = nil
	}

	displaced := w.findDisplaced(correction)
	answer, err := w.put(correction.Claim)
	if err != nil {
		return answer, err
	}

	if answer.Status == v1.StatusCreated && len(displaced) > 0 {
		answer.Replaced = displaced
	}
	if obstacle != nil || answer.Status != v1.StatusCreated {
		w.reportKept(correction, obstacle, answer)
	}
	reportPast(answer)
	return answer, nil
}

// reportPast keeps the response to a correction of a past value from advising to replace the current one.
func reportPast(answer *v1.AssertResponse) {
	why := answer.WhyNot
	if why == nil || why.Reason != v1.ReasonLaterDate || len(answer.Kept) > 0 {
		return
	}

	why.Detail = "a past value is corrected, and " + why.Detail
	why.Fix = "nothing is left to do; as_of shows the corrected value"
	answer.OwnClaims = nil
}

// findObstacle is writecheck.Obstacle for the current state. It returns nil for a correction that will be refused.
func (w *write) findObstacle() (obstacle *v1.WhyNot, _ error) {
	if w.Staged {
		return nil, nil
	}
	claim := w.corrected.Claim
	mayOverrule := w.authority(w.ctx, claim) != ""

	options := query.Options{At: w.config.Now(), Scope: cmp.Or(w.Scope, auth.Scope(w.Key))}
	err := w.config.Engine.With(w.waitContext(), options, func(r query.Reader) (err error) {
		var targets []*assertion.Claim
		for _, s := range w.corrected.Supersessions {
			target, err := r.View.Get(s.Superseded)
			if errors.Is(err, cluster.ErrNotFound) {
				return nil
			}
			if err != nil {
				return err
			}
			if !target.Owner(s.AgentID) && !mayOverrule {
				return nil
			}
			targets = append(targets, target)
		}

		obstacle, err = writecheck.Obstacle(r, claim, targets)
		return err
	})
	return obstacle, err
}

// findDisplaced is writecheck.Displaced for the current state.
func (w *write) findDisplaced(correction *assertion.Correction) (displaced []v1.OwnClaim) {
	if w.Staged || w.NoHints || !correction.Claim.Complete() {
		return nil
	}

	w.readForHints(func(r query.Reader) (err error) {
		displaced, err = writecheck.Displaced(r, correction)
		return err
	})
	return displaced
}

// reportKept says in the response which claims a correction has left in place.
func (w *write) reportKept(correction *assertion.Correction, obstacle *v1.WhyNot, answer *v1.AssertResponse) {
	w.readForHintsAt(answer.Index, func(r query.Reader) error {
		for _, s := range correction.Supersessions {
			target, err := r.View.Get(s.Superseded)
			if err != nil {
				return err
			}
			if !target.Superseded {
				answer.Kept = append(answer.Kept, target.Hash)
			}
		}
		return nil
	})
	if len(answer.Kept) == 0 {
		return
	}

	if obstacle != nil { // the report on the claim alone would blame the very claims that it corrects
		answer.WhyNot = obstacle
	}
	why := answer.WhyNot
	if why == nil {
		return
	}
	answer.Counts = new(false)
	why.Detail += ", so the correction has withdrawn nothing"
	if why.Reason == v1.ReasonLaterDate { // of which clients do not warn
		why.Reason = v1.ReasonNewerStatement
	}
	if why.WinsAt > 0 {
		why.Fix = "name the claim that is in the way in the correction too, or give the correction a later date"
	}
}
