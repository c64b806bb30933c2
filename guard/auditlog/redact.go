package auditlog

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Suffixes of the folders beside a log.
const (
	copySuffix     = ".new"
	replacedSuffix = ".old"
	damagedInfix   = "-damaged-"
)

var errUnavailable = errors.New("the audit log is closed, or its disk is in trouble")

// A Redactor returns the data of an entry without what must not be kept.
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
	files, mark := l.options.FS, "REDACTED-"+version
	if err := l.cleanUpSwap(); err != nil {
		return err
	}
	if err := l.copyTo(ctx, l.dir+copySuffix); err != nil {
		return errors.Join(fmt.Errorf("copy the audit log: %w", err), l.cleanUpSwap())
	}
	if err := l.swap(); err != nil {
		return fmt.Errorf("replace the audit log: %w", err)
	}
	marker, err := files.Create(files.PathJoin(l.dir, mark), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	return errors.Join(marker.Close(), l.removeDamaged(mark))
}

func (l *Log) copyTo(ctx context.Context, dir string) error {
	target, err := l.openFiles(dir)
	if err != nil {
		return err
	}
	var failed error
	err = l.walk([]byte{spaceEntry}, nil, func(key, value []byte) bool {
		var e Entry
		if e, failed = decode(key, value); failed == nil {
			failed = errors.Join(l.put(target, e), ctx.Err())
		}
		return failed == nil
	})
	return errors.Join(err, failed, target.LogData(nil, pebble.Sync), target.Close())
}

// swap puts the copy in the place of the log.
func (l *Log) swap() error {
	l.files.Lock()
	defer l.files.Unlock()
	err := errors.Join(l.db.Close(), l.options.FS.Rename(l.dir, l.dir+replacedSuffix))
	if l.db = nil; err == nil {
		err = l.options.FS.Rename(l.dir+copySuffix, l.dir)
	}
	if failed := l.cleanUpSwap(); failed != nil {
		return errors.Join(err, failed)
	}
	var failed error
	l.db, failed = l.openFiles(l.dir)
	return errors.Join(err, failed)
}

// cleanUpSwap cleans up after a swap, and undoes one that stopped halfway.
func (l *Log) cleanUpSwap() error {
	files := l.options.FS
	if _, err := files.Stat(l.dir); errors.Is(err, fs.ErrNotExist) {
		if err := files.Rename(l.dir+replacedSuffix, l.dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return errors.Join(files.RemoveAll(l.dir+replacedSuffix), files.RemoveAll(l.dir+copySuffix))
}

func (l *Log) removeDamaged(mark string) error {
	files := l.options.FS
	parent := files.PathDir(l.dir)
	names, err := files.List(parent)
	for _, name := range names {
		if !strings.HasPrefix(name, files.PathBase(l.dir)+damagedInfix) {
			continue
		}
		if _, missing := files.Stat(files.PathJoin(parent, name, mark)); missing != nil {
			l.options.Logger.Warn("removing a damaged audit log that may hold erased content", "folder", name)
			err = errors.Join(err, files.RemoveAll(files.PathJoin(parent, name)))
		}
	}
	return err
}
