package raftlog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/datadir"
)

// convertBytes is how much a conversion appends at once.
const convertBytes = 4 << 20

// ErrConverted means that the raft log is of the wanted kind already.
var ErrConverted = errors.New("the raft log is of the wanted kind already")

// convertPath is the folder in which a conversion builds the new log.
func convertPath(dir string) string { return filepath.Join(dir, "raft-log.convert") }

// Convert turns the raft log of a stopped node into one of the kind that the options name,
// and returns its number of entries. The log is copied, the copy renamed into place and
// compared with the original, and only then the original removed. A conversion that is
// interrupted can be repeated. The disk needs room for the copy.
//
// Errors: datadir.ErrInUse while a server uses the directory, ErrKind if it holds no log, ErrShared,
// ErrConverted, together with the number of entries, if the log is of that kind already.
func Convert(dir string, o Options) (entries uint64, err error) {
	defer func() { err = datadir.ExplainDenied(dir, err) }()
	lock, err := datadir.LockStopped(dir)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if err := CheckOwner(dir); err != nil {
		return 0, err
	}
	if err := removeConversion(dir); err != nil {
		return 0, err
	}

	old := o
	old.Kind = Bolt
	if o.Kind == Bolt {
		old.Kind = WAL
	}
	switch kind, err := KindOf(dir); {
	case errors.Is(err, ErrKind): // both are there: an earlier conversion was interrupted before its last step
	case err != nil:
		return 0, err
	case kind == "":
		return 0, fmt.Errorf("%w: %s holds no raft log: give the data directory of a node", ErrKind, dir)
	case kind == o.Kind:
		logs, err := Open(dir, o)
		if err != nil {
			return 0, err
		}
		entries, err := logs.entries()
		err = errors.Join(err, logs.Close())
		if err != nil {
			return 0, err
		}
		return entries, ErrConverted
	default:
		if err := copyLogAs(dir, old, o); err != nil {
			return 0, errors.Join(fmt.Errorf("convert the raft log: %w", err), removeConversion(dir))
		}
	}
	source, err := openKind(dir, old)
	if err != nil {
		return 0, err
	}
	target, err := openKind(dir, o)
	if err != nil {
		return 0, errors.Join(err, source.Close())
	}
	entries, err = sameEntries(source, target)
	err = errors.Join(err, source.Close(), target.Close())
	if err != nil {
		return 0, fmt.Errorf("compare the converted raft log with the old one, both of which are still there: %w", err)
	}
	return entries, removeLog(dir, old.Kind)
}

// copyLogAs puts a copy of the log, of the other kind, beside it.
func copyLogAs(dir string, from, to Options) (err error) {
	staging := convertPath(dir)
	if to.Kind == WAL {
		staging = stagingPath(dir, WAL)
	}
	if err := os.MkdirAll(staging, 0o700); err != nil {
		return err
	}
	source, err := openKind(dir, from)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	target, err := openKind(staging, to)
	if err != nil {
		return err
	}
	err = errors.Join(appendMissing(context.Background(), source, target, 1), copyStable(source, target))
	err = errors.Join(err, target.Close())
	if err != nil {
		return err
	}
	built, destination := logPath(staging, to.Kind), logPath(dir, to.Kind)
	if to.Kind == WAL {
		if err := empty(dir, WAL); err != nil { // left by an interrupted first start
			return err
		}
	}
	if err := datadir.KeepOwners(dir, built); err != nil {
		return err
	}
	if err := fsync.Path(staging); err != nil {
		return err
	}

	if to.Kind == Bolt && placeOf(dir, Bolt) != "" {
		if err := overwriteWith(dir, built); err != nil {
			return errors.Join(err, empty(dir, Bolt))
		}
		return nil
	}
	if err := ownfiles.Move(ownfiles.Disk{}, built, destination); err != nil { // the list of segments goes last
		return err
	}
	return fsync.Path(dir)
}

