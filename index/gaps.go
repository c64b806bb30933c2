package index

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/internal/cluster"
)

// keyGaps has the gaps of the log, each as its two indexes, the length of its cluster's id, and that id. They are no
// records, so they are outside the digest, and a restored cluster has the digest of its backup.
var keyGaps = []byte{spaceMeta, 'G'}

const gapHeadBytes = 8 + 8 + 2

// SkipTo moves the applied index on, and records the gap. It is for a restore or a recovery of the cluster with
// the given id, and never while a log is applied.
func (b *Batch) SkipTo(start uint64, clusterID string) error {
	if start <= b.head.applied.Index {
		return fmt.Errorf("the log cannot continue at index %d, since it has reached %d", start, b.head.applied.Index)
	}
	b.head.gaps = append(slices.Clip(b.head.gaps), cluster.Gap{ClusterID: clusterID, Last: b.head.applied.Index, Start: start})
	b.head.applied.Index = start

	var value []byte
	for _, gap := range b.head.gaps {
		value = binary.BigEndian.AppendUint64(value, gap.Last)
		value = binary.BigEndian.AppendUint64(value, gap.Start)
		value = binary.BigEndian.AppendUint16(value, uint16(len(gap.ClusterID)))
		value = append(value, gap.ClusterID...)
	}
	return b.writeOnly.Set(keyGaps, value, nil)
}

// Gaps are the log indexes that restores and recoveries have skipped. The caller must not change them.
func (v *View) Gaps() cluster.Gaps { return v.head.gaps }

func (d *DB) readGaps(r pebble.Reader) (gaps cluster.Gaps, _ error) {
	raw, err := d.get(r, keyGaps)
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return nil, err
	}

	for len(raw) > 0 {
		end := gapHeadBytes
		if len(raw) >= end {
			end += int(binary.BigEndian.Uint16(raw[16:]))
		}
		if len(raw) < end {
			return nil, d.checkCorruption(fmt.Errorf("%w: a gap of the log has only %d bytes", ErrCorrupt, len(raw)))
		}

		gaps = append(gaps, cluster.Gap{ClusterID: string(raw[gapHeadBytes:end]), Last: binary.BigEndian.Uint64(raw), Start: binary.BigEndian.Uint64(raw[8:])})
		raw = raw[end:]
	}
	return gaps, nil
}
