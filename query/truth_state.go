package query

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/truth"
)

const (
	// truthSlack is the part of its claims that may follow a model before it counts as outdated. The leader
	// learns again from that much growth on, as soon as claims stop arriving.
	truthSlack = 0.02
	// truthExpected is for how many seconds after a claim a new model is expected.
	truthExpected = 60
)

// TruthState is the model of the truth lens for a read that depends on its being current.
type TruthState struct {
	// Model is nil if none was learnt.
	Model *truth.Model
	// Learning says that a new one is expected soon.
	Learning bool
	// Notes tell the reader how to get a current model. There are none if this one is current.
	Notes []string
}

// TruthState returns the newest model, and says whether it is current.
func (r Reader) TruthState() (s TruthState, err error) {
	if s.Model, err = r.TruthModel(); err != nil {
		return s, err
	}
	note := "The truth model is missing. It needs questions on which sources differ about a single value, and the leader looks for those every STEMEDB_TRUTH_INTERVAL."
	if r.KnownAt == nil && demand.Gates(r.Ctx, demand.Truth) { // the read has waited for it
		if s.Model == nil {
			s.Notes = []string{"The truth model is missing. It needs questions on which sources differ about a single value."}
		}
		return s, nil
	}
	if s.Model != nil {
		slack := int(truthSlack * float64(s.Model.Claims))
		later, more, err := r.View.Feed(assertion.EndOf(s.Model.Index), slack+1, assertion.KindAssertion)
		if err != nil || !more && len(later) <= slack || !slices.ContainsFunc(later, isTrainingClaim) {
			return s, err
		}
		note = "The truth model is older than many of the claims. The leader learns it again within an hour, and usually as soon as claims stop arriving."
	}
	lately, err := r.View.PositionBefore(r.At - min(r.At, truthExpected))
	if err != nil {
		return s, err
	}
	recent, _, err := r.View.Feed(lately, 1, assertion.KindAssertion)
	s.Learning = len(recent) > 0
	if s.Learning {
		r.Engine.truthMisses.Add(1)
		note = "The truth model has not been learnt from the newest claims yet. That usually takes up to 20 seconds after the last write, so ask again then."
	}
	s.Notes = []string{note}
	return s, err
}

// MissesTruth reports whether the lens truth has chosen an answer by consensus, because there is no model.
// The reader then counts as waiting for one, unless it reads the past.
func (r Reader) MissesTruth(resolution *lens.Resolution) bool {
	model, j := resolution.Explanation.TruthHash, resolution.Judgement
	if model == nil || !model.IsZero() || len(j.Shown) == 0 || j.Preferred != nil || j.Verdict == lens.Settled || j.Verdict == lens.Challenged {
		return false
	}
	if r.KnownAt == nil {
		r.Engine.truthMisses.Add(1)
	}
	return true
}

// isTrainingClaim reports whether an event is a claim that a model would be learnt from.
func isTrainingClaim(e assertion.Event) bool {
	return e.Claim != nil && !assertion.IsReserved(e.Claim.Predicate)
}
