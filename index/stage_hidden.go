package index

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// A publication stores its records in several log entries, called slices, between other people's writes. Readers
// must see all of these records or none. So a view of any time from the first slice to just before the last hides
// them. It then works like a view of the past, and does not answer from sums.

// sliceOffset is the offset, within its log entry, of the first record that a slice publishes. Ordinary writes
// never reach that offset (lastSettlingOffset), so a position tells whether its record is part of a publication.
const sliceOffset = 60_000

// maxPublishBudget keeps the records of one slice, each of which may bring an act, within the offsets that remain.
const maxPublishBudget = (math.MaxUint16 - sliceOffset) / 2 * costPerRewrite

// The keys below aboutSpan find the publications that took several slices. Both have the log index
// and the time of the first slice as their value.
const (
	spanByIndex = 'i' // log index of the last slice
	spanByTime  = 't' // time and log index of the last slice
)

// hiddenUntilPublished reports whether the record at a position belongs to a publication that has not
// ended in this view.
func (v *View) hiddenUntilPublished(p assertion.Position) bool {
	return v.hiddenFrom != 0 && p.Offset >= sliceOffset && p.Index >= v.hiddenFrom
}

// withoutUnpublished makes a new view of the present leave out the publication that is under way.
func (v *View) withoutUnpublished() *View {
	v.hiddenFrom = v.head.work.hiddenFrom
	if v.hiddenFrom != 0 {
		v.known = new(uint64(math.MaxUint64))
	}
	return v
}

// firstSliceEndingFrom returns the first slice of the first publication that ended at or after a log index or a
// time. That may be the one under way. The index is 0 if there is none.
func (v *View) firstSliceEndingFrom(by byte, from uint64) (first assertion.Commit, err error) {
	prefix := lookup(aboutSpan, []byte{by})
	if v.db.used.lacks(aboutSpan) {
		return assertion.Commit{Position: assertion.Position{Index: v.head.work.hiddenFrom}}, nil
	}
	first.Index = v.head.work.hiddenFrom
	err = v.db.walkGroupsFrom(v.snapshot, prefix, binary.BigEndian.AppendUint64(prefix[:len(prefix):len(prefix)], from), 0, func(_, value []byte) (bool, error) {
		n := numberReader{b: value}
		first.Index, first.At = n.uvarint(), n.uvarint()
		if n.err != nil {
			return false, v.db.checkCorruption(n.err)
		}
		return false, errStop
	})
	return first, err
}

// hiddenFromAt returns the first slice of the publications that had not ended at a time, or 0.
func (v *View) hiddenFromAt(at uint64) (uint64, error) {
	if at == math.MaxUint64 {
		return v.head.work.hiddenFrom, nil
	}
	first, err := v.firstSliceEndingFrom(spanByTime, at+1)
	return first.Index, err
}

// ShownAt returns the commit from which on readers see a record. That is its own, unless it is part of a
// publication that took several slices.
func (v *View) ShownAt(stored assertion.Commit) (shown assertion.Commit, err error) {
	if stored.Offset < sliceOffset {
		return stored, nil
	}

	shown = stored
	prefix := lookup(aboutSpan, []byte{spanByTime})
	start := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(slices.Clone(prefix), stored.At), stored.Index)
	err = v.db.walkGroupsFrom(v.snapshot, prefix, start, 2*8, func(k, value []byte) (bool, error) {
		n := numberReader{b: value}
		if first := n.uvarint(); first <= stored.Index {
			last := k[len(prefix):]
			shown.At, shown.Index = binary.BigEndian.Uint64(last), binary.BigEndian.Uint64(last[8:])
		}
		if n.err != nil {
			return false, v.db.checkCorruption(n.err)
		}
		return false, errStop
	})
	return shown, err
}

// PublishedThrough is the last log index up to which the view knows every record. It is that of Applied, unless a
// publication is under way. A reader that reports the log in order must stop there, or it would skip the records
// that are still hidden.
func (v *View) PublishedThrough() uint64 {
	if first := v.head.work.hiddenFrom; first != 0 {
		return first - 1
	}
	return v.head.applied.Index
}

// PublishedThroughAt is what PublishedThrough was when a log index was the last one applied.
func (v *View) PublishedThroughAt(index uint64) (uint64, error) {
	if index == math.MaxUint64 {
		return index, nil
	}
	first, err := v.firstSliceEndingFrom(spanByIndex, index+1)
	if first.Index != 0 && first.Index <= index {
		return first.Index - 1, err
	}
	return index, err
}

// LacksSums reports whether reads must do without the stored sums for the time being.
func (v *View) LacksSums() bool { return v.recounting() }
