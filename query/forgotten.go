package query

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/memory/extracted"
)

// IsForgotten reports whether a claim was taken back, by itself or with its text or source, and not only replaced.
func (r Reader) IsForgotten(claim *assertion.Claim) (bool, error) {
	if claim.SourceRetracted || !claim.Superseded {
		return claim.SourceRetracted, nil
	}

	supersessions, err := r.View.Supersessions(claim.Hash)
	if err != nil {
		return false, err
	}

	for _, s := range slices.Backward(supersessions) {
		if s.Entry.Type == assertion.Retracts {
			return true, nil
		}
		if s.Entry.Type == assertion.Restores {
			break
		}
	}
	if len(claim.DerivedFrom) == 0 {
		return false, nil
	}

	// Forgetting a text does not retract those of its claims that are replaced already.
	switch origin, err := r.View.Get(claim.DerivedFrom[0]); {
	case errors.Is(err, cluster.ErrNotFound), errors.Is(err, cluster.ErrErased):
		return true, nil
	case err != nil:
		return false, err
	default:
		return r.IsForgottenPassage(origin)
	}
}

// IsForgottenPassage reports whether a claim is a passage that was withdrawn with all that it says. It is false for
// one that was retracted only because it states a value which a person has asked to forget.
func (r Reader) IsForgottenPassage(passage *assertion.Claim) (bool, error) {
	if !passage.Superseded || !assertion.IsPassage(passage.Predicate) {
		return false, nil
	}

	requested, err := r.RetractedOnRequest(passage)
	if err != nil {
		return false, err
	}
	return !requested, nil
}

// RetractedOnRequest reports whether a claim was last withdrawn because a person has asked to forget a value.
func (r Reader) RetractedOnRequest(claim *assertion.Claim) (bool, error) {
	if !claim.Superseded {
		return false, nil
	}

	supersessions, err := r.View.Supersessions(claim.Hash)
	if err != nil {
		return false, err
	}
	return len(supersessions) > 0 && supersessions[len(supersessions)-1].Entry.Reason == extracted.AskedToForget, nil
}
