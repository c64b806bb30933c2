package index

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// LiveBytes is the size of the tables that the index consists of. It includes deleted keys until they are compacted.
func LiveBytes(m *pebble.Metrics) uint64 { return m.Table.Local.LiveSize + m.BlobFiles.Local.LiveSize }

// CompactFrom drops what was deleted from about so many bytes of tables, beginning at a key. It returns the key
// at which to go on, or nil at the end. The first call takes nil. A compaction needs room for what it keeps until
// no checkpoint links the old tables any more, so a disk with little room is compacted in small parts.
func (d *DB) CompactFrom(ctx context.Context, from []byte, size uint64) (next []byte, err error) {
	shared, err := d.snapshots.acquire() // so that Close waits
	if err != nil {
		return nil, err
	}
	defer d.snapshots.release(shared)

	levels, err := d.db.SSTables()
	if err != nil {
		return nil, fmt.Errorf("list the tables of the index: %w", err)
	}
	end, more := endOfPart(slices.Concat(levels...), from, size)
	if end == nil {
		return nil, nil
	}

	if err := d.db.Compact(ctx, from, end, false); err != nil {
		return nil, fmt.Errorf("compact the index: %w", d.checkCorruption(err))
	}
	if !more {
		return nil, nil
	}
	return end, nil
}

// endOfPart returns the key after the first tables that reach a key and together have a size, or nil if no table
// reaches it. It also reports whether further tables follow.
func endOfPart(tables []pebble.SSTableInfo, from []byte, size uint64) (end []byte, more bool) {
	tables = slices.DeleteFunc(tables, func(t pebble.SSTableInfo) bool { return bytes.Compare(t.Largest.UserKey, from) < 0 })
	slices.SortFunc(tables, func(a, b pebble.SSTableInfo) int { return bytes.Compare(a.Largest.UserKey, b.Largest.UserKey) })

	var sum uint64
	for i, table := range tables {
		sum += table.Size
		more = i < len(tables)-1
		if sum >= size || !more {
			return append(slices.Clone(table.Largest.UserKey), 0), more
		}
	}
	return nil, false
}
