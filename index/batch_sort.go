package index

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// sorter merges the Pebble batches of a Batch into one in which each kind of key is sorted. Pebble
// searches the memtable anew for each key, and that is most of the cost of a commit. In key order
// a search follows the path of the one before, which the processor has cached and predicts.
type sorter struct {
	writes []keyWrite
	// kinds has the sort keys of the writes by sortKind. Many kinds come sorted already, or reversed.
	kinds [64][]sortKey
}

type keyWrite struct {
	key, value []byte
	deletes    bool
}

// sortKey stands for a write while it is sorted. The first bytes of a key decide most
// comparisons.
type sortKey struct {
	high, low uint64
	write     int
}

// maxKeptWrites bounds the memory that a sorter keeps between batches.
const maxKeptWrites = 1 << 15

// merge gives an empty batch the effect of the parts, one after the other.
func (s *sorter) merge(into *pebble.Batch, parts ...*pebble.Batch) error {
	defer s.reset()
	sortable, err := s.collect(parts)
	if err != nil {
		return err
	}
	if !sortable {
		for _, part := range parts {
			if err := into.Apply(part, nil); err != nil {
				return err
			}
		}
		return nil
	}
	for _, sortKeys := range &s.kinds {
		if len(sortKeys) == 0 {
			continue
		}
		slices.SortFunc(sortKeys, s.compare)
		if err := s.emit(into, sortKeys); err != nil {
			return err
		}
	}
	return nil
}

// emit takes sorted keys, and passes on only the last write to each key.
func (s *sorter) emit(into *pebble.Batch, sortKeys []sortKey) (err error) {
	for i, item := range sortKeys {
		switch w := &s.writes[item.write]; {
		case i+1 < len(sortKeys) && bytes.Equal(w.key, s.writes[sortKeys[i+1].write].key):
		case w.deletes:
			err = into.Delete(w.key, nil)
		default:
			err = into.Set(w.key, w.value, nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// collect lists the writes. They are not sortable if one deletes a range: its order among them matters.
func (s *sorter) collect(parts []*pebble.Batch) (sortable bool, err error) {
	for _, part := range parts {
		for writes := part.Reader(); len(writes) > 0; {
			kind, k, value, _, err := writes.Next()
			if err != nil || kind != pebble.InternalKeyKindSet && kind != pebble.InternalKeyKindDelete {
				return false, err
			}
			var start [16]byte
			copy(start[:], k[1:])
			sortKeys := &s.kinds[sortKind(k)]
			*sortKeys = append(*sortKeys, sortKey{binary.BigEndian.Uint64(start[:]), binary.BigEndian.Uint64(start[8:]), len(s.writes)})
			s.writes = append(s.writes, keyWrite{k, value, kind == pebble.InternalKeyKindDelete})
		}
	}
	return true, nil
}

// sortKind numbers the space of a key, or its part of spaceSupport. All are named by a letter.
func sortKind(k []byte) byte {
	if k[0] == spaceSupport {
		return 32 + k[1]%32
	}
	return k[0] % 32
}

// compare orders writes by key, and those of one key as they were made.
func (s *sorter) compare(a, b sortKey) int {
	switch {
	case a.high != b.high:
		return cmp.Compare(a.high, b.high)
	case a.low != b.low:
		return cmp.Compare(a.low, b.low)
	}
	return cmp.Or(bytes.Compare(s.writes[a.write].key, s.writes[b.write].key), a.write-b.write)
}

func (s *sorter) reset() {
	clear(s.writes)
	for kind := range s.kinds {
		s.kinds[kind] = s.kinds[kind][:0]
	}
	s.writes = s.writes[:0]
	if cap(s.writes) > maxKeptWrites {
		*s = sorter{}
	}
}
