package search

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/stemedb/stemedb/index"
)

// Segments keep the terms of deleted documents, and an erasure does not say which questions
// it touched. So the index is rebuilt after each one, and cannot be searched until then:
// even its totals would tell of what was erased.

var errErased = errors.New("the search index holds erased content")

// donorSuffix names the folder of the old index while the new one takes over its embeddings.
const donorSuffix = ".old"

// Remove deletes all files of an index that is not running.
func Remove(dir string) error { return errors.Join(os.RemoveAll(dir), os.RemoveAll(dir+donorSuffix)) }

// AwaitPurged waits until the files of the index hold nothing that the store has erased.
func (x *Index) AwaitPurged(ctx context.Context) error {
	snapshot, err := x.Await(ctx, 0)
	if err != nil {
		return err
	}
	return snapshot.Close()
}

// purgeIndex is the log index that an engine must have reached to be searched.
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

// retire makes way for a rebuild. Embeddings are slow and may cost money, so an index that
// has some stays as the donor, unless an interrupted rebuild has left a more complete one.
func (x *Index) retire() error {
	if x.Embeds() && os.Rename(x.config.Dir, x.config.Dir+donorSuffix) == nil {
		return nil
	}
	return os.RemoveAll(x.config.Dir)
}

// buildFromDonor is build with the embeddings of a retired index, which it then deletes.
func (f *follower) buildFromDonor(ctx context.Context) error {
	dir := f.config.Dir + donorSuffix
	closeDonor := f.openDonor(ctx, dir)
	err := f.build(ctx)
	if closeDonor(); err != nil {
		return err
	}
	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("remove the search index from before an erasure: %w", err)
	}
	return nil
}

// openDonor sets f.donor if there is a usable one. Without it, embeddings are fetched again.
func (f *follower) openDonor(ctx context.Context, dir string) (closeDonor func()) {
	if _, err := os.Stat(dir); err != nil || removeBrokenSegments(ctx, dir) != nil {
		return func() {}
	}
	e, err := openEngine(dir)
	if err != nil {
		return func() {}
	}
	s, err := e.snapshot()
	if err != nil {
		return func() { _ = e.close() }
	}
	if at, err := decodeCheckpoint(s.reader.Internal()[checkpointKey]); err == nil && at.Model == f.at.Model && at.Format == f.at.Format {
		if f.at.Fingerprint == nil {
			f.at.Fingerprint = at.Fingerprint
		}
		if f.at.Fingerprint.Matches(at.Fingerprint) {
			f.donor = s
		}
	}
	return func() {
		f.donor = nil
		_ = errors.Join(s.Close(), e.close()) // it was only read
	}
}

// inherit gives a document the donor's embedding if that was made from the very same text.
func (d *document) inherit(donor *Snapshot, text uint64) {
	_ = donor.read(func() error { // damage only costs the embedding
		if old := donor.find(d.id); old.Embedded == text {
			d.Embedded, d.Embedding = text, old.Embedding
		}
		return nil
	})
}
