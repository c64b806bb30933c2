package index

import (
	"errors"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// isRetracted reports whether a source is retracted, as was known.
func (v *View) isRetracted(source assertion.Hash) (bool, error) {
	if v.known == nil && v.db.used.lacks(aboutRetracted) {
		return false, nil
	}
	if held, ok := v.retracted[source]; ok {
		return held, nil
	}
	var retracted bool
	if v.known == nil {
		key := lookup(aboutRetracted, source[:])
		if v.certainlyLacks(key) {
			return false, nil
		}
		_, err := v.db.get(v.snapshot, key)
		if err != nil && !errors.Is(err, pebble.ErrNotFound) {
			return false, err
		}
		retracted = err == nil
	} else {
		status, found, err := v.latest(lookup(aboutStatus, source[:]))
		if err != nil {
			return false, err
		}
		s, ok := status.Entry.(*assertion.SourceStatus)
		retracted = found && ok && s.Retracted
	}
	if v.retracted == nil || len(v.retracted) >= maxRememberedEditions {
		v.retracted = map[assertion.Hash]bool{}
	}
	v.retracted[source] = retracted
	return retracted, nil
}

// rewind takes a stored claim back to what was known of it; false if it was
// not known at all.
func (v *View) rewind(s *storedClaim) (known bool, err error) {
	c := &s.claim
	if !v.knew(c.Commit) {
		return false, nil
	}
	for i := len(c.SignatureCommits) - 1; i >= 0; i-- {
		if !v.knew(c.SignatureCommits[i]) {
			c.Signatures, c.SignatureCommits = slices.Delete(c.Signatures, i, i+1), slices.Delete(c.SignatureCommits, i, i+1)
		}
	}
	if c.Review != assertion.NotQuarantined {
		if c.Review, err = v.reviewAsKnown(s); err != nil {
			return false, err
		}
	}
	return true, v.rewindState(s, math.MaxUint64)
}

// rewindState gives a claim the stage, and hides or shows it, as the transitions and supersessions
// say that the view knows and that have a timestamp up to until.
func (v *View) rewindState(s *storedClaim, until uint64) (err error) {
	c := &s.claim
	if s.stateChanged {
		if c.Stage, err = v.stageAsKnown(c, until); err != nil {
			return err
		}
	}
	if !c.Superseded && !s.stateChanged {
		return nil
	}
	all, err := v.Supersessions(c.Hash)
	c.Superseded = false
	for _, r := range all {
		if r.Entry.Type != assertion.Refines && r.Entry.Timestamp <= until {
			c.Superseded = r.Entry.Type.Hides()
		}
	}
	return err
}

// stageAsKnown is the stage that the transitions known then, and made until a time, gave a claim.
func (v *View) stageAsKnown(c *assertion.Claim, until uint64) (assertion.Lifecycle, error) {
	stage := c.Lifecycle
	prefix := key(spaceChild, c.Hash[:])
	err := v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
		s, err := seqAtEnd(k)
		if err != nil {
			return false, err
		}
		child, err := v.peek(s)
		if err != nil {
			return false, err
		}
		if child == nil { // in log order: no later one was known either
			return false, errStop
		}
		if child.Timestamp <= until && !child.Void {
			stage = child.Lifecycle
		}
		return false, nil
	})
	return stage, err
}
