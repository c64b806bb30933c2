package writecheck

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// Obstacle returns why a correction must leave its targets in place, or nil if it may withdraw them.
//
// A correction that cannot count withdraws nothing that counts. So it may still correct a value that a later one has
// replaced, which changes only the past. One that was itself withdrawn corrects nothing.
func Obstacle(r query.Reader, correction *assertion.Assertion, targets []*assertion.Claim) (*v1.WhyNot, error) {
	without := make([]assertion.Hash, len(targets))
	for i, target := range targets {
		without[i] = target.Hash
	}

	why, err := Foresee(r, correction, without)
	if err != nil {
		return nil, err
	}
	if !silences(why) {
		return nil, nil
	}
	if why.Reason == v1.ReasonRetracted {
		return why, nil
	}

	for _, target := range targets {
		outdated, err := Foresee(r, &target.Assertion, nil)
		if err != nil {
			return nil, err
		}
		if !silences(outdated) {
			return why, nil
		}
	}
	return nil, nil
}

// silences reports whether a reason keeps the claim itself from counting, and does not just name others beside it.
func silences(why *v1.WhyNot) bool {
	if why == nil {
		return false
	}
	switch why.Reason {
	case v1.ReasonValuesRemain, v1.ReasonOtherSigner, v1.ReasonStillStated, v1.ReasonUnchecked:
		return false
	default:
		return true
	}
}
