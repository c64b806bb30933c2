package fsm

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/files/ownfiles/ownfs"
)

// Erased content leaves the state folder in three steps: Rewrite, a new snapshot, and
// RemoveSuperseded. Each may be interrupted and repeated.

// ErrInUse means that files from before a rewrite cannot be removed yet.
var ErrInUse = errors.New("a read, a backup or another node still uses the old files")

var errReplaced = errors.New("a snapshot has replaced the state meanwhile")

// finishTimeout bounds how long the end of a rewrite holds up new entries.
const finishTimeout = 5 * time.Second

// PurgeIndexes returns index.View.PurgeIndex and PurgedIndex of the newest state.
func (f *FSM) PurgeIndexes() (due, purged uint64, err error) {
	view, err := f.View()
	if err != nil {
		return 0, 0, err
	}
	defer view.Close()
	due, err = view.PurgeIndex()
	if due > 0 {
		purged, err = view.PurgedIndex()
	}
	return due, purged, err
}

// Generation changes whenever the database is replaced.
func (f *FSM) Generation() uint64 { return f.live.Load() }

// Rewrite replaces the database by a copy without erased content, if its files hold any.
// Reads and entries go on meanwhile. Calls must not overlap.
func (f *FSM) Rewrite(ctx context.Context) (err error) {
	if due, purged, err := f.PurgeIndexes(); err != nil || purged >= due {
		return err
	}
	fs := f.options.FS
	scratch := fs.PathJoin(f.databases.dir, checkpointPrefix+"rewrite")
	if err := errors.Join(fs.RemoveAll(scratch), fs.MkdirAll(scratch, 0o700)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, fs.RemoveAll(scratch)) }()
	generation := f.Generation()
	rewrite, err := f.beginRewrite(scratch)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, rewrite.Close()) }()
	built := fs.PathJoin(scratch, "db")
	if err := rewrite.Copy(ctx, built); err != nil {
		return fmt.Errorf("copy the index: %w", err)
	}
	return f.finishRewrite(ctx, rewrite, built, generation)
}

func (f *FSM) beginRewrite(scratch string) (*index.Rewrite, error) {
	f.applying.Lock()
	defer f.applying.Unlock()
	if err := f.usable(); err != nil {
		return nil, err
	}
	return f.db.BeginRewrite(scratch)
}

func (f *FSM) finishRewrite(ctx context.Context, rewrite *index.Rewrite, built string, generation uint64) error {
	f.applying.Lock()
	defer f.applying.Unlock()
	if err := f.usable(); err != nil {
		return err
	}
	if f.Generation() != generation {
		return errReplaced
	}
	ctx, cancel := context.WithTimeout(ctx, finishTimeout)
	defer cancel()
	if err := rewrite.Finish(ctx); err != nil {
		return fmt.Errorf("complete the copy of the index: %w", err)
	}
	fs, number := f.options.FS, f.databases.number+1
	if err := ownfs.Over(fs).Move(built, f.databases.path(number)); err != nil {
		return err
	}
	fresh, err := f.databases.openIndex(number)
	if err != nil {
		return errors.Join(err, fs.RemoveAll(f.databases.path(number)))
	}
	if err := f.checkCopy(fresh); err != nil {
		return errors.Join(err, fresh.Close(), fs.RemoveAll(f.databases.path(number)))
	}
	return f.switchTo(fresh, number)
}

// checkCopy refuses a copy that has missed a batch.
func (f *FSM) checkCopy(fresh *index.DB) error {
	view, err := fresh.View()
	if err != nil {
		return err
	}
	defer view.Close()
	if at, digest, _ := f.Current(); view.Applied().Index != at || view.Digest() != digest {
		return fmt.Errorf("the copy of the index, at entry %d, differs from the index at entry %d", view.Applied().Index, at)
	}
	return nil
}

// CompactFrom is index.DB.CompactFrom. It returns nil if the database was replaced meanwhile.
func (f *FSM) CompactFrom(ctx context.Context, from []byte, size uint64) (next []byte, err error) {
	err = f.flushWith(func(db *index.DB) (err error) {
		next, err = db.CompactFrom(ctx, from, size)
		return err
	})
	return next, err
}

// RemoveOlderSnapshots removes all snapshots but the newest. Errors: ErrInUse.
func (f *FSM) RemoveOlderSnapshots() error { return f.snapshots.keepNewest() }

// RenewSnapshot takes the newest snapshot again, from the present files. Raft takes none
// until it has handed over an entry. ErrReplaying if the state is ahead of that snapshot.
func (f *FSM) RenewSnapshot() error {
	f.applying.Lock()
	defer f.applying.Unlock()
	old, err := f.snapshots.newest()
	if err != nil {
		return err
	}
	if old == nil || old.Index != f.AppliedIndex() {
		return ErrReplaying
	}
	c, err := f.checkpoint("")
	if err != nil {
		return err
	}
	defer c.Release()
	sink, err := f.snapshots.Create(old.Version, old.Index, old.Term, old.Configuration, old.ConfigurationIndex, nil)
	if err != nil {
		return err
	}
	return c.Persist(sink)
}

// Purged reports whether RemoveSuperseded has succeeded since the database was last replaced.
func (f *FSM) Purged() bool {
	_, err := f.options.FS.Stat(f.purgedPath(f.Generation()))
	return err == nil
}

func (f *FSM) purgedPath(generation uint64) string {
	return f.options.FS.PathJoin(f.databases.path(generation), "PURGED")
}

// RemoveSuperseded removes everything but the database and the newest snapshot, which
// must have been taken in the given generation. Errors: ErrInUse.
func (f *FSM) RemoveSuperseded(generation uint64) error {
	if err := errors.Join(f.snapshots.keepNewest(), f.databases.removeDamaged()); err != nil {
		return err
	}
	f.applying.Lock()
	defer f.applying.Unlock()
	if f.Generation() != generation {
		return errReplaced
	}
	fs := f.options.FS
	names, err := fs.List(f.databases.dir)
	if err != nil {
		return err
	}
	for _, name := range names { // these go with their last reader
		number, _ := strconv.ParseUint(name[strings.LastIndexByte(name, '-')+1:], 10, 64)
		if strings.HasPrefix(name, databasePrefix) && number != generation ||
			strings.HasPrefix(name, checkpointPrefix) && number <= f.seqAtSwitch {
			return ErrInUse
		}
	}
	if err := syncDir(fs, f.databases.dir); err != nil {
		return err
	}
	return writeFile(fs, f.purgedPath(generation), nil)
}

// RemoveSnapshots removes all snapshots of a state that no log will continue.
func (f *FSM) RemoveSnapshots() error { return f.options.FS.RemoveAll(f.snapshots.dir) }

// keepNewest removes all other snapshots, including unusable ones. Errors: ErrInUse.
func (s *SnapshotStore) keepNewest() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	names, err := s.fs.List(s.dir) // first, so that a snapshot that arrives meanwhile is safe
	if err != nil {
		return err
	}
	newest, err := s.newest()
	if err != nil || newest == nil {
		return err
	}
	for _, name := range names {
		switch {
		case name == newest.ID:
		case s.inUse[name] > 0 || strings.HasSuffix(name, tmpSuffix):
			err = errors.Join(err, ErrInUse)
		default:
			err = errors.Join(err, s.fs.RemoveAll(s.fs.PathJoin(s.dir, name)))
		}
	}
	return errors.Join(err, syncDir(s.fs, s.dir))
}
