package index

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/cockroachdb/pebble/v2"
	"github.com/stemedb/stemedb/internal/cluster"
)

// The term of a log entry says which leader wrote it. Two logs that have entries of
// different terms at one index have different histories from there on, and only one of
// them is the cluster's. So the index remembers for good where the terms of what it has
// applied changed. Terms never fall.

// termChange records where a new term begins: the first entry that was applied in it, and the one applied before.
// Entries that raft does not pass to the state machine, such as a leader's first, may lie between the two.
type termChange struct{ first, before cluster.Applied }

// SetApplied records the entry up to which the batch holds everything.
func (b *Batch) SetApplied(a cluster.Applied) {
	if a.Term != b.head.applied.Term {
		b.termChanges = append(b.termChanges, termChange{a, b.head.applied})
	}
	b.head.applied = a
}

func (b *Batch) writeTermChanges() error {
	for _, t := range b.termChanges {
		value := binary.BigEndian.AppendUint64(nil, t.first.Term)
		value = binary.BigEndian.AppendUint64(value, t.before.Index)
		value = binary.BigEndian.AppendUint64(value, t.before.Term)
		if err := b.writeOnly.Set(termChangeKey(t.first.Index), value, nil); err != nil {
			return err
		}
	}
	return nil
}

func termChangeKey(index uint64) []byte {
	return key(spaceTermChange, binary.BigEndian.AppendUint64(nil, index))
}

func readTermChange(it *pebble.Iterator) (t termChange, err error) {
	raw, err := it.ValueAndErr()
	if err != nil {
		return t, err
	}
	k := it.Key()
	if len(k) != 9 || len(raw) != 24 {
		return t, fmt.Errorf("%w: a change of the term has a key of %d bytes and a value of %d", ErrCorrupt, len(k), len(raw))
	}
	t.first = cluster.Applied{Index: binary.BigEndian.Uint64(k[1:]), Term: binary.BigEndian.Uint64(raw)}
	t.before = cluster.Applied{Index: binary.BigEndian.Uint64(raw[8:]), Term: binary.BigEndian.Uint64(raw[16:])}
	return t, nil
}

// TermsAt returns the lowest and the highest term that the log entry at an index can have in the history of this
// state. The two are equal if this version has applied the entries around it, except for entries that raft does
// not pass to the state machine. An index that is not applied yet can have any later term.
func (v *View) TermsAt(index uint64) (lowest, highest uint64, err error) {
	if index > v.head.applied.Index {
		return v.head.applied.Term, math.MaxUint64, nil
	}
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceTermChange}, UpperBound: []byte{spaceTermChange + 1}})
	if err != nil {
		return 0, 0, v.db.checkCorruption(err)
	}
	lowest, highest, err = termsAt(it, index, v.head.applied.Term)
	closed := it.Close()
	if err == nil {
		err = closed
	}
	return lowest, highest, v.db.checkCorruption(err)
}

func termsAt(termChanges *pebble.Iterator, index, newest uint64) (lowest, highest uint64, err error) {
	highest = newest
	if termChanges.SeekGE(termChangeKey(index)) {
		next, err := readTermChange(termChanges)
		if err != nil {
			return 0, 0, err
		}
		switch {
		case index == next.first.Index:
			return next.first.Term, next.first.Term, nil
		case index > next.before.Index: // a leader's first entry, since nothing was applied there
			return next.before.Term + 1, next.first.Term, nil
		}
		highest = next.before.Term
	}
	if termChanges.SeekLT(termChangeKey(index)) {
		last, err := readTermChange(termChanges)
		return last.first.Term, highest, err
	}
	return 0, highest, termChanges.Error()
}
