package index

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// correctionFormat is the first cluster version in which a claim that was withdrawn corrects no other.
const correctionFormat = 8

// makesRoom reports whether the claims that a stored claim corrects are withdrawn. They stay if nobody
// would see what takes their place.
func makesRoom(correction *assertion.Claim, format uint16) bool {
	withdrawn := correction.Superseded && format >= correctionFormat
	return !withdrawn && !correction.Review.Hides()
}

// Correct stores a claim and withdraws the claims that it corrects. It withdraws all of them or none. The
// arguments must meet the conditions of Assert and Put. The outcome is that of the claim, or that of the first
// supersession that is refused.
func (b *Batch) Correct(c *assertion.Correction, h assertion.Hash, commit assertion.Commit, admission assertion.Admission) (cluster.Outcome, error) {
	if refused, err := b.refuseErased(c, commit); err != nil || refused {
		return cluster.Erased, err
	}
	for _, s := range c.Supersessions {
		target, err := b.find(s.Superseded)
		switch {
		case errors.Is(err, pebble.ErrNotFound), err == nil && s.Superseded == h:
			return cluster.TargetNotFound, nil
		case err != nil:
			return 0, err
		case b.revoked(s):
			return cluster.Revoked, nil
		case !target.claim.Owner(s.AgentID) && admission.Authority == "":
			return cluster.NotOwner, nil
		}
	}
	outcome, err := b.Assert(c.Claim, h, commit, admission)
	if err != nil || !outcome.Stored() && outcome != cluster.Exists {
		return outcome, err
	}

	stored, err := b.find(h)
	if err != nil {
		return 0, err
	}
	if !makesRoom(&stored.claim, b.head.format) {
		return outcome, nil
	}

	// The claim is there: nothing refuses what was looked at before.
	authority := assertion.Admission{Authority: admission.Authority}
	for i, s := range c.Supersessions {
		record, err := s.MarshalBinary()
		if err != nil {
			return 0, err
		}
		at := commit
		at.Offset += uint16(i + 1)
		if _, _, err := b.Put(s, record, at, authority); err != nil {
			return 0, err
		}
	}
	return outcome, nil
}