// copyStable copies the stable store.
func copyStable(source, target *Store) error {
	numbers, texts, err := source.stable()
	for _, key := range numberKeys { // first: a vote is sealed with its term
		if err == nil && numbers[key] > 0 {
			err = target.SetUint64([]byte(key), numbers[key])
		}
	}
	for _, key := range textKeys {
		if err == nil && texts[key] != "" {
			err = target.Set([]byte(key), []byte(texts[key]))
		}
	}
	return err
}

// sameEntries compares the entries and the stable stores of two logs, and counts the
// entries.
func sameEntries(a, b *Store) (entries uint64, err error) {
	ours, err := a.entries()
	theirs, err2 := b.entries()
	if err := errors.Join(err, err2); err != nil {
		return 0, err
	}
	if ours != theirs {
		return 0, fmt.Errorf("one has %d entries, the other %d", ours, theirs)
	}
	err = Each(a, 1, func(want *raft.Log) error {
		var got raft.Log
		if err := b.GetLog(want.Index, &got); err != nil {
			return fmt.Errorf("read entry %d: %w", want.Index, err)
		}
		if got.Index != want.Index || got.Term != want.Term || got.Type != want.Type || !got.AppendedAt.Equal(want.AppendedAt) ||
			!bytes.Equal(got.Data, want.Data) || !bytes.Equal(got.Extensions, want.Extensions) {
			return fmt.Errorf("entry %d is another one", want.Index)
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	numbers, texts, err := a.stable()
	otherNumbers, otherTexts, err2 := b.stable()
	if err := errors.Join(err, err2); err != nil {
		return 0, err
	}
	if !maps.Equal(numbers, otherNumbers) || !maps.Equal(texts, otherTexts) {
		return 0, fmt.Errorf("one has the values %v %q, the other %v %q", numbers, texts, otherNumbers, otherTexts)
	}
	return ours, nil
}

// removeLog removes the log of a kind in one step. Of a WAL log that step takes away the list of
// segments, since the folder may hold foreign files; removeConversion does the rest.
func removeLog(dir, kind string) error {
	if err := removeConversion(dir); err != nil {
		return err
	}
	if kind == Bolt && placeOf(dir, Bolt) != "" {
		return empty(dir, Bolt)
	}

	path, staging := pagesPath(dir, kind), stagingPath(dir, kind)
	err := os.MkdirAll(staging, 0o700)
	if err == nil {
		err = ownfiles.Move(ownfiles.Disk{}, path, filepath.Join(staging, filepath.Base(path)))
	}
	if err != nil {
		return fmt.Errorf("remove the old raft log: %w", err)
	}
	return errors.Join(fsync.Path(dir), removeConversion(dir))
}

// removeConversion finishes what an interrupted conversion or rewrite had decided, and removes what it left behind.
func removeConversion(dir string) error {
	if err := finishOverwrite(dir); err != nil {
		return err
	}

	var err error
	if hasLeftoverSegments(dir) {
		err = empty(dir, WAL)
	}
	if err == nil {
		err = errors.Join(ownfiles.RemoveAll(ownfiles.Disk{}, convertPath(dir)), removeStaging(placeOf(dir, Bolt), Bolt), removeStaging(placeOf(dir, WAL), WAL))
	}
	if err != nil {
		return fmt.Errorf("remove what an interrupted conversion of the raft log left: %w", err)
	}
	return nil
}

// hasLeftoverSegments reports whether segments lack their list because a conversion has taken it away, or had not
// yet moved it in. Otherwise that is damage.
func hasLeftoverSegments(dir string) bool {
	if _, err := os.Stat(pagesPath(dir, WAL)); !errors.Is(err, fs.ErrNotExist) {
		return false
	}

	staging := stagingPath(dir, WAL)
	kind, _ := KindOf(dir) // empty after an error
	return exists(walMetaPath(staging)) || kind == Bolt && exists(pagesPath(staging, WAL))
}

// removeStaging removes the folder for copies that a place may have.
func removeStaging(place, kind string) error {
	switch {
	case place == "":
		return nil
	case kind == WAL:
		return ownfiles.RemoveAll(ownfiles.Disk{}, convertPath(place))
	}
	return ownfiles.RemoveAll(ownfiles.Disk{}, besidePath(place))
}
