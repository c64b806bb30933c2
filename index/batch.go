package index

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Batch collects the effect of some log entries and commits it at once. Later
// claims of a batch see earlier ones.
type Batch struct {
	db *DB
	// readable holds the writes that later claims of the batch may look up, so Pebble indexes it. writeOnly holds
	// those that nothing reads before the commit, which saves indexing them.
	readable, writeOnly *pebble.Batch
	// readableIter is an iterator of the readable batch, opened for the first key that seek wants.
	readableIter *pebble.Iterator
	// observed is how many bytes of the readable batch the filters and the cache have seen.
	observed int
	// sources are those of the batch's new claims, whose keys are in the write-only batch.
	sources          map[assertion.Hash]struct{}
	sums             map[sumsName]*valueSums     // touched values; written at Commit
	questionStates   map[string]*questionState   // touched questions by name; written at Commit
	agents           map[string]*agentRecord     // agents on questions by key; written at Commit
	awaitingOriginal map[assertion.Hash][]seq    // new claims that are derived from ones that are not there
	erasedFrom       map[string]*questionState   // questions that lost claims to an erasure
	withdrawn        map[blockID]*withdrawnBlock // touched marks of withdrawn claims; written at Commit
	termChanges      []termChange                // changes of the term
	head             *head                       // as if the batch were committed now; the views' from then on
	closed           bool
	// invalidatesCaches says that the batch has an entry which may change how any number of claims are read, such
	// as an undo. Whatever was cached about claims must then be read again.
	invalidatesCaches bool
	// changesAPIKeys says that the batch stores or deletes a state of an API key.
	changesAPIKeys bool
	// copiesUpdated is how many derived claims the batch has updated (support_derived.go).
	copiesUpdated int
	// run is that of the last record that came for an import (stage.go).
	run *importRun
	// recentSets is nil until a first value needs it (first_values.go).
	recentSets *recentSets
}

// writerState is the state of the index's only writer. It lasts from one batch to the next.
type writerState struct {
	busy         atomic.Bool     // a batch is open
	head         *head           // as committed
	claimDigests *digestExpander // of claims
	entryDigests *digestExpander // of the rest
	// supportComplete says that spaceSupport counts every claim. Only noteSupport needs to know.
	supportComplete bool
	// listsTexts says that keyTextsListed is kept, which an index without texts is spared.
	listsTexts bool
	// hasPendingCopies says that some derived claims may still have to be updated after a change of their
	// original.
	hasPendingCopies bool
	// support holds what recent batches wrote, and what the open one wrote to the readable batch.
	support *supportCache
	// scratch is where large values are encoded, before a Pebble batch copies them.
	scratch []byte
	// pendingLeaves holds the leaves of the open batch that it has yet to write.
	pendingLeaves []byte
	sorter        sorter
	// changed are the claims that the open batch has written.
	changed []claimChange
	// questions is how many the last batch touched: the next one makes room for as many.
	questions int
	recounts  recountCache
}

// NewBatch begins a batch. Only one may be open at a time, and it must be closed
// before the index is.
func (d *DB) NewBatch() (*Batch, error) {
	if !d.writer.busy.CompareAndSwap(false, true) {
		return nil, errors.New("begin a batch: another one is open, and the index has one writer")
	}
	next, questions := *d.writer.head, d.writer.questions
	b := &Batch{
		db: d, readable: d.db.NewIndexedBatch(), writeOnly: d.db.NewBatch(),
		sources: map[assertion.Hash]struct{}{},
		sums:    map[sumsName]*valueSums{}, questionStates: make(map[string]*questionState, questions), agents: map[string]*agentRecord{},
		awaitingOriginal: map[assertion.Hash][]seq{}, head: &next,
	}
	d.writer.pendingLeaves, d.writer.changed = d.writer.pendingLeaves[:0], d.writer.changed[:0]
	return b, nil
}

// Close releases a batch, committed or not. Closing it again does nothing.
func (b *Batch) Close() error {
	if b.closed {
		return nil
	}
	b.closed = true
	if w := &b.db.writer; w.head != b.head { // not committed, but the cache may have seen its writes
		w.support.discard(w.head.applied.Index)
		w.recounts = recountCache{}
	}
	var err error
	if b.readableIter != nil {
		err = b.db.checkCorruption(b.readableIter.Close())
	}
	err = errors.Join(err, b.readable.Close(), b.writeOnly.Close())
	b.db.writer.busy.Store(false)
	return err
}

// SetClusterID names the cluster. Only the first name counts. Every node ignores a later one, so they stay in
// agreement.
func (b *Batch) SetClusterID(id string) error {
	if b.head.cluster != "" {
		return nil
	}
	b.head.cluster = id
	return b.writeOnly.Set(keyClusterID, []byte(id), nil)
}

