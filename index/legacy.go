package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// Version 0.1 keeps its sums in legacySpaces, and 0.2 and 0.3 keep those current for it until the
// cluster version is raised to supportFormat. This version removes them. Versions 0.2 and 0.3 read no
// answer from them, so a node can still go back to these, while 0.1 refuses the layout of the index.

// supportFormat is the first cluster version that version 0.1 cannot apply.
const supportFormat = 3

// adoptLegacy brings an index up to date that version 0.1 may have written to.
func (d *DB) adoptLegacy() error {
	if d.writer.head.format >= supportFormat {
		return nil
	}
	for _, space := range []byte(legacySpaces) {
		found, err := d.hasPrefix(d.db, []byte{space})
		if found {
			err = d.checkCorruption(d.db.DeleteRange([]byte{space}, []byte{space + 1}, pebble.NoSync))
		}
		if err != nil {
			return err
		}
	}
	return d.recount()
}

// noteSupport records that the sums are complete, so that the next version which opens the index need not count
// all claims again.
func (b *Batch) noteSupport() error {
	if b.head.format >= supportFormat || !b.db.writer.supportComplete {
		return nil
	}
	return b.writeOnly.Set(keySupport, b.head.supportNote(), nil)
}

// recountBatch is how many claims are counted in one batch.
const recountBatch = 1000

// supportNote is what keySupport has while the support of values (support.go) is that
// of all claims: the entry that was applied last. A version that does not keep it
// leaves another one behind. From supportFormat on there is no such version.
func (h *head) supportNote() []byte { return binary.BigEndian.AppendUint64(nil, h.applied.Index) }

// recount counts every claim anew if a version that keeps no support has written to the
// index.
func (d *DB) recount() error {
	noted, err := d.get(d.db, keySupport)
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return err
	}
	h := d.writer.head
	if bytes.Equal(noted, h.supportNote()) || h.applied.Index == 0 {
		d.writer.supportComplete = true
		return nil
	}
	began := time.Now()
	d.writer.hasPendingCopies = true
	d.options.Logger.Info("an earlier version wrote to the index: what stands behind the values is counted anew, once", "claims", h.count)
	if err := d.db.DeleteRange([]byte{spaceSupport}, []byte{spaceSupport + 1}, pebble.NoSync); err != nil {
		return d.checkCorruption(err)
	}
	it, err := d.db.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceClaim}, UpperBound: []byte{spaceClaim + 1}})
	if err != nil {
		return d.checkCorruption(err)
	}
	for more := it.First(); more && err == nil; {
		more, err = d.recountSome(it)
	}
	if err := d.checkCorruption(errors.Join(err, it.Error(), it.Close())); err != nil {
		return fmt.Errorf("count the claims anew: %w", err)
	}
	d.writer.supportComplete = true
	d.options.Logger.Info("every claim is counted", "took", time.Since(began).Round(time.Millisecond))
	return d.checkCorruption(d.db.Set(keySupport, d.writer.head.supportNote(), pebble.NoSync))
}

// recountSome counts the next claims of an iterator, and reports whether there are more.
func (d *DB) recountSome(it *pebble.Iterator) (more bool, err error) {
	b, err := d.NewBatch()
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, b.Close()) }()
	more = true
	for n := 0; more && n < recountBatch; n++ {
		s, err := decodeStored(seq(it.Key()[1:]), it.Value())
		if err == nil {
			err = b.noteDerived(s)
		}
		if err == nil && s.claim.Visible() {
			err = b.show(s)
		}
		if err != nil {
			return false, err
		}
		more = it.Next()
	}
	return more, b.Commit()
}
