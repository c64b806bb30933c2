package index

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/internal/files/flushretry"
)

// keyPurged holds the PurgeIndex as of the last rewrite. It describes the files, not the
// replicated state, and travels with them in snapshots and backups.
var keyPurged = []byte{spaceMeta, 'P'}

const (
	rewrittenTableBytes = 16 << 20
	// rewriteSlice is how long a rewrite works before it rests for as long.
	rewriteSlice = 5 * time.Millisecond
)

// PurgedIndex is the log index up to which erased content is gone from the files of the
// index. It trails PurgeIndex until the index has been rewritten.
func (v *View) PurgedIndex() (uint64, error) {
	raw, err := v.db.get(v.snapshot, keyPurged)
	if errors.Is(err, pebble.ErrNotFound) {
		return 0, nil
	}
	at, _ := binary.Uvarint(raw)
	return at, err
}

// Rewrite copies the live keys of an index into a new one while the old one stays in use.
// A compaction would not do: deleted keys survive it in tombstones, in tables that are only
// moved, and in the bounds that the manifest records.
type Rewrite struct {
	source  *DB
	view    *View
	journal *journal
	scratch string
	target  *pebble.DB
}

// BeginRewrite starts a rewrite, with its temporary files in an existing folder. No batch
// may be committed during the call. Call Copy, then Finish, and Close in any case.
func (d *DB) BeginRewrite(scratch string) (*Rewrite, error) {
	view, err := d.View()
	if err != nil {
		return nil, err
	}
	file, err := d.options.FS.Create(d.options.FS.PathJoin(scratch, "journal"), vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, errors.Join(err, view.Close())
	}
	r := &Rewrite{source: d, view: view, journal: &journal{file: file}, scratch: scratch}
	d.journal.Store(r.journal)
	return r, nil
}

// Copy builds the new index in dir, and brings it close to the old one.
func (r *Rewrite) Copy(ctx context.Context, dir string) error {
	options := r.source.pebbleOptions()
	options.EventListener = nil      // trouble with the copy is no damage of the index
	options.FS = r.source.options.FS // nor is its work paced with that of the index
	flushretry.Install(options)
	tables, err := r.writeTables(ctx, options.MakeWriterOptions(len(options.Levels)-1, options.FormatMajorVersion.MaxTableFormat()))
	if err != nil {
		return err
	}
	purged, err := r.view.PurgeIndex()
	if err != nil {
		return err
	}
	if r.target, err = pebble.Open(dir, options); err != nil {
		return err
	}
	if err := r.target.Ingest(ctx, tables); err != nil {
		return err
	}
	if err := r.target.Set(keyPurged, binary.AppendUvarint(nil, purged), pebble.NoSync); err != nil {
		return err
	}
	// Replaying a batch is cheaper than making it, so each round is shorter than the last.
	for range 8 {
		if err := r.catchUp(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (r *Rewrite) writeTables(ctx context.Context, options sstable.WriterOptions) (paths []string, err error) {
	it, err := r.view.snapshot.NewIter(nil)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.source.checkCorruption(it.Close())) }()
	fs := r.source.options.FS
	for it.First(); it.Valid(); {
		path := fs.PathJoin(r.scratch, fmt.Sprintf("%d.sst", len(paths)))
		file, err := fs.Create(path, vfs.WriteCategoryUnspecified)
		if err != nil {
			return nil, err
		}
		// Written back in small pieces, or the syncs of the raft log would queue behind it.
		file = vfs.NewSyncingFile(file, vfs.SyncingFileOptions{BytesPerSync: 512 << 10})
		table := sstable.NewWriter(objstorageprovider.NewFileWritable(file), options)
		if err := errors.Join(fillTable(ctx, table, it), table.Close()); err != nil {
			return nil, err
		}
		paths = append(paths, path)
	}
	return paths, nil
}

// fillTable moves keys from an iterator into a table, with half a processor at most.
func fillTable(ctx context.Context, table *sstable.Writer, it *pebble.Iterator) error {
	rested := time.Now()
	for size := 0; it.Valid() && size < rewrittenTableBytes; it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		if err := table.Set(it.Key(), value); err != nil {
			return err
		}
		size += len(it.Key()) + len(value)
		if time.Since(rested) > rewriteSlice {
			select {
			case <-time.After(rewriteSlice):
			case <-ctx.Done():
				return context.Cause(ctx)
			}
			rested = time.Now()
		}
	}
	return nil
}

// catchUp makes the batches that were committed so far durable in the new index.
func (r *Rewrite) catchUp(ctx context.Context) error {
	if err := r.journal.replay(ctx, r.target); err != nil {
		return err
	}
	flushed, err := r.target.AsyncFlush() // on a full disk Flush would never return
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Finish makes the new index equal to the old one, and closes it. No batch may be committed
// to the old one from here on, unless the rewrite is abandoned.
func (r *Rewrite) Finish(ctx context.Context) error {
	err := errors.Join(r.catchUp(ctx), r.target.Close())
	r.target = nil
	return err
}

// Close releases the old index. The caller removes the files.
func (r *Rewrite) Close() (err error) {
	r.source.journal.Store(nil)
	if r.target != nil {
		err = r.target.Close()
	}
	return errors.Join(err, r.journal.close(), r.view.Close())
}
