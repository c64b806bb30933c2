package index

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// LastSettlements returns the newest decision or reopening before a position, under each pair of names
// that has one. The first is the question's last decision: the one in the newest log entry, and there
// a decision rather than the withdrawal of another that came with it.
func (v *View) LastSettlements(subjects, predicates []string, before assertion.Position) (last []assertion.Recorded[*assertion.Settlement], err error) {
	if v.db.used.lacks(aboutSettlement) {
		return nil, nil
	}
	for _, subject := range subjects {
		for _, predicate := range predicates {
			one, found, err := v.lastSettlement(subject, predicate, before)
			if err != nil {
				return nil, err
			}
			if found {
				last = append(last, one)
			}
		}
	}
	settles := func(s *assertion.Settlement) int {
		if s.Value == nil {
			return 0
		}
		return 1
	}
	slices.SortFunc(last, func(a, b assertion.Recorded[*assertion.Settlement]) int {
		return cmp.Or(cmp.Compare(b.Commit.Index, a.Commit.Index), settles(b.Entry)-settles(a.Entry), cmp.Compare(b.Commit.Offset, a.Commit.Offset))
	})
	return last, nil
}

func (v *View) lastSettlement(subject, predicate string, before assertion.Position) (e assertion.Recorded[*assertion.Settlement], found bool, err error) {
	q, end := question(subject, predicate), newSeq(before)
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: lookup(aboutSettlement, q), UpperBound: lookup(aboutSettlement, q, end[:])})
	if err != nil {
		return e, false, v.db.checkCorruption(err)
	}
	for ok := it.Last(); ok && !found && err == nil; ok = it.Prev() {
		e, found, err = entryOf[*assertion.Settlement](v, seq(it.Key()[len(it.Key())-seqLen:]))
	}
	return e, found, errors.Join(err, v.db.checkCorruption(errors.Join(it.Error(), it.Close())))
}

// SettlementsOn returns every decision and reopening under one pair of names, oldest first.
func (v *View) SettlementsOn(subject, predicate string) ([]assertion.Recorded[*assertion.Settlement], error) {
	return allEntries[*assertion.Settlement](v, lookup(aboutSettlement, question(subject, predicate)))
}

// SettlementsIn returns the decisions and reopenings that one log entry has stored, in order.
func (v *View) SettlementsIn(logIndex uint64) (out []assertion.Recorded[*assertion.Settlement], err error) {
	first := newSeq(assertion.Position{Index: logIndex})
	err = v.db.walkGroups(v.snapshot, key(spaceEntry, first[:8]), 0, func(k, value []byte) (bool, error) {
		if kindOf(value) != assertion.KindSettlement {
			return false, nil
		}
		e, known, err := entryOf[*assertion.Settlement](v, seq(k[1:]))
		if known {
			out = append(out, e)
		}
		return false, err
	})
	return out, err
}

// WalkSettlements visits, newest first, up to limit decisions and reopenings before a position, until
// visit returns false. It looks at the subjects that begin with one of some prefixes, none of which
// may begin with another, and of those at the questions that pass a test.
//
// No key lists decisions by their age. So it tries in turn, and further each time, to read all keys of those
// subjects and to go back through the log. That costs about as much as the shorter of the two ways.
func (v *View) WalkSettlements(prefixes []string, wanted func(assertion.Question) bool, before assertion.Position, limit int,
	visit func(assertion.Recorded[*assertion.Settlement]) (bool, error)) error {
	w := &settlementWalk{view: v, prefixes: prefixes, wanted: wanted, before: newSeq(before), left: limit, visit: visit}
	for steps := 64; ; steps *= 4 {
		if done, err := w.byKeys(steps); done || err != nil {
			return err
		}
		if done, err := w.byLog(steps); done || err != nil {
			return err
		}
	}
}

// settlementWalk is the state of WalkSettlements. It has dealt with everything from before on.
type settlementWalk struct {
	view     *View
	prefixes []string
	wanted   func(assertion.Question) bool
	before   seq
	left     int
	visit    func(assertion.Recorded[*assertion.Settlement]) (bool, error)
}

// byKeys finishes the walk if the subjects have no more keys than steps, and otherwise visits nothing.
func (w *settlementWalk) byKeys(steps int) (done bool, _ error) {
	var found []seq
	keepNewest := func() {
		slices.SortFunc(found, func(a, b seq) int { return bytes.Compare(b[:], a[:]) })
		found = found[:min(len(found), w.left)]
	}
	for _, prefix := range w.prefixes {
		err := w.view.db.walkGroups(w.view.snapshot, lookup(aboutSettlement, []byte(prefix)), seqLen, func(k, _ []byte) (bool, error) {
			steps--
			if steps < 0 {
				return false, errStop
			}
			s := seq(k[len(k)-seqLen:])
			subject, predicate := namesInKey(k)
			if bytes.Compare(s[:], w.before[:]) >= 0 || !w.wanted(assertion.Question{Subject: string(subject), Predicate: string(predicate)}) {
				return false, nil
			}
			found = append(found, s)
			if len(found) == 2*w.left {
				keepNewest()
			}
			return false, nil
		})
		if err != nil || steps < 0 {
			return false, err
		}
	}
	keepNewest()
	for _, s := range found {
		if more, err := w.offer(s); err != nil || !more {
			return true, err
		}
	}
	return true, nil
}

// byLog goes back through up to so many entries of the log, and reports whether that has finished the walk.
func (w *settlementWalk) byLog(steps int) (done bool, err error) {
	db := w.view.db
	it, err := w.view.snapshot.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceEntry}, UpperBound: key(spaceEntry, w.before[:])})
	if err != nil {
		return false, db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, db.checkCorruption(errors.Join(it.Error(), it.Close()))) }()
	for ok := it.Last(); ok; ok = it.Prev() {
		steps--
		if steps < 0 {
			return false, nil
		}
		w.before = seq(it.Key()[1:])
		if kindOf(it.Value()) != assertion.KindSettlement {
			continue
		}
		e, err := decodeEntry(w.before, it.Value())
		if err != nil {
			return false, db.checkCorruption(err)
		}
		if !w.selects(e.Entry) {
			continue
		}
		if more, err := w.offer(w.before); err != nil || !more {
			return true, err
		}
	}
	return true, nil
}

func (w *settlementWalk) selects(e assertion.Entry) bool {
	s, ok := e.(*assertion.Settlement)
	return ok && slices.ContainsFunc(w.prefixes, func(prefix string) bool { return strings.HasPrefix(s.Subject+"\x00", prefix) }) &&
		w.wanted(assertion.Question{Subject: s.Subject, Predicate: s.Predicate})
}

// offer visits a decision if the view knows it, and reports whether the walk goes on.
func (w *settlementWalk) offer(s seq) (more bool, _ error) {
	if w.left == 0 {
		return false, nil
	}
	w.left--
	e, known, err := entryOf[*assertion.Settlement](w.view, s)
	if !known {
		return true, err
	}
	return w.visit(e)
}
