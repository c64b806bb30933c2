package changes

import (
	"errors"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// An erasure takes a claim out of the past too, so both states of a diff lack it, and no change is listed. Whoever has
// copied the earlier state still has it. Its names are gone, so nobody can tell whether the diff would have selected it.

// missesErasure reports whether an erasure has taken something that the earlier state had when it was the present.
// The states of an import and those along AxisAsOf are made from today's claims, so they never were.
func (d *DiffRequest) missesErasure(before, after query.Reader) (missed bool, err error) {
	if d.Axis != AxisKnown || d.Import != nil {
		return false, nil
	}

	lastErasure, err := after.Whole.PurgeIndex()
	if lastErasure == 0 || err != nil {
		return false, err
	}
	start, err := d.startIn(after.Whole, d.From+1)
	if lastErasure <= start.Index || err != nil {
		return false, err
	}
	first, more, err := before.Whole.Feed(assertion.Position{}, 1)
	if len(first) == 0 && !more || err != nil { // a first load, which need not go through all erasures
		return false, err
	}

	present := after.Whole.Past(query.Forever, math.MaxUint64).(query.View)
	defer func() { err = errors.Join(err, present.Close()) }()
	parts, err := present.Erasures()
	if err != nil {
		return false, err
	}

	for _, part := range parts {
		if part.Commit.Index <= start.Index {
			continue
		}
		if err := after.Step(); err != nil {
			return false, err
		}

		missed, err = tookBefore(present, part.Entry, start)
		if missed || err != nil {
			return missed, err
		}
	}
	return false, nil
}

// tookBefore reports whether an erasure may have changed an answer by taking a record from up to a position.
func tookBefore(view query.View, e *assertion.Erasure, end assertion.Position) (bool, error) {
	if e.Expired != nil { // expired claims have left no position
		return true, nil
	}

	for _, claim := range e.Claims {
		at, found, err := view.ErasedAt(claim)
		if err != nil {
			return false, err
		}
		if found && at.Compare(end) <= 0 {
			return true, nil
		}
	}

	for _, r := range e.Redactions {
		if r.Position.Compare(end) > 0 || r.Fields == assertion.OnlyAuthority {
			continue
		}

		left, err := view.EntryAt(r.Position)
		if err != nil {
			return false, err
		}
		if left == nil || left.Kind() == assertion.KindSettlement { // a decision needs no claim, and an alias names a row
			return true, nil
		}
	}
	return false, nil
}
