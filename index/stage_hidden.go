package index

import (
	"encoding/binary"
	"math"

	"github.com/stemedb/stemedb/assertion"
)

// The slices of a publication store its records one after the other, between other people's writes. A
// view of a time from its first slice to just before its last has a veil, and does not know those
// records. It then works like a view of the past, and does not answer from sums.

// sliceOffset is the place in a slice of the first record that it publishes. No command of writes takes
// that many places (lastSettlingOffset), so a position tells whether it is part of a publication.
const sliceOffset = 60_000

// mostStageSteps keeps the records of one slice, each of which may bring an act, within the offsets that remain.
const mostStageSteps = (math.MaxUint16 - sliceOffset) / 2 * stepsPerRewrite

// The keys below aboutSpan find the publications that took several slices. Both have the log index
// and the time of the first slice as their value.
const (
	spanByIndex = 'i' // log index of the last slice
	spanByTime  = 't' // time and log index of the last slice
)

func (v *View) veils(p assertion.Position) bool {
	return v.veil != 0 && p.Offset >= sliceOffset && p.Index >= v.veil
}

// veiled makes a new view of the present leave out the publication that is under way.
func (v *View) veiled() *View {
	v.veil = v.head.work.veil
	if v.veil != 0 {
		v.known = new(uint64(math.MaxUint64))
	}
	return v
}

// spanning returns the first slice of the first publication that ended at or after a log index or a
// time. That may be the one under way. The index is 0 if there is none.
func (v *View) spanning(by byte, from uint64) (first assertion.Commit, err error) {
	prefix := lookup(aboutSpan, []byte{by})
	if v.db.used.lacks(aboutSpan) {
		return assertion.Commit{Position: assertion.Position{Index: v.head.work.veil}}, nil
	}
	first.Index = v.head.work.veil
	err = v.db.groupsFrom(v.snapshot, prefix, binary.BigEndian.AppendUint64(prefix[:len(prefix):len(prefix)], from), 0, func(_, value []byte) (bool, error) {
		n := numbers{b: value}
		first.Index, first.At = n.uvarint(), n.uvarint()
		if n.err != nil {
			return false, v.db.explain(n.err)
		}
		return false, errStop
	})
	return first, err
}

// veilAt returns the first slice of the publications that had not ended at a time, or 0.
func (v *View) veilAt(at uint64) (uint64, error) {
	if at == math.MaxUint64 {
		return v.head.work.veil, nil
	}
	first, err := v.spanning(spanByTime, at+1)
	return first.Index, err
}

// Horizon is the last log index up to which the view knows every record. It is that of Applied, unless
// a publication is under way. Who tells others of the log in its order must not pass it.
func (v *View) Horizon() uint64 {
	if first := v.head.work.veil; first != 0 {
		return first - 1
	}
	return v.head.applied.Index
}

// HorizonAt is what Horizon was when a log index was the last one applied.
func (v *View) HorizonAt(index uint64) (uint64, error) {
	if index == math.MaxUint64 {
		return index, nil
	}
	first, err := v.spanning(spanByIndex, index+1)
	if first.Index != 0 && first.Index <= index {
		return first.Index - 1, err
	}
	return index, err
}

// LacksSums reports whether reads must do without the stored sums for the time being.
func (v *View) LacksSums() bool { return v.recounting() }
