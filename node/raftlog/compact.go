package raftlog

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"go.etcd.io/bbolt"

	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/node/datadir"
)

const (
	// compactSuffix is appended to the name of the copy that a compaction writes.
	compactSuffix = ".compact"
	// compactBytes is how much a compaction copies in one transaction.
	compactBytes = 4 << 20
)

// Compact returns the free space in the raft log of a stopped node to the file system, and
// reports the size of the log's file before and after. The log is copied, the copy
// compared with it and then renamed over it, so an interruption leaves the log intact. The
// disk needs room for the copy.
//
// Errors: datadir.ErrInUse while a server uses the directory, ErrKind if there is no Bolt
// log in it.
func Compact(dir string) (before, after int64, err error) {
	switch kind, err := KindOf(dir); {
	case err != nil:
		return 0, 0, err
	case kind == "":
		return 0, 0, fmt.Errorf("%w: %s holds no raft log: give the data directory of a node", ErrKind, dir)
	case kind != Bolt:
		return 0, 0, fmt.Errorf("%w: %s holds a log of the kind %s, which has nothing to compact: its segments are removed as snapshots let their entries go", ErrKind, dir, kind)
	}
	defer func() { err = datadir.ExplainDenied(dir, err) }()
	lock, err := datadir.LockStopped(dir)
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if err := checkClosed(dir); err != nil {
		return 0, 0, err
	}
	return compactLog(dir)
}

// compacted compacts an open log if more of its file is free than Options.CompactPercent,
// and opens it again. A failed compaction is logged; the log is opened all the same.
func (s *Store) compacted() (*Store, error) {
	bolt := s.bolt()
	if bolt == nil {
		return s, nil
	}
	size, err := s.size()
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	if int64(bolt.Stats().FreeAlloc) <= size/100*int64(s.o.CompactPercent) {
		return s, nil
	}
	if err := s.Close(); err != nil {
		return nil, fmt.Errorf("close the raft log for its compaction: %w", err)
	}
	began := time.Now()
	if before, after, err := compactLog(s.dir); err != nil {
		s.o.Logger.Warn("the raft log was not compacted", "error", err)
	} else {
		s.o.Logger.Info("raft log compacted", "bytes_before", before, "bytes_after", after, "took", time.Since(began).Round(time.Millisecond).String())
	}

	if err := finishOverwrite(s.dir); err != nil { // which has left only a part of the log in its place
		return nil, err
	}
	return openKind(s.dir, s.o)
}

// removeCopy removes what an interrupted compaction left behind.
func removeCopy(path string) error {
	if err := os.Remove(path + compactSuffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove the copy of an interrupted compaction of the raft log: %w", err)
	}
	return nil
}

// compactLog replaces the Bolt log of a data directory, which must not be open, with a copy that has no
// free space.
func compactLog(dir string) (before, after int64, err error) {
	path := boltPath(dir)
	if err := errors.Join(removeCopy(path), finishOverwrite(dir)); err != nil {
		return 0, 0, err
	}
	found, err := checkBolt(path)
	if err := cmp.Or(err, found.damage); err != nil {
		return 0, 0, fmt.Errorf("%w: start the node, which repairs its log or says what to do", err)
	}
	if err := copyLog(path, path+compactSuffix); err != nil {
		return 0, 0, errors.Join(fmt.Errorf("compact the raft log %s: %w", path, err), removeCopy(path))
	}
	if err := datadir.KeepOwner(path, path+compactSuffix); err != nil {
		return 0, 0, errors.Join(err, removeCopy(path))
	}
	if before, err = fileSize(path); err != nil {
		return 0, 0, err
	}
	if after, err = fileSize(path + compactSuffix); err != nil {
		return 0, 0, err
	}
	if placeOf(dir, Bolt) != "" {
		return before, after, errors.Join(overwriteWith(dir, path+compactSuffix), removeCopy(path), removeConversion(dir))
	}
	if err := os.Rename(path+compactSuffix, path); err != nil {
		return 0, 0, errors.Join(fmt.Errorf("put the compacted raft log in place: %w", err), removeCopy(path))
	}
	return before, after, fsync.Path(dir)
}

// copyLog copies a log and syncs the copy.
func copyLog(from, to string) (err error) {
	source, err := bbolt.Open(from, 0o600, &bbolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return fmt.Errorf("open it: %w", err)
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	// Synced once, when it is complete.
	target, err := bbolt.Open(to, 0o600, &bbolt.Options{NoSync: true, NoFreelistSync: true, FreelistType: bbolt.FreelistMapType})
	if err != nil {
		return fmt.Errorf("make the copy: %w", err)
	}
	defer func() { err = errors.Join(err, target.Close()) }()
	if err := bbolt.Compact(target, source, compactBytes); err != nil {
		return fmt.Errorf("make the copy, which the disk must have room for: %w", err)
	}
	if err := sameLog(source, target); err != nil {
		return err
	}
	if err := target.Sync(); err != nil {
		return fmt.Errorf("sync the copy: %w", err)
	}
	return nil
}

// sameLog compares two logs, key by key.
func sameLog(a, b *bbolt.DB) error {
	return a.View(func(ours *bbolt.Tx) error {
		return b.View(func(theirs *bbolt.Tx) error {
			ourBuckets, theirBuckets := ours.Cursor(), theirs.Cursor()
			other, _ := theirBuckets.First()
			for name, _ := ourBuckets.First(); name != nil || other != nil; name, _ = ourBuckets.Next() {
				if !bytes.Equal(name, other) {
					return fmt.Errorf("the copy has a bucket %q for %q", other, name)
				}
				if err := sameBucket(ours.Bucket(name).Cursor(), theirs.Bucket(name).Cursor()); err != nil {
					return fmt.Errorf("bucket %q: %w", name, err)
				}
				other, _ = theirBuckets.Next()
			}
			return nil
		})
	})
}

func sameBucket(a, b *bbolt.Cursor) error {
	otherKey, otherValue := b.First()
	for key, value := a.First(); key != nil || otherKey != nil; key, value = a.Next() {
		if !bytes.Equal(key, otherKey) || !bytes.Equal(value, otherValue) {
			return fmt.Errorf("the copy has another entry at %x", key)
		}
		otherKey, otherValue = b.Next()
	}
	return nil
}
