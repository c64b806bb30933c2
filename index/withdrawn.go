package index

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// The claims of an edition lie side by side in the log, and also in the lists of their source, signer and predicate.
// A bitmap by position marks those that imports have withdrawn, so that a scan of any list can leap over a run of them
// (scan_skip.go). Taking them off the lists would not do, since an iterator also steps over deleted keys.
//
// A claim without a mark may be withdrawn too, by hand or before withdrawnFormat.

// withdrawnFormat is the first cluster version whose nodes all keep these marks, and hiddenRange. Both only save work.
// They are not in the digest or the tree, and cost a slice nothing of its budget.
const withdrawnFormat = 10

// blockID names 256 positions in the log. It is their sequence without its last byte.
type blockID [seqLen - 1]byte

func blockOf(s seq) blockID { return blockID(s[:]) }

// withdrawnBlock has the marks of the positions in one block.
type withdrawnBlock struct {
	// lastStep is the log index of the latest step that has set a mark.
	lastStep uint64
	marks    [256 / 8]byte
}

func (w *withdrawnBlock) has(position byte) bool { return w.marks[position/8]&(1<<(position%8)) != 0 }
func (w *withdrawnBlock) set(position byte)      { w.marks[position/8] |= 1 << (position % 8) }
func (w *withdrawnBlock) unset(position byte)    { w.marks[position/8] &^= 1 << (position % 8) }

// readWithdrawn returns a block, which is empty if none is stored.
func (d *DB) readWithdrawn(r pebble.Reader, id blockID) (w withdrawnBlock, _ error) {
	raw, err := d.get(r, lookup(aboutWithdrawn, id[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return w, nil
	}
	if err != nil {
		return w, err
	}
	if len(raw) != 8+len(w.marks) {
		return w, d.checkCorruption(fmt.Errorf("%w: the marks of the withdrawn claims at %x have %d bytes", ErrCorrupt, id, len(raw)))
	}

	w.lastStep = binary.BigEndian.Uint64(raw)
	copy(w.marks[:], raw[8:])
	return w, nil
}

// withdrawnAround returns the block of a claim, as the batch leaves it.
func (b *Batch) withdrawnAround(claim seq) (*withdrawnBlock, error) {
	id := blockOf(claim)
	if w := b.withdrawn[id]; w != nil {
		return w, nil
	}

	w, err := b.db.readWithdrawn(b.readable, id)
	if err != nil {
		return nil, err
	}
	if b.withdrawn == nil {
		b.withdrawn = map[blockID]*withdrawnBlock{}
	}
	b.withdrawn[id] = &w
	return &w, nil
}

// markWithdrawn marks a claim that the step at a log index has withdrawn.
func (b *Batch) markWithdrawn(claim seq, step uint64) error {
	if b.head.format < withdrawnFormat {
		return nil
	}

	w, err := b.withdrawnAround(claim)
	if err != nil {
		return err
	}
	w.set(claim[seqLen-1])
	w.lastStep = max(w.lastStep, step)
	return nil
}

// unmarkWithdrawn is for every claim that is erased or no longer superseded, whether it has a mark or not.
func (b *Batch) unmarkWithdrawn(claim seq) error {
	if b.head.format < withdrawnFormat {
		return nil
	}

	w, err := b.withdrawnAround(claim)
	if err != nil {
		return err
	}
	w.unset(claim[seqLen-1])
	return nil
}

// writeWithdrawn stores the blocks that the batch has touched, unless they have never had a mark.
func (b *Batch) writeWithdrawn() error {
	for id, w := range b.withdrawn {
		if w.lastStep == 0 {
			continue
		}

		value := append(binary.BigEndian.AppendUint64(nil, w.lastStep), w.marks[:]...)
		if err := b.writeOnly.Set(lookup(aboutWithdrawn, id[:]), value, nil); err != nil {
			return err
		}
	}
	return nil
}

// runFrom returns the earliest of the marked positions that directly precede a claim, or the claim itself. It reports
// false if the claim has no mark, or if a view whose first unknown log index is given may not know of the marks.
func (w *withdrawnBlock) runFrom(claim seq, unknown uint64) (earliest seq, marked bool) {
	position := claim[seqLen-1]
	if !w.has(position) || w.lastStep >= unknown {
		return claim, false
	}

	for position > 0 && w.has(position-1) {
		position--
	}
	claim[seqLen-1] = position
	return claim, true
}
