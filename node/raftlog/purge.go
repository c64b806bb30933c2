package raftlog

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/files/fsync"
)

// ErrReopen means that the files could not be replaced by their copy. They hold a complete log,
// but the Store is closed.
var ErrReopen = errors.New("the raft log must be opened again")

var errTruncated = errors.New("entries were removed while the log was copied")

// segmentGap separates the ids of a copy's segments from those that the log takes meanwhile.
const segmentGap = 1 << 20

// Purge removes the entries up to an index, which a snapshot must cover, and every trace
// of them. Removed entries stay readable in free pages and in partly used segments, so the
// rest is copied into new files. The log stays in use: appends wait only for the last few
// entries and the swap. An interruption leaves the old files or the new ones.
func (s *Store) Purge(ctx context.Context, through uint64) error {
	s.rewriting.Lock()
	defer s.rewriting.Unlock()

	first, last, err := s.Bounds()
	if err == nil && first > 0 && first <= through {
		err = s.remove(first, min(through, last), func() bool { return true })
	}
	if err != nil && !errors.Is(err, ErrDamaged) { // the copy leaves out what could not be removed
		return err
	}

	if err := s.rewrite(ctx, through+1); err != nil {
		return fmt.Errorf("rewrite the raft log: %w", err)
	}
	return s.SetPurged(through)
}

// SetPurged notes that the files hold no trace of the entries up to an index.
func (s *Store) SetPurged(through uint64) error { return s.SetUint64([]byte(keyPurged), through) }

// Purged reports whether a Purge up to an index has succeeded.
func (s *Store) Purged(through uint64) bool {
	done, err := s.GetUint64([]byte(keyPurged))
	return err == nil && done >= through
}

// Remove deletes the log of a directory that no node will use again.
func Remove(dir string) error {
	kind, err := KindOf(dir)
	if err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(committedPath(dir)), removeLog(dir, kind), Unlink(dir))
}

// rewrite replaces the files by a copy of the entries from an index on, which is at least 1. The caller holds s.rewriting.
func (s *Store) rewrite(ctx context.Context, from uint64) (err error) {
	if err := removeConversion(s.dir); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, removeConversion(s.dir)) }()

	if staging := stagingPath(s.dir, s.o.Kind); staging != convertPath(s.dir) {
		if err := checkRoom(staging, s.BytesAfter(from-1)); err != nil {
			return err
		}
	}

	removals := s.engine.removalsSoFar()
	target, err := s.openCopy()
	if err != nil {
		return err
	}
	for range 2 { // the second round copies what was appended during the first
		if err := appendMissing(ctx, s, target, from); err != nil {
			if s.engine.removalsSoFar() != removals {
				err = errTruncated
			}
			return errors.Join(err, target.Close())
		}
	}

	s.engine.writes.Lock()
	defer s.engine.writes.Unlock()
	if s.engine.removals != removals {
		return errors.Join(errTruncated, target.Close())
	}
	if err := errors.Join(appendMissing(ctx, s, target, from), copyStable(s, target), target.Close(), s.o.holder().Check()); err != nil {
		return err
	}
	if err := s.adopt(target.dir); err != nil {
		return err
	}
	s.sizes.removed(0, from-1)
	return nil
}

// openCopy creates an empty log of the same kind in a folder that Open removes.
func (s *Store) openCopy() (*Store, error) {
	o := s.o
	o.Write, o.AppendSeconds, o.Holder = nil, nil, nil // a copy that fails is no trouble of the log
	if o.Kind == WAL {
		segments, err := segmentFiles(s.dir)
		if err != nil {
			return nil, err
		}
		for _, id := range segments {
			o.firstSegment = max(o.firstSegment, id+segmentGap)
		}
	}

	staging := stagingPath(s.dir, o.Kind)
	if err := os.MkdirAll(staging, 0o700); err != nil {
		return nil, err
	}
	return openKind(staging, o)
}

// segmentFiles returns the ids of a WAL log's segments by file name.
func segmentFiles(dir string) (map[string]uint64, error) {
	names, err := ownNames(walPath(dir))
	ids := map[string]uint64{}
	for _, name := range names {
		var base, id uint64
		if _, err := fmt.Sscanf(name, "%d-%x.wal", &base, &id); err == nil {
			ids[name] = id
		}
	}
	return ids, err
}

// adopt replaces the log by a closed copy. One rename decides: that of the Bolt file, or of
// the list of segments. raft-wal deletes unlisted segments when it opens a folder. A Bolt file that cannot be
// replaced is overwritten, and the rename is that of the journal.
func (s *Store) adopt(staging string) error {
	from, to := boltPath(staging), boltPath(s.dir)
	if s.o.Kind == WAL {
		from, to = walMetaPath(walPath(staging)), walMetaPath(walPath(s.dir))
		segments, err := segmentFiles(staging)
		for name := range segments {
			err = errors.Join(err, os.Rename(filepath.Join(walPath(staging), name), filepath.Join(walPath(s.dir), name)))
		}
		err = errors.Join(err, fsync.Path(walPath(s.dir)))
		if err != nil {
			return err
		}
	}
	to, err := filepath.EvalSymlinks(to) // replacing a link would leave the content behind
	if err != nil {
		return err
	}
	if staging == convertPath(s.dir) && placeOf(s.dir, s.o.Kind) != "" {
		to = journalPath(s.dir)
	}

	s.engine.mu.Lock()
	defer s.engine.mu.Unlock()
	s.o.holder().Release(pagesPath(s.dir, s.o.Kind))
	if err := s.engine.inner.Close(); err != nil {
		return fmt.Errorf("%w: %w", ErrReopen, err)
	}
	renameErr := os.Rename(from, to) // if it fails, the old log is opened again
	if err := errors.Join(fsync.Path(filepath.Dir(to)), finishOverwrite(s.dir)); err != nil {
		return fmt.Errorf("%w: %w", ErrReopen, err)
	}
	fresh, err := openEngine(s.dir, s.o)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrReopen, err)
	}
	s.engine.inner = fresh
	return renameErr
}

// appendMissing copies the entries of source that follow the last one of target, but none before from.
func appendMissing(ctx context.Context, source, target *Store, from uint64) error {
	last, err := target.LastIndex()
	if err != nil {
		return err
	}
	var batch []*raft.Log
	size := 0
	err = Each(source, max(last+1, from), func(entry *raft.Log) error {
		batch, size = append(batch, entry), size+len(entry.Data)
		if size < convertBytes {
			return ctx.Err()
		}
		err := target.StoreLogs(batch)
		batch, size = nil, 0
		return err
	})
	if err != nil {
		return err
	}
	return target.StoreLogs(batch)
}
