package search

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/index/search/segments"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

// Segments keep the terms of deleted documents, and an erasure does not say which questions
// it touched. So the index is rebuilt after the last part of each one. Meanwhile the old index
// stands in for the new one and keeps following the store. Its snapshots are Outdated.

var errErased = errors.New("the search index holds erased content")

// retiredSuffix names the folder of the old index while the new one is built.
const retiredSuffix = ".old"

// Remove deletes all files of an index that is not running.
func Remove(dir string) error { return errors.Join(discard(dir), discard(dir+retiredSuffix)) }

func discard(dir string) error { return ownfiles.RemoveAll(ownfiles.Disk{}, dir) }

// AwaitPurged waits until the files of the index hold nothing that the store has erased.
func (x *Index) AwaitPurged(ctx context.Context) error {
	if purged, err := x.purgeDormant(ctx); purged {
		return err
	}
	for ctx.Err() == nil {
		if erased := x.purgeIndex(); x.await(ctx, erased, true) && erased == x.purgeIndex() {
			return nil
		}
	}
	return fmt.Errorf("%w: it is being rebuilt", ErrUnavailable)
}

// purgeIndex is the log index that an engine must have reached to be free of erased content.
func (x *Index) purgeIndex() uint64 {
	if x.config.PurgeIndex == nil {
		return 0
	}
	return x.config.PurgeIndex()
}

// observeErasures fails with errErased if something was erased since documents were first read.
func (c *checkpoint) observeErasures(view *index.View) error {
	at, err := view.PurgeIndex()
	if err == nil && c.Seen.Index != 0 && at > c.Seen.Index {
		return errErased
	}
	return err
}

// retire makes way for a rebuild. The index becomes the previous index, unless an interrupted rebuild
// has left one, which is more complete.
func (x *Index) retire() error {
	retired := x.config.Dir + retiredSuffix
	if there, _ := ownfiles.Exists(retired); !there && ownfiles.Move(ownfiles.Disk{}, x.config.Dir, retired) == nil {
		return nil
	}
	return discard(x.config.Dir)
}

// previousIndex is the index from before an erasure. It answers searches until the new index has
// caught up, and hands over its embeddings, which are slow to make and may cost money.
type previousIndex struct {
	*follower
	fingerprint embedding.Fingerprint
	// stop returns once it no longer follows the store.
	stop func()
}

// openPrevious sets x.previous if there is a retired index that can be used, and removes one that
// cannot. The files of one that was open a moment ago need no check.
func (x *Index) openPrevious(ctx context.Context, wasOpen bool) error {
	dir := x.config.Dir + retiredSuffix
	if there, _ := ownfiles.Exists(dir); !there || x.previous != nil {
		return nil
	}
	f := &follower{Index: x, retired: true}
	var err error
	if f.open, err = x.openEngine(dir); err == nil {
		if !wasOpen {
			err = f.open.scrub(ctx)
		}
		err = errors.Join(err, f.open.inspect(f.readCheckpoint))
		if err != nil {
			err = errors.Join(err, f.open.Close())
		}
	}
	if segments.Exhausted(err) {
		return err
	}
	if err != nil && ctx.Err() == nil {
		x.config.Logger.Warn("the search index from before an erasure cannot be used, so searches must wait for the new one", "error", err.Error())
		return discard(dir)
	}
	if err == nil {
		x.previous = f.serveRetired(ctx)
	}
	return ctx.Err()
}

// serveRetired has a retired index follow the store.
func (f *follower) serveRetired(ctx context.Context) *previousIndex {
	ctx, cancel := context.WithCancel(ctx)
	var workers sync.WaitGroup
	s := &previousIndex{follower: f, fingerprint: f.at.Fingerprint, stop: func() { cancel(); workers.Wait() }}
	if !f.at.Built {
		return s
	}
	if f.embedder != nil {
		f.model.Store(&s.fingerprint)
	}
	workers.Go(func() {
		err := f.keepUp(ctx)
		if ctx.Err() == nil {
			f.withdraw(f.open)
			f.config.Logger.Warn("the search index from before an erasure failed, so searches must wait for the new one", "error", err.Error())
		}
	})
	return s
}

// closePrevious closes the previous index, if there is one, and leaves its files.
func (x *Index) closePrevious() {
	if s := x.previous; s != nil {
		s.stop()
		x.withdraw(s.open)
		_ = s.open.Close() // nothing that it failed to save is needed
		x.previous = nil
	}
}

// takeOver builds the index if that is necessary, and then replaces and deletes the previous index.
func (f *follower) takeOver(ctx context.Context) error {
	old := f.previous
	if err := f.buildWith(ctx, old); err != nil || old == nil {
		return err
	}
	var reached uint64
	for goal := f.storeIndex(ctx); reached == 0 || reached < goal; {
		c, err := f.advance(ctx)
		if err != nil {
			return err
		}
		reached = c.reached
	}
	old.stop()
	f.publish(f.open, reached, true)
	f.closePrevious()
	if err := discard(f.config.Dir + retiredSuffix); err != nil {
		return fmt.Errorf("remove the search index from before an erasure: %w", err)
	}
	return nil
}

// buildWith is build with the embeddings of a previous index. Those that it lacks are fetched again.
func (f *follower) buildWith(ctx context.Context, old *previousIndex) error {
	if old == nil {
		return f.build(ctx)
	}
	if f.at.Fingerprint == nil {
		f.at.Fingerprint = old.fingerprint
	}
	if f.at.Fingerprint.Matches(old.fingerprint) {
		f.donor = old.open.snapshot()
		defer f.donor.Close()
		defer func() { f.donor = nil }()
	}
	return f.build(ctx)
}

// inherit gives a document the donor's embedding if that was made from the very same text.
func (d *document) inherit(donor *Snapshot, id string, text uint64) {
	_ = donor.read(func() error { // damage only costs the embedding
		if old := donor.find(id); old.Embedded == text {
			d.Embedded, d.Embedding = text, old.Embedding
		}
		return nil
	})
}
