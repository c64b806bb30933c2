package index

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/claims/lthash"
	"github.com/stemedb/stemedb/internal/cluster"
)

// appliedBytes is the length of an encoded Applied.
const appliedBytes = 24

func encodeApplied(a cluster.Applied) []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, appliedBytes), a.Index)
	b = binary.BigEndian.AppendUint64(b, a.Term)
	return binary.BigEndian.AppendUint64(b, a.CommittedAt)
}

func decodeApplied(b []byte) (cluster.Applied, error) {
	if len(b) != appliedBytes {
		return cluster.Applied{}, fmt.Errorf("%w: the applied entry has %d bytes, not %d", ErrCorrupt, len(b), appliedBytes)
	}
	return cluster.Applied{
		Index: binary.BigEndian.Uint64(b), Term: binary.BigEndian.Uint64(b[8:]), CommittedAt: binary.BigEndian.Uint64(b[16:]),
	}, nil
}

// firstFormat is the cluster version of a cluster that never raised it.
const firstFormat = 1

// head is the summary record of the index: the last applied entry, the totals of the records, and the unfinished
// work. Every commit makes a new one.
type head struct {
	applied cluster.Applied
	cluster string
	skipped cluster.SkippedRanges
	format  uint16 // of commands, as the cluster writes them
	count   uint64
	pending uint64 // quarantined claims that nobody has reviewed
	leaves  uint64 // of the tree over the records
	digest  lthash.State
	keys    *assertion.KeyHistory
	work    pendingWork
	expiry  *expiry.State // nil until an administrator sets it; it is replaced, and never changed
	// unlisted recognises the erased claims that had expired before their erasure. It is nil if there can be none.
	unlisted *erasure.Unlisted
}

// write puts the head into a batch. The cluster's name and version
// are not in it: they hardly ever change.
func (h *head) write(b *pebble.Batch) error {
	return errors.Join(
		b.Set(keyApplied, encodeApplied(h.applied), nil),
		b.Set(keyCount, binary.BigEndian.AppendUint64(nil, h.count), nil),
		b.Set(keyPending, binary.BigEndian.AppendUint64(nil, h.pending), nil),
		b.Set(keyDigest, h.digest[:], nil),
	)
}

// readHead reads the head. Every batch writes applied entry, count and digest
// together, so an index has all of them or is new.
func (d *DB) readHead(r pebble.Reader) (*head, error) {
	h := new(head)
	cluster, err := d.get(r, keyClusterID)
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return nil, err
	}
	h.cluster = string(cluster)
	h.format = firstFormat
	raw, err := d.get(r, keyFormat)
	switch {
	case errors.Is(err, pebble.ErrNotFound):
	case err != nil:
		return nil, err
	case len(raw) != 2:
		return nil, d.checkCorruption(fmt.Errorf("%w: the command format has %d bytes, not 2", ErrCorrupt, len(raw)))
	default:
		h.format = binary.BigEndian.Uint16(raw)
	}
	if h.keepsTree() {
		if h.leaves, err = d.countLeaves(r); err != nil {
			return nil, err
		}
	}
	raw, err = d.get(r, keyApplied)
	if errors.Is(err, pebble.ErrNotFound) {
		return h, nil
	}
	if err != nil {
		return nil, err
	}
	if h.applied, err = decodeApplied(raw); err != nil {
		return nil, d.checkCorruption(err)
	}
	if h.count, err = d.readCount(r, keyCount); err != nil {
		return nil, err
	}
	if h.pending, err = d.readCount(r, keyPending); err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return nil, err // an index from before there was a quarantine has none
	}
	if raw, err = d.get(r, keyDigest); err == nil && len(raw) != lthash.Bytes {
		err = fmt.Errorf("%d bytes, not %d", len(raw), lthash.Bytes)
	}
	if err != nil {
		return nil, d.checkCorruption(fmt.Errorf("%w: the digest state: %w", ErrCorrupt, err))
	}
	h.digest = lthash.State(raw)
	if h.work, err = d.readWork(r); err != nil {
		return nil, err
	}
	if h.expiry, err = d.readExpiry(r); err != nil {
		return nil, err
	}
	if h.unlisted, err = d.readUnlisted(r); err != nil {
		return nil, err
	}
	if h.skipped, err = d.readSkippedRanges(r); err != nil {
		return nil, err
	}
	h.keys, err = d.readKeys(r)
	return h, err
}

// readCount reads a counter of the head. The error of one that is missing wraps
// pebble.ErrNotFound.
func (d *DB) readCount(r pebble.Reader, k []byte) (uint64, error) {
	raw, err := d.get(r, k)
	if err == nil && len(raw) != 8 {
		err = fmt.Errorf("%d bytes, not 8", len(raw))
	}
	if err != nil {
		return 0, d.checkCorruption(fmt.Errorf("%w: the counter %q: %w", ErrCorrupt, k, err))
	}
	return binary.BigEndian.Uint64(raw), nil
}
