package index

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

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
		return e, false, v.db.explain(err)
	}
	for ok := it.Last(); ok && !found && err == nil; ok = it.Prev() {
		e, found, err = entryOf[*assertion.Settlement](v, seq(it.Key()[len(it.Key())-seqLen:]))
	}
	return e, found, errors.Join(err, v.db.explain(errors.Join(it.Error(), it.Close())))
}

// SettlementsOn returns every decision and reopening under one pair of names, oldest first.
func (v *View) SettlementsOn(subject, predicate string) ([]assertion.Recorded[*assertion.Settlement], error) {
	return all[*assertion.Settlement](v, lookup(aboutSettlement, question(subject, predicate)))
}

// SettlementsIn returns the decisions and reopenings that one log entry has stored, in order.
func (v *View) SettlementsIn(logIndex uint64) (out []assertion.Recorded[*assertion.Settlement], err error) {
	first := newSeq(assertion.Position{Index: logIndex})
	err = v.db.groups(v.snapshot, key(spaceEntry, first[:8]), 0, func(k, value []byte) (bool, error) {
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
// may begin with another, and of those at the questions that pass a test. Only keys are read to find them.
func (v *View) WalkSettlements(prefixes []string, wanted func(assertion.Question) bool, before assertion.Position, limit int,
	visit func(assertion.Recorded[*assertion.Settlement]) (bool, error)) error {
	var found []seq
	keepNewest := func() {
		slices.SortFunc(found, func(a, b seq) int { return bytes.Compare(b[:], a[:]) })
		found = found[:min(len(found), limit)]
	}
	for _, prefix := range prefixes {
		err := v.db.groups(v.snapshot, lookup(aboutSettlement, []byte(prefix)), seqLen, func(k, _ []byte) (bool, error) {
			s := seq(k[len(k)-seqLen:])
			subject, predicate, _ := bytes.Cut(k[2:len(k)-seqLen-1], zero)
			if s.position().Compare(before) >= 0 || !wanted(assertion.Question{Subject: string(subject), Predicate: string(predicate)}) {
				return false, nil
			}
			if found = append(found, s); len(found) == 2*limit {
				keepNewest()
			}
			return false, nil
		})
		if err != nil {
			return err
		}
	}
	keepNewest()
	for _, s := range found {
		e, known, err := entryOf[*assertion.Settlement](v, s)
		more := true
		if known {
			more, err = visit(e)
		}
		if err != nil || !more {
			return err
		}
	}
	return nil
}
