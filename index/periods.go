package index

import (
	"bytes"
	"errors"
	"math"
	"sort"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// No key leads to the periods of hidden claims, or from a time to the periods that begin or end then. So the first reader
// who asks looks into the stored form of every claim, and later ones only into those that have come since.

// keysPerVisit is how many claims WalkPeriods may pass over for each one that it may visit.
const keysPerVisit = 100

// periodBoundary is the start or the end of a claim's period.
type periodBoundary struct {
	claim seq
	at    uint64
}

// periodList has the boundaries of the claims up to a sequence, in log order. It only grows, so it may name claims that
// were erased or have expired.
type periodList struct {
	mu         sync.Mutex
	boundaries []periodBoundary
	last       seq
}

// WalkPeriods visits up to about limit claims behind a position whose periods begin or end after from and up to to: at least
// those that are visible in the view, and with hidden all that it knows. next is where to continue, or nil at the end.
// later is the first boundary after to that it has passed, or the highest number.
func (v *View) WalkPeriods(from, to uint64, hidden bool, after assertion.Position, limit int,
	visit func(*assertion.Claim) error) (next *assertion.Position, later uint64, _ error) {
	later = math.MaxUint64
	if !hidden && v.known == nil && !v.recounting() { // the support then lists every claim that matters
		qualified, err := v.hasQualified()
		if err != nil || !qualified {
			return nil, later, err
		}
	}

	boundaries, last, complete, err := v.listPeriods(keysPerVisit * limit)
	if err != nil {
		return nil, later, err
	}

	done := newSeq(after)
	first := sort.Search(len(boundaries), func(i int) bool { return bytes.Compare(boundaries[i].claim[:], done[:]) > 0 })
	for _, b := range boundaries[first:] {
		if b.at > to {
			later = min(later, b.at)
		}
		if b.at <= from || b.at > to || b.claim == done {
			continue
		}
		if limit == 0 {
			return new(done.position()), later, nil
		}

		done, limit = b.claim, limit-1
		if err := v.visitIfKnown(b.claim, visit); err != nil {
			return nil, later, err
		}
	}

	if complete {
		return nil, later, nil
	}
	if bytes.Compare(last[:], done[:]) > 0 {
		done = last
	}
	return new(done.position()), later, nil
}

// hasQualified reports whether any visible claim has a period or a denial.
func (v *View) hasQualified() (found bool, _ error) {
	err := v.db.walkGroups(v.snapshot, supportKey(supportQualified), 0, func(_, _ []byte) (bool, error) {
		found = true
		return false, errStop
	})
	return found, err
}

// listPeriods looks at up to most further claims, and returns the list. It reports whether that covers the view.
func (v *View) listPeriods(most int) (_ []periodBoundary, last seq, complete bool, err error) {
	l := &v.db.periods
	l.mu.Lock()
	defer l.mu.Unlock()

	it, err := v.iteratorAfter(spaceClaim, l.last)
	if err != nil {
		return nil, last, false, err
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(it.Close())) }()

	for ; it.Valid() && most > 0; it.Next() {
		if err := l.add(it); err != nil {
			return nil, last, false, v.db.checkCorruption(err)
		}
		most--
	}
	return l.boundaries, l.last, !it.Valid(), nil
}

// add takes the claim that an iterator stands at.
func (l *periodList) add(it *pebble.Iterator) error {
	s, _, err := committedAt(it)
	if err != nil {
		return err
	}

	if assertion.MayHavePeriod(it.Value()) {
		stored, err := decodeStored(s, it.Value())
		if err != nil {
			return err
		}

		period := stored.claim.Qualifiers()
		for _, at := range []*int64{period.From, period.Until} {
			if at != nil && *at > 0 {
				l.boundaries = append(l.boundaries, periodBoundary{s, uint64(*at)})
			}
		}
	}

	l.last = s
	return nil
}

// visitIfKnown visits the claim at a sequence, unless the view has none there.
func (v *View) visitIfKnown(s seq, visit func(*assertion.Claim) error) error {
	known, err := v.knewClaim(s)
	if err != nil || !known {
		return err
	}

	raw, err := v.db.get(v.snapshot, claimKey(s))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}

	stored, err := decodeStored(s, raw)
	if err != nil {
		return v.db.checkCorruption(err)
	}

	c, err := v.asKnown(stored)
	if err != nil || c == nil {
		return err
	}
	return visit(c)
}
