package index

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// A load ends with a diff between the states before and after it. The claims that were visible before are those that
// are visible now, and those that have been hidden since. So the state of a question says where the latter lie, from
// the latest publication on that has hidden any. A view of an earlier state reads all claims.

// hiddenRange says that all claims on a question which have been hidden from a log index on lie between two orders.
// An edition withdraws claims that are about equally old, so few others lie there too.
type hiddenRange struct {
	since          uint64
	newest, oldest orderKey
}

// hiddenRangeMark begins the state of a question that has a hiddenRange. The rest of the state follows that.
const hiddenRangeMark = 'h'

func (r *hiddenRange) append(b []byte) []byte {
	b = binary.AppendUvarint(append(b, hiddenRangeMark), r.since)
	return append(append(b, r.newest[:]...), r.oldest[:]...)
}

// decodeHiddenRange reads the range that a state begins with, or returns nil if it has none.
func decodeHiddenRange(n *numberReader) *hiddenRange {
	if len(n.b) == 0 || n.b[0] != hiddenRangeMark {
		return nil
	}

	n.byte()
	r := &hiddenRange{since: n.uvarint()}
	copy(r.newest[:], n.take(orderLen))
	copy(r.oldest[:], n.take(orderLen))
	return r
}

// noteHidden adds a claim that is being hidden to the range of its question. A publication begins a new range.
func (b *Batch) noteHidden(t *questionState, o orderKey) {
	if b.head.format < withdrawnFormat {
		return
	}

	publication, r := b.head.work.hiddenFrom, t.hidden
	switch {
	case r == nil && publication == 0:
	case r == nil: // it may have hidden other claims before the format was raised
		t.hidden = &hiddenRange{since: publication, oldest: newOrder(0, seq{})}
	case publication > r.since:
		*r = hiddenRange{since: publication, newest: o, oldest: o}
	case bytes.Compare(o[:], r.newest[:]) < 0:
		r.newest = o
	case bytes.Compare(o[:], r.oldest[:]) > 0:
		r.oldest = o
	}
}

// appendHiddenSince appends the claims on a question that may have been hidden from a log index on. It reports false if
// its state does not say which, or if they are more than most.
func (v *View) appendHiddenSince(found []candidate, t *namedState, index uint64, most int) (_ []candidate, ok bool, _ error) {
	if index > v.head.applied.Index {
		return found, true, nil
	}
	if t.hidden == nil || t.hidden.since > index {
		return nil, false, nil
	}

	prefix := key(spaceQuestion, t.names)
	err := v.db.walkGroupsFrom(v.snapshot, prefix, slices.Concat(prefix, t.hidden.newest[:]), orderLen, func(k, _ []byte) (bool, error) {
		o := orderKey(k[len(k)-orderLen:])
		if bytes.Compare(o[:], t.hidden.oldest[:]) > 0 {
			return false, errStop
		}

		found = append(found, candidate{order: o})
		most--
		if most < 0 {
			return false, errStop
		}
		return false, nil
	})
	return found, most >= 0, err
}
