package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// fewStatements is up to how many statements of a source are found by their values and sorted. Their list in order of
// time, supportLatest, has a deleted key for each return of a value since the last compaction. A reader would have to
// pass all of those to reach a value that was given only long ago.
const fewStatements = 8

// replacedStatements returns the statements that an agent has replaced on a source with few of them, newest first.
// It may leave out copies.
func (v *View) replacedStatements(who *agentOnSource) (all []statement, _ error) {
	_, err := v.eachKey(supportKey(supportBySource, who.question[:], who.source[:]), fewStatements, func(k, _ []byte) error {
		st, err := v.replacedStatement(who, valueID(k))
		if err != nil {
			return err
		}
		if st != nil {
			all = append(all, *st)
		}
		return nil
	})

	slices.SortFunc(all, func(a, b statement) int { return bytes.Compare(a.order[:], b.order[:]) })
	return all, v.db.checkCorruption(err)
}

// replacedStatement returns the one on a value, or nil.
func (v *View) replacedStatement(who *agentOnSource, value valueID) (*statement, error) {
	raw, err := v.db.get(v.snapshot, who.key(supportReplaced, value[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	st, err := decodeStatement(raw)
	return &st, v.db.checkCorruption(err)
}

// replacedWalk goes through the statements that an agent has replaced on a source, newest first.
type replacedWalk struct {
	who *agentOnSource
	// last is the order of the last statement, at first that of the current one.
	last orderKey
	// most is how many there can be. It keeps the walk from the deleted keys at the end of the list.
	most, visited uint64
	// sorted has them all, once they were found by their values.
	sorted []statement
}

func (r *replacedWalk) done() bool { return r.visited >= r.most }

// nextReplaced returns the order and the value of the next statement, or nil.
func (w *agentWalk) nextReplaced(r *replacedWalk) (_ *orderKey, value valueID, err error) {
	// Most walks end at the first one, which has no deleted keys before it unless claims were hidden.
	byValue := r.most < fewStatements && w.state.composition.whole && w.state.composition.copies == 0
	if r.visited == 1 && byValue && !r.done() {
		r.sorted, err = w.view.replacedStatements(r.who)
		if err != nil {
			return nil, value, err
		}
		r.most = uint64(len(r.sorted))
	}
	if r.done() {
		return nil, value, nil
	}

	r.visited++
	if r.sorted != nil {
		st := &r.sorted[r.visited-1]
		return &st.order, st.value, nil
	}

	next, stored, err := w.after(r.who.key(supportLatest), &r.last)
	if err != nil {
		return nil, value, err
	}
	if next != nil {
		r.last = *next
		copy(value[:], stored)
	}
	return next, value, nil
}

// eachKey visits up to most keys below a prefix, without the prefix, and reports whether those were all.
func (v *View) eachKey(prefix []byte, most int, visit func(k, value []byte) error) (all bool, err error) {
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	for ok := it.First(); ok; ok = it.NextPrefix() { // Next would step through a version for each update
		if most == 0 {
			return false, nil
		}
		most--
		if err := visit(it.Key()[len(prefix):], it.Value()); err != nil {
			return false, err
		}
	}
	return true, nil
}
