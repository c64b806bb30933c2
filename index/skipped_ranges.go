package index

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/internal/cluster"
)

// keySkippedRanges has the skipped ranges of the log, each as its two indexes, the length of its cluster's id, and that id. They are no
// records, so they are outside the digest, and a restored cluster has the digest of its backup.
var keySkippedRanges = []byte{spaceMeta, 'G'}

const skippedHeadBytes = 8 + 8 + 2

// SkipTo moves the applied index on, and records the skipped range. It is for a restore or a recovery of the cluster with
// the given id, and never while a log is applied.
func (b *Batch) SkipTo(start uint64, clusterID string) error {
	if start <= b.head.applied.Index {
		return fmt.Errorf("the log cannot continue at index %d, since it has reached %d", start, b.head.applied.Index)
	}
	b.head.skipped = append(slices.Clip(b.head.skipped), cluster.SkippedRange{ClusterID: clusterID, Last: b.head.applied.Index, Start: start})
	b.head.applied.Index = start

	var value []byte
	for _, skipped := range b.head.skipped {
		value = binary.BigEndian.AppendUint64(value, skipped.Last)
		value = binary.BigEndian.AppendUint64(value, skipped.Start)
		value = binary.BigEndian.AppendUint16(value, uint16(len(skipped.ClusterID)))
		value = append(value, skipped.ClusterID...)
	}
	return b.writeOnly.Set(keySkippedRanges, value, nil)
}

// SkippedRanges are the log indexes that restores and recoveries have skipped. The caller must not change them.
func (v *View) SkippedRanges() cluster.SkippedRanges { return v.head.skipped }

func (d *DB) readSkippedRanges(r pebble.Reader) (skipped cluster.SkippedRanges, _ error) {
	raw, err := d.get(r, keySkippedRanges)
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return nil, err
	}

	for len(raw) > 0 {
		end := skippedHeadBytes
		if len(raw) >= end {
			end += int(binary.BigEndian.Uint16(raw[16:]))
		}
		if len(raw) < end {
			return nil, d.checkCorruption(fmt.Errorf("%w: a skipped range of the log has only %d bytes", ErrCorrupt, len(raw)))
		}

		skipped = append(skipped, cluster.SkippedRange{ClusterID: string(raw[skippedHeadBytes:end]), Last: binary.BigEndian.Uint64(raw), Start: binary.BigEndian.Uint64(raw[8:])})
		raw = raw[end:]
	}
	return skipped, nil
}