// RaiseFormat sets the cluster version; it never falls.
func (b *Batch) RaiseFormat(format uint16) error {
	if format <= b.head.format {
		return nil
	}
	if format >= inlineFormat {
		layout := byte(inlineLayout)
		if format >= SliceFormat {
			layout = layoutVersion
		}
		if err := b.writeOnly.Set(keyLayout, []byte{layout}, nil); err != nil {
			return err
		}
	}
	kept := b.head.keepsTree()
	b.head.format = format
	if b.head.keepsTree() && !kept {
		if err := b.startTree(); err != nil {
			return err
		}
	}
	return b.writeOnly.Set(keyFormat, binary.BigEndian.AppendUint16(nil, format), nil)
}

// Format is the cluster version after this batch.
func (b *Batch) Format() uint16 { return b.head.format }

// RenameCluster gives the cluster another name, for a recovery that makes a new
// cluster of one node's data; never while a log is applied.
//
// It pauses expiry. The state may have been restored for the sake of its history, or may lack a later end of expiry.
func (b *Batch) RenameCluster(id string) error {
	b.head.cluster = id
	return errors.Join(b.writeOnly.Set(keyClusterID, []byte(id), nil), b.pauseExpiry())
}

// Applied returns the last entry that SetApplied has set.
func (b *Batch) Applied() cluster.Applied { return b.head.applied }

// Digest is the digest of the records as if the batch were committed now.
func (b *Batch) Digest() assertion.Hash { return b.head.digest.Sum() }

// Count is the number of claims as if the batch were committed now.
func (b *Batch) Count() uint64 { return b.head.count }

// Commit makes the batch visible at once. It does not wait for the disk. The
// batch then only remains to be closed.
func (b *Batch) Commit() error {
	if err := errors.Join(b.endRun(), b.updatePendingCopies()); err != nil {
		return err
	}
	if err := errors.Join(b.noteSupport(), b.noteTexts(), b.writeSupport(), b.writeAgents(), b.dropEmptyQuestions()); err != nil {
		return err
	}
	if err := errors.Join(b.writeWithdrawn(), b.writeTermChanges(), b.writeRun(b.writeOnly)); err != nil {
		return err
	}
	if err := b.head.write(b.writeOnly); err != nil {
		return err
	}
	return b.commitToPebble()
}

// commitToPebble hands the writes to Pebble, and the new state to the views.
func (b *Batch) commitToPebble() error {
	all := b.db.db.NewBatch()
	defer all.Close()
	// The cache sees the readable batch by itself first: merging keeps only the last write to a key, and the
	// cache must know of a source that was deleted and written again.
	if err := errors.Join(b.db.writer.sorter.merge(all, b.writeOnly, b.readable), b.observeReadable(), b.db.observe(all.Reader())); err != nil {
		return fmt.Errorf("commit to the index: %w", err)
	}
	before, size := b.db.writer.head, all.Len()
	b.db.journal.Load().record(all)
	b.db.changes.record(b.db.writer.changed, before.applied.Index, b.head.applied.Index, b.invalidatesCaches)
	b.outdateAPIKeys()
	writes := all.Reader() // a large batch gives its bytes away when it is committed
	if err := all.Commit(pebble.NoSync); err != nil {
		return fmt.Errorf("commit to the index: %w", b.db.checkCorruption(err))
	}
	b.db.writer.head, b.db.writer.questions = b.head, len(b.questionStates)
	commit := b.db.commits.Load() + 1
	if err := b.db.claims.observe(writes, commit, before.applied.Index); err != nil {
		return fmt.Errorf("commit to the index: %w", err)
	}
	err := b.db.snapshots.publish(b.db.db, b.head, commit)
	b.db.commits.Store(commit)
	if err != nil {
		return fmt.Errorf("commit to the index: %w", b.db.checkCorruption(err))
	}
	b.db.writer.support.trim(b.head.applied.Index)
	b.db.hashes.restartIfHalfDead(b.head.count)
	for _, filter := range [...]*keyFilter{b.db.hashes, b.db.questions} {
		if err := filter.load(b.db.db, before.countWithExpired(), b.head.countWithExpired()); err != nil {
			return fmt.Errorf("read the keys of the index: %w", b.db.checkCorruption(err))
		}
	}
	return b.db.flushFirst(size)
}

// flushFirst begins the flush of FirstFlushBytes.
func (d *DB) flushFirst(written int) error {
	after := d.written.Add(uint64(written))
	if before := after - uint64(written); before >= d.options.FirstFlushBytes || after < d.options.FirstFlushBytes {
		return nil
	}
	if _, err := d.db.AsyncFlush(); err != nil {
		return fmt.Errorf("flush the index: %w", d.checkCorruption(err))
	}
	return nil
}
