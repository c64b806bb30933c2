package auditlog

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

// Suffixes of the folders and files beside a log.
const (
	copySuffix     = ".new"
	replacedSuffix = ".old"
	damagedInfix   = "-damaged-"
	// A folder with foreign files cannot be swapped in one step, so an empty file says how far a swap
	// has come: the copy is complete and the log is being removed, or the copy is moving in.
	clearSuffix = ".clear"
	fillSuffix  = ".fill"
)

var errUnavailable = errors.New("the audit log is closed, or its disk is in trouble")

// A Redactor returns the data of an entry without what must not be kept. Its calls never overlap.
type Redactor func(data []byte) []byte

// Redact passes all entries, and all later ones, through redact, and replaces the log's
// files by new ones. Damaged logs that were set aside cannot be redacted, and are removed
// unless they had been before. version tells redactors apart, and must fit a file name.
func (l *Log) Redact(ctx context.Context, version string, redact Redactor) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	l.redact = redact
	if l.db == nil || l.paused() {
		return errUnavailable
	}
	mark := "REDACTED-" + version
	if err := l.cleanUpSwap(); err != nil {
		return err
	}
	if err := l.copyTo(ctx, l.dir+copySuffix); err != nil {
		return errors.Join(fmt.Errorf("copy the audit log: %w", err), l.cleanUpSwap())
	}
	if err := l.swap(); err != nil {
		return fmt.Errorf("replace the audit log: %w", err)
	}
	return errors.Join(l.touch(l.fs.PathJoin(l.dir, mark)), l.removeDamaged(mark))
}

func (l *Log) touch(path string) error {
	file, err := l.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	return file.Close()
}

func (l *Log) missing(path string) bool {
	_, err := l.fs.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

func (l *Log) copyTo(ctx context.Context, dir string) error {
	target, err := l.openFiles(dir)
	if err != nil {
		return err
	}
	var failed error
	err = l.walk([]byte{spaceEntry}, 0, func(key, value []byte) bool {
		var e Entry
		if e, failed = decode(key, value); failed == nil {
			failed = errors.Join(l.put(target, e), ctx.Err())
		}
		return failed == nil
	})
	return errors.Join(err, failed, l.keepUnmarked(target), target.Set(keyOpen, nil, pebble.Sync), target.Close())
}

// swap puts the copy in the place of the log.
func (l *Log) swap() error {
	l.files.Lock()
	defer l.files.Unlock()
	err := l.db.Close()
	l.db = nil
	if err == nil {
		err = l.touch(l.dir + clearSuffix)
	}
	if failed := l.cleanUpSwap(); failed != nil {
		return errors.Join(err, failed)
	}
	var failed error
	l.db, failed = l.openFiles(l.dir)
	return errors.Join(err, failed)
}

// cleanUpSwap finishes a swap that has begun, and removes a copy that is incomplete.
func (l *Log) cleanUpSwap() error {
	if !l.missing(l.dir + clearSuffix) {
		if err := l.fs.RemoveAll(l.dir); err != nil {
			return err
		}
		if err := l.fs.Rename(l.dir+clearSuffix, l.dir+fillSuffix); err != nil {
			return err
		}
	}
	var err error
	switch {
	case !l.missing(l.dir+fillSuffix) && !l.missing(l.dir+copySuffix):
		err = l.fs.Move(l.dir+copySuffix, l.dir)
	case l.missing(l.dir) && !l.missing(l.dir+replacedSuffix): // version 0.3 was killed in a swap
		err = l.fs.Move(l.dir+replacedSuffix, l.dir)
	}
	if err != nil {
		return err
	}
	return errors.Join(l.fs.RemoveAll(l.dir+fillSuffix), l.fs.RemoveAll(l.dir+replacedSuffix), l.fs.RemoveAll(l.dir+copySuffix))
}

func (l *Log) removeDamaged(mark string) error {
	parent := l.fs.PathDir(l.dir)
	names, err := l.fs.FS.List(parent)
	for _, name := range names {
		folder := l.fs.PathJoin(parent, name)
		if !strings.HasPrefix(name, l.fs.PathBase(l.dir)+damagedInfix) || !ownfiles.AtTop(name) || l.missing(folder) {
			continue
		}
		if _, unmarked := l.fs.Stat(l.fs.PathJoin(folder, mark)); unmarked != nil {
			l.options.Logger.Warn("removing a damaged audit log that may hold erased content", "folder", name)
			err = errors.Join(err, l.fs.RemoveAll(folder))
		}
	}
	return err
}
