package fsm

import (
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Restore implements raft.FSM: it replaces the state by a snapshot. One of this
// node's own store is linked, anything else is read as a stream.
func (f *FSM) Restore(source io.ReadCloser) error {
	f.applying.Lock()
	defer f.applying.Unlock()
	if err := f.usable(); err != nil {
		return err
	}
	number := f.databases.number + 1
	dir := f.databases.path(number)
	fresh, label, err := f.build(source, number, dir)
	if err != nil {
		return errors.Join(fmt.Errorf("restore a snapshot: %w", err), f.options.FS.RemoveAll(dir))
	}
	if err := f.checkSameHistory(fresh, source); err != nil {
		return errors.Join(fmt.Errorf("restore a snapshot: %w", err), fresh.Close(), f.options.FS.RemoveAll(dir))
	}
	if err := checkFormat(fresh); err != nil {
		f.fail(err) // the node cannot take part any more; its old state is whole
		return errors.Join(fmt.Errorf("restore a snapshot: %w", err), fresh.Close(), f.options.FS.RemoveAll(dir))
	}
	if err := f.switchTo(fresh, number); err != nil {
		return fmt.Errorf("restore a snapshot: %w", err)
	}
	if err := f.publishStored(); err != nil {
		f.fail(err)
		return err
	}
	f.lastFromRaft.Store(label)
	f.log.Info("restored a snapshot", "snapshot", label, "applied", f.AppliedIndex())
	return nil
}

// switchTo makes an open database the live one, or closes it. The old one is removed when
// its last view is closed. The caller holds f.applying.
func (f *FSM) switchTo(fresh *index.DB, number uint64) error {
	if err := f.databases.writeCurrent(number); err != nil {
		if live, found, unknown := f.databases.readCurrent(); unknown != nil || !found || live != f.databases.number {
			f.fail(err) // which of the two is live is not known any more
			return errors.Join(err, fresh.Close())
		}
		return errors.Join(err, fresh.Close(), f.options.FS.RemoveAll(f.databases.path(number)))
	}
	f.databases.number, f.seqAtSwitch = number, f.seq
	f.incomplete.Store(false)
	f.mu.Lock()
	old := f.db
	f.db = fresh
	f.mu.Unlock()
	if f.live.Load() != 0 { // not while opening
		if err := f.markLive(); err != nil {
			f.fail(err)
		}
	}
	f.closing.Go(func() {
		if err := errors.Join(old.Close(), f.options.FS.RemoveAll(f.databases.path(number-1))); err != nil {
			f.log.Warn("the replaced database was not removed", "error", err)
		}
	})
	return nil
}

// checkFormat refuses a database of a newer cluster version.
func checkFormat(db *index.DB) error {
	v, err := db.View()
	if err != nil {
		return err
	}
	defer v.Close()
	if v.Format() > FormatVersion {
		return tooNew(v.Format())
	}
	return nil
}

// build makes a database folder from a snapshot and opens it, with the applied
// entry that the snapshot stands for. label is the index that raft knows the
// snapshot by, 0 if it is none of raft's.
func (f *FSM) build(source io.ReadCloser, number uint64, dir string) (db *index.DB, label uint64, err error) {
	if err := f.options.FS.RemoveAll(dir); err != nil {
		return nil, 0, err
	}
	var meta *raft.SnapshotMeta
	for inner := source; ; {
		if own, ok := inner.(*snapshotReader); ok {
			meta = &own.meta.Meta
			if f.live.Load() == 0 { // it was stored by an earlier process
				if err := f.databases.verify(own.dir); err != nil {
					return nil, 0, err
				}
			}
			if err := f.databases.link(own.dir, dir, own.meta.Files); err != nil {
				return nil, 0, err
			}
			break
		}
		wrapper, ok := inner.(raft.ReadCloserWrapper)
		if !ok {
			if err := f.options.FS.MkdirAll(dir, 0o700); err != nil {
				return nil, 0, err
			}
			if err := readStream(source, f.options.FS, dir); err != nil {
				return nil, 0, err
			}
			break
		}
		inner = wrapper.WrappedReadCloser()
	}
	if db, err = f.databases.openIndex(number); err != nil {
		return nil, 0, err
	}
	if meta != nil {
		label = meta.Index
		f.StoreConfiguration(meta.ConfigurationIndex, meta.Configuration)
		if err := advance(db, meta.Index, meta.Term); err != nil {
			return nil, 0, errors.Join(err, db.Close())
		}
	}
	return db, label, nil
}

// advance moves the applied index up to that of a snapshot. Raft counts entries
// that never reach the FSM too; without this a reader that waits for one of
// them would wait for the next command.
func advance(db *index.DB, to, term uint64) error {
	batch, err := db.NewBatch()
	if err != nil {
		return err
	}
	defer batch.Close()
	applied := batch.Applied()
	if applied.Index >= to {
		return nil
	}
	batch.SetApplied(cluster.Applied{Index: to, Term: term, CommittedAt: applied.CommittedAt})
	if err := batch.Commit(); err != nil {
		return err
	}
	return db.Flush()
}
