package raftlog

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/internal/text/bytesize"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/disk"
)

// An operator gives a log a place of its own by making raft.db or raft-wal a symbolic link or a mount point.
// The place stays, and only what it holds is replaced, moved or removed. Nothing can be renamed into it from the
// data directory, or out of it.

// placeOf returns the real path of the place for a log of a kind, or "" if there is none. A link that leads
// nowhere, as after the loss of its disk, is no place, and is treated like any other file.
func placeOf(dir, kind string) string {
	path := logPath(dir, kind)
	if datadir.IsMount(path) {
		return path
	}

	target := datadir.Follow(path)
	info, err := os.Stat(target)
	if kind == WAL && err == nil && info.IsDir() || kind == Bolt && (err != nil || info.Mode().IsRegular()) {
		return target
	}
	return ""
}

// vacant reports whether a kind of log has a place that holds nothing of it.
func vacant(dir, kind string) bool {
	place := placeOf(dir, kind)
	if place == "" {
		return false
	}
	if kind == WAL {
		names, err := ownNames(place)
		return err == nil && len(names) == 0
	}

	size, err := fileSize(place)
	return (err == nil && size == 0 || errors.Is(err, fs.ErrNotExist)) && !exists(journalPath(dir))
}

// NewKind is the kind of a new log for which the options name none: Bolt, unless only WAL has a place.
func NewKind(dir string) string {
	if placeOf(dir, WAL) != "" && placeOf(dir, Bolt) == "" {
		return WAL
	}
	return Bolt
}

// stagingPath is the folder in which a copy of a log is built. It is on the log's own disk if it can be.
func stagingPath(dir, kind string) string {
	switch place := placeOf(dir, kind); {
	case place != "" && kind == WAL:
		return convertPath(place)
	case place != "" && datadir.Replaceable(dir, place):
		return besidePath(place)
	}
	return convertPath(dir)
}

// besidePath is named after the file of a Bolt log, because several nodes may keep theirs in one folder.
func besidePath(file string) string { return file + ".convert" }

// checkRoom keeps a copy from filling the disk of a place, which nothing else watches.
func checkRoom(staging string, needed uint64) error {
	free, size, _ := disk.Below(filepath.Dir(staging)).Space() // the size is 0 if the disk does not tell
	if size > 0 && free < needed {
		return fmt.Errorf("its copy needs %s on the log's own disk, and %s are free: make space there", bytesize.Text(int64(needed)), bytesize.Text(int64(free)))
	}
	return nil
}

// journalPath is a complete Bolt log that is being written over the one in a place. While it is there, it counts.
func journalPath(dir string) string { return filepath.Join(convertPath(dir), "journal") }

// overwriteWith replaces the content of a Bolt log's place by a closed copy in the data directory. If that is
// interrupted, the place has the old log, or finishOverwrite gives it the new one.
func overwriteWith(dir, copied string) error {
	if err := os.MkdirAll(convertPath(dir), 0o700); err != nil {
		return err
	}
	if err := os.Rename(copied, journalPath(dir)); err != nil {
		return err
	}
	return finishOverwrite(dir)
}

// finishOverwrite writes the journal over the Bolt log, if there is one.
func finishOverwrite(dir string) error {
	journal := journalPath(dir)
	if !exists(journal) {
		return nil
	}

	err := errors.Join(datadir.KeepOwners(dir, convertPath(dir)), fsync.Path(journal), fsync.Path(convertPath(dir)), fsync.Path(dir))
	if err == nil {
		err = fillBolt(dir, journal)
	}
	if err != nil {
		return fmt.Errorf("write the raft log from %s to %s: %w", journal, boltPath(dir), err)
	}
	return removeJournal(dir)
}

func removeJournal(dir string) error {
	if !exists(journalPath(dir)) {
		return nil
	}
	return errors.Join(os.Remove(journalPath(dir)), fsync.Path(convertPath(dir)))
}

// fillBolt gives the Bolt log of a data directory the content of a file.
func fillBolt(dir, from string) error {
	place := placeOf(dir, Bolt)
	if place == "" { // the link was taken away meanwhile
		place = boltPath(dir)
		if err := ownfiles.RemoveAll(ownfiles.Disk{}, place); err != nil {
			return err
		}
	}

	isNew := !exists(place)
	err := copyFile(from, place)
	if isNew { // the folder of a file that was given to the node may be unreadable
		err = errors.Join(err, fsync.Path(filepath.Dir(place)))
	}
	return errors.Join(err, datadir.KeepOwners(dir, place))
}

// keepOwners gives what root has made of a log in a place to the owner of the data directory. Other files there
// keep their owners.
func keepOwners(dir, kind string) error {
	place := placeOf(dir, kind)
	switch {
	case place == "":
		return nil
	case kind == Bolt:
		return errors.Join(datadir.KeepOwners(dir, place), datadir.KeepOwners(dir, besidePath(place)))
	}

	names, err := ownNames(place)
	for _, name := range append(names, convertPath("")) {
		err = errors.Join(err, datadir.KeepOwners(dir, filepath.Join(place, name)))
	}
	return err
}

// empty removes the files of a log of a kind, and leaves its place.
func empty(dir, kind string) error {
	place := placeOf(dir, kind)
	switch {
	case place == "":
		return ownfiles.RemoveAll(ownfiles.Disk{}, logPath(dir, kind))
	case kind == WAL:
		return emptyFolder(place)
	}

	if err := emptyFile(dir, place); err != nil {
		return err
	}
	return removeJournal(dir)
}

// emptyFolder removes the list of segments first, so that what an interruption leaves is not taken for a log.
func emptyFolder(place string) error {
	if err := errors.Join(ownfiles.RemoveAll(ownfiles.Disk{}, walMetaPath(place)), fsync.Path(place)); err != nil {
		return err
	}

	names, err := ownNames(place)
	for _, name := range names {
		err = errors.Join(err, ownfiles.RemoveAll(ownfiles.Disk{}, filepath.Join(place, name)))
	}
	return errors.Join(err, fsync.Path(place))
}

// emptyFile removes a file only if the node can make it again.
func emptyFile(dir, place string) error {
	switch {
	case !exists(place):
		return nil
	case datadir.Replaceable(dir, place):
		return errors.Join(os.Remove(place), fsync.Path(filepath.Dir(place)))
	}
	return errors.Join(os.Truncate(place, 0), fsync.Path(place))
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
