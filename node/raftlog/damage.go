package raftlog

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/types"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/node/datadir"
)

// ErrDamaged means that the disk returned something else than what was written to the raft
// log.
var ErrDamaged = errors.New("the disk returned damaged data of the raft log")

// Past is what the files say about entries that the log once had.
type Past struct {
	// Last is the last entry that certainly existed, 0 if none is known.
	Last uint64
	// Committed is the last entry known to have been committed, 0 if none is.
	Committed uint64
	// Torn says that more follows the last intact append: the next one was interrupted, or
	// it is damaged.
	Torn bool
	// Behind says that the last write may be missing.
	Behind bool
}

// Past reads what is known about earlier entries.
func (s *Store) Past() (Past, error) {
	past := Past{Behind: s.behind}
	if segments, ok := s.engine.current().(*walStore); ok {
		past.Last, past.Torn = segments.end.reach, segments.end.torn
		first, last, err := s.inverted()
		if err != nil {
			return past, err
		}
		past.Behind = past.Behind || first > last
	}
	was, says, err := readCommitted(s.dir)
	if says {
		past.Committed = was.index
	}
	return past, err
}

// inverted returns the bounds of a log that ends before it begins, and zeros for any other. That
// is what raft-wal makes of damage among the removed entries that its only segment still holds.
func (s *Store) inverted() (first, last uint64, err error) {
	if first, err = s.FirstIndex(); err == nil {
		last, err = s.LastIndex()
	}
	if err != nil || first <= last {
		return 0, 0, err
	}
	return first, last, nil
}

// DropRemoved empties a log in which damage has left only entries that were removed before. Bounds
// calls such a log empty, but raft would look for its last entry, and no append could follow.
// It destroys the evidence for Past, and must not run beside other changes.
func (s *Store) DropRemoved() error {
	first, last, err := s.inverted()
	if err != nil || first == 0 {
		return err
	}
	return s.DeleteRange(last, first)
}

// CopyTo copies the files of the log as they are into a new folder, and syncs them.
func (s *Store) CopyTo(folder string) error {
	err := os.Mkdir(folder, 0o700)
	switch {
	case err != nil:
	case s.bolt() == nil:
		err = copyWAL(walPath(s.dir), folder)
	default:
		err = copyFile(boltPath(s.dir), boltPath(folder))
	}
	if err != nil {
		return fmt.Errorf("copy the raft log: %w", err)
	}
	return errors.Join(fsync.Path(folder), fsync.Path(filepath.Dir(folder)))
}

// copyWAL copies the files of a WAL log into another folder, and syncs them.
func copyWAL(from, to string) error {
	names, err := ownNames(from)
	for i := 0; i < len(names) && err == nil; i++ {
		err = copyFile(filepath.Join(from, names[i]), filepath.Join(to, names[i]))
	}
	return errors.Join(err, fsync.Path(to))
}

// copyFile gives a file the content of another, and syncs it. It does not write through a link.
func copyFile(from, to string) (err error) {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_CREATE|os.O_TRUNC|os.O_WRONLY|datadir.NoFollow, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	if err == nil {
		err = target.Sync()
	}
	return errors.Join(err, target.Close())
}

// guarded calls a library that trusts its files. Damaged ones can make it panic, or read
// beyond the mapped part of a file.
//
// Errors: ErrDamaged in these cases.
func guarded(use func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if met := recover(); met != nil {
			err = fmt.Errorf("%w: %v", ErrDamaged, met)
		}
	}()
	return use()
}

// guardedIndex is guarded for the first or last index.
func guardedIndex(read func() (uint64, error)) (index uint64, err error) {
	err = guarded(func() (err error) { index, err = read(); return err })
	return index, err
}

// reading reads from a store.
//
// Errors: every error but those for a missing entry, a closed store and misuse becomes
// ErrDamaged.
func reading(read func() error) error {
	err := guarded(read)
	if err == nil || errors.Is(err, ErrDamaged) || errors.Is(err, raft.ErrLogNotFound) || errors.Is(err, errLogClosed) || ByProgram(err) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrDamaged, err)
}

// programErrors are caused by the caller, not by the disk: repeating the call does not
// help.
var programErrors = []error{
	fs.ErrClosed, wal.ErrClosed, bolterrors.ErrDatabaseNotOpen, bolterrors.ErrDatabaseReadOnly, bolterrors.ErrTxClosed, bolterrors.ErrTxNotWritable,
	bolterrors.ErrBucketNotFound, bolterrors.ErrKeyRequired, bolterrors.ErrKeyTooLarge, bolterrors.ErrValueTooLarge, bolterrors.ErrIncompatibleValue,
}

// ByProgram reports whether an error is the caller's fault, such as the use of a closed
// store. Unknown errors count as the disk's: when bbolt grows, maps or syncs its file, its
// errors contain the system's message as text only.
func ByProgram(err error) bool {
	return slices.ContainsFunc(programErrors, func(known error) bool { return errors.Is(err, known) })
}

// opening opens the files of a store.
//
// Errors: ErrDamaged if a file is damaged or missing.
func opening(open func() error) error {
	err := guarded(open)
	for _, damage := range []error{types.ErrCorrupt, fs.ErrNotExist, io.EOF, io.ErrUnexpectedEOF} {
		if errors.Is(err, damage) {
			return fmt.Errorf("%w: %w", ErrDamaged, err)
		}
	}
	return err
}
