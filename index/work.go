package index

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// A record that affects any number of stored ones does not rewrite them in its own log entry. It
// leaves a background job, which has nothing to do with the import jobs that users write. Further log
// entries, called slices, each do a bounded part of the oldest job. The size of a slice is given in
// steps, which are units of cost and not the signed steps of an import.
// The jobs and their cursors are part of the state, so every node does the same work at the same
// log index, and any leader can propose the next slice.

const (
	// SliceFormat is the first cluster version with jobs and slices.
	SliceFormat uint16 = 6
	// SliceSteps is the usual size of a slice. It takes about as long as the largest command of writes.
	SliceSteps = 8192
)

// What an operation takes from the budget of a slice. A cost must depend on the log alone, and
// never on a cache or on where batches ended.
const (
	costPerKey     = 1
	costPerRead    = 3
	costPerRewrite = 12
)

// pendingWork is what the head knows of the unfinished jobs.
type pendingWork struct {
	cluster.Work
	// uncounted is how many of the newest successions and revocations have a job among them.
	uncounted uint64
	// hiddenFrom is the first slice of the publication that is under way, or 0.
	hiddenFrom uint64
}

func (w pendingWork) encode() (b []byte) {
	for _, n := range []uint64{w.Jobs, w.Claims, w.uncounted, w.Stages, w.hiddenFrom} {
		b = binary.AppendUvarint(b, n)
	}
	return b
}

func (d *DB) readWork(r pebble.Reader) (w pendingWork, err error) {
	raw, err := d.get(r, keyWork)
	if errors.Is(err, pebble.ErrNotFound) {
		return w, nil
	}
	if err != nil {
		return w, err
	}
	n := numberReader{b: raw}
	w.Jobs, w.Claims, w.uncounted, w.Stages, w.hiddenFrom = n.uvarint(), n.uvarint(), n.uvarint(), n.uvarint(), n.uvarint()
	return w, d.checkCorruption(n.err)
}

// Work says what the slices have yet to finish.
func (v *View) Work() cluster.Work { return v.head.work.Work }

// Work says what the slices have yet to finish after this batch.
func (b *Batch) Work() cluster.Work { return b.head.work.Work }

// LeavesJob reports whether storing an entry may leave a job.
func LeavesJob(e assertion.Entry) bool {
	switch e := e.(type) {
	case *assertion.Admitted:
		return LeavesJob(e.Entry)
	case *assertion.Succession, *assertion.Revocation:
		return true
	case *assertion.Publication:
		return e.Action != assertion.NoteBases
	}
	return false
}

// beginJob leaves the rest of what the record at a position requires to the slices.
func (b *Batch) beginJob(at seq, stage ...byte) error {
	b.head.work.Jobs++
	return errors.Join(b.readable.Set(lookup(aboutJob, at[:], stage), nil, nil), b.writeOnly.Set(keyWork, b.head.work.encode(), nil))
}

// Slice does up to a number of steps of the oldest unfinished job, if there is one. It must be the
// first thing in its batch, because it reads keys that a batch does not show before its commit.
// SetApplied must have named its entry of the log.
func (b *Batch) Slice(steps int) error {
	if !b.writeOnly.Empty() || !b.readable.Empty() {
		return errors.New("a slice must begin its batch")
	}
	if b.head.work.Jobs == 0 {
		return nil
	}
	at, cursor, err := b.firstWithPrefix(lookup(aboutJob))
	if err != nil {
		return err
	}
	done := false
	switch len(at) {
	case seqLen:
		cursor, err = b.continueRecount(cursor, steps)
		done = cursor == nil
	case seqLen + len(assertion.Hash{}):
		done, err = b.continueStage(assertion.Hash(at[seqLen:]), steps)
	default:
		err = b.db.checkCorruption(fmt.Errorf("%w: the oldest of %d jobs has the key %x", ErrCorrupt, b.head.work.Jobs, at))
	}
	if err != nil {
		return err
	}
	if !done {
		err = b.readable.Set(lookup(aboutJob, at), cursor, nil)
	} else {
		err = b.readable.Delete(lookup(aboutJob, at), nil)
		b.head.work.Jobs--
		if b.head.work.Jobs == 0 {
			b.head.work = pendingWork{}
		}
	}
	return errors.Join(err, b.writeOnly.Set(keyWork, b.head.work.encode(), nil))
}
