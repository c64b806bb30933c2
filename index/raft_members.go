package index

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// Members are those of the cluster as of a log index. What they consist of is for the
// log to know.
type Members struct {
	Index   uint64
	Encoded []byte
}

// SetMembers records who the members are. If the disk damages the snapshots, or the log entries that name the
// members, the log can then begin anew from the index.
func (b *Batch) SetMembers(m Members) error {
	return b.writeOnly.Set(keyMembers, append(binary.BigEndian.AppendUint64(nil, m.Index), m.Encoded...), nil)
}

// Members are the newest ones; of index 0 if the index was written by a version that
// did not record them.
func (v *View) Members() (Members, error) {
	raw, err := v.db.get(v.snapshot, keyMembers)
	switch {
	case errors.Is(err, pebble.ErrNotFound):
		return Members{}, nil
	case err != nil:
		return Members{}, err
	case len(raw) < 8:
		return Members{}, v.db.checkCorruption(fmt.Errorf("%w: the members have %d bytes", ErrCorrupt, len(raw)))
	}
	return Members{binary.BigEndian.Uint64(raw), raw[8:]}, nil
}
