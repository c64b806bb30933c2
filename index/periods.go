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
// who asks looks into the stored form of every claim, and later ones only into those that have come since. The ends of
// decisions are found in the same way, among the other entries.

// keysPerVisit is how many claims WalkPeriods may pass over for each one that it may visit.
const keysPerVisit = 100

// periodBoundary is the start or the end of a claim's period, or the end of a decision.
type periodBoundary struct {
	record seq
	at     uint64
}

// periodList has the boundaries of the records up to a sequence, in log order. It only grows, so it may name records that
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

	boundaries, last, complete, err := v.listPeriods(&v.db.periods, spaceClaim, keysPerVisit*limit)
	if err != nil {
		return nil, later, err
	}

	done := newSeq(after)
	first := sort.Search(len(boundaries), func(i int) bool { return bytes.Compare(boundaries[i].record[:], done[:]) > 0 })
	for _, b := range boundaries[first:] {
		if b.at > to {
			later = min(later, b.at)
		}
		if b.at <= from || b.at > to || b.record == done {
			continue
		}
		if limit == 0 {
			return new(done.position()), later, nil
		}

		done, limit = b.record, limit-1
		if err := v.visitIfKnown(b.record, visit); err != nil {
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

// WalkDecisionEnds visits the questions of the decisions that the view knows, and that end after from and up to to. They
// may have been replaced before that. later is the first end after to, or the highest number.
func (v *View) WalkDecisionEnds(from, to uint64, visit func(assertion.Question) error) (later uint64, _ error) {
	later = math.MaxUint64
	if v.db.used.lacks(aboutSettlement) {
		return later, nil
	}

	ends, _, _, err := v.listPeriods(&v.db.decisionEnds, spaceEntry, math.MaxInt)
	if err != nil {
		return later, err
	}

	for _, end := range ends {
		if end.at > to {
			later = min(later, end.at)
		}
		if end.at <= from || end.at > to {
			continue
		}

		e, err := v.db.entryUnlessErased(v.snapshot, end.record)
		if err != nil {
			return later, err
		}
		if s, ok := e.Entry.(*assertion.Settlement); ok && v.inEffect(e) {
			if err := visit(assertion.Question{Subject: s.Subject, Predicate: s.Predicate}); err != nil {
				return later, err
			}
		}
	}
	return later, nil
}

// hasQualified reports whether any visible claim has a period or a denial.
func (v *View) hasQualified() (found bool, _ error) {
	err := v.db.walkGroups(v.snapshot, supportKey(supportQualified), 0, func(_, _ []byte) (bool, error) {
		found = true
		return false, errStop
	})
	return found, err
}

// listPeriods looks at up to most further records of a list's space, and returns the list. It reports whether that covers the view.
func (v *View) listPeriods(l *periodList, space byte, most int) (_ []periodBoundary, last seq, complete bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	it, err := v.iteratorAfter(space, l.last)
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

// add takes the record that an iterator stands at.
func (l *periodList) add(it *pebble.Iterator) error {
	s, _, err := committedAt(it)
	if err != nil {
		return err
	}

	period, err := storedPeriod(it.Key()[0], s, it.Value())
	if err != nil {
		return err
	}

	for _, at := range []*int64{period.From, period.Until} {
		if at != nil && *at > 0 {
			l.boundaries = append(l.boundaries, periodBoundary{s, uint64(*at)})
		}
	}

	l.last = s
	return nil
}

// storedPeriod returns the period of a claim or a decision, and none for any other record.
func storedPeriod(space byte, s seq, raw []byte) (none assertion.Qualifiers, _ error) {
	switch {
	case space == spaceClaim && assertion.MayHavePeriod(raw):
		stored, err := decodeStored(s, raw)
		if err != nil {
			return none, err
		}
		return stored.claim.Qualifiers(), nil
	case space == spaceEntry && kindOf(raw) == assertion.KindSettlement:
		e, err := decodeEntry(s, raw)
		if err != nil {
			return none, err
		}
		return e.Entry.(*assertion.Settlement).Period(), nil
	}
	return none, nil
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
