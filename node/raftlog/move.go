package raftlog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/datadir"
)

// kinds are all kinds of log.
var kinds = []string{Bolt, WAL}

// kindAt is the kind of log that has a name in a data directory, or "".
func kindAt(name string) string {
	for _, kind := range kinds {
		if name == logPath("", kind) {
			return kind
		}
	}
	return ""
}

// IsPlace reports whether a name in a data directory is a link or a mount point that is there for the log.
// It must not be renamed or removed.
func IsPlace(dir, name string) bool { return kindAt(name) != "" && placeOf(dir, kindAt(name)) != "" }

// IsVacant is IsPlace for one that holds no log, and so counts as missing.
func IsVacant(dir, name string) bool { return kindAt(name) != "" && vacant(dir, kindAt(name)) }

// MoveOut moves what there is of a closed log into a folder of its data directory. It can be repeated.
func MoveOut(dir, folder string) error {
	if err := CopyOutOfPlace(dir, folder); err != nil {
		return err
	}

	for _, name := range Files() {
		there, err := ownfiles.Exists(filepath.Join(dir, name))
		if there && !IsPlace(dir, name) {
			err = ownfiles.Move(ownfiles.Disk{}, filepath.Join(dir, name), filepath.Join(folder, name))
		}
		if err != nil {
			return err
		}
	}
	return errors.Join(fsync.Path(dir), EmptyPlace(dir))
}

// CopyOutOfPlace copies a closed log that has a place into a folder of its data directory, and checks that
// EmptyPlace may follow. It keeps the files that an earlier attempt has copied, which may be gone from the place.
func CopyOutOfPlace(dir, folder string) error {
	if err := checkClosed(dir); err != nil {
		return err
	}

	for _, kind := range kinds {
		place := placeOf(dir, kind)
		if place == "" || vacant(dir, kind) {
			continue
		}

		err := errors.Join(removeConversion(dir), Unlink(folder))
		if err == nil {
			err = checkWritable(place, kind)
		}
		if err == nil {
			err = copyOut(place, folder, kind)
		}
		if err != nil {
			return fmt.Errorf("move the raft log from %s into %s, which needs room for it: %w", place, folder, err)
		}
	}
	return nil
}

func checkWritable(place, kind string) error {
	if kind == WAL {
		return errors.Join(os.MkdirAll(convertPath(place), 0o700), ownfiles.RemoveAll(ownfiles.Disk{}, convertPath(place)))
	}

	file, err := os.OpenFile(place, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return file.Close()
}

func copyOut(place, folder, kind string) error {
	if kind == Bolt {
		return copyOnce(place, boltPath(folder), folder)
	}

	names, err := ownNames(place) // the list of segments is the last
	if err == nil {
		err = os.MkdirAll(walPath(folder), 0o700)
	}
	for i := 0; i < len(names) && err == nil; i++ {
		err = copyOnce(filepath.Join(place, names[i]), filepath.Join(walPath(folder), names[i]), folder)
	}
	return errors.Join(err, fsync.Path(folder))
}

// copyOnce copies a file into a folder that is being filled, unless it is there. It gets its name when it is whole.
func copyOnce(from, to, folder string) error {
	if exists(to) {
		return nil
	}

	partial := boltPath(folder) + compactSuffix
	if err := copyFile(from, partial); err != nil {
		return errors.Join(err, removeCopy(boltPath(folder)))
	}
	return ownfiles.Disk{}.Rename(partial, to)
}

// EmptyPlace removes a closed log if it has a place.
func EmptyPlace(dir string) error {
	if err := checkClosed(dir); err != nil {
		return err
	}

	for _, kind := range kinds {
		place := placeOf(dir, kind)
		if place == "" {
			continue
		}

		var err error
		if !vacant(dir, kind) {
			err = empty(dir, kind)
		}
		if err := errors.Join(err, removeStaging(place, kind)); err != nil {
			return fmt.Errorf("remove the raft log from %s: %w", place, err)
		}
	}
	return nil
}

// MoveIn gives a data directory without a log the closed one in a folder. If that is interrupted, Discard must follow.
func MoveIn(folder, dir string) error {
	for _, name := range Files() {
		from := filepath.Join(folder, name)

		var err error
		switch {
		case !exists(from):
		case !IsPlace(dir, name):
			err = ownfiles.Move(ownfiles.Disk{}, from, filepath.Join(dir, name))
		case kindAt(name) == Bolt:
			err = fillBolt(dir, from)
		default:
			err = errors.Join(copyWAL(from, walPath(dir)), keepOwners(dir, WAL))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Discard removes what there is of a closed log, whether or not it can be read.
func Discard(dir string) error {
	err := EmptyPlace(dir)
	for _, name := range Files() {
		if !IsPlace(dir, name) {
			err = errors.Join(err, ownfiles.RemoveAll(ownfiles.Disk{}, filepath.Join(dir, name)))
		}
	}
	return err
}

// Unlink removes the links of a folder with old data if their place is vacant, or if another data directory
// uses it. Version 0.10 set a link aside in place of its log, and the operator may have made it anew since.
func Unlink(folder string) error {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return err
	}

	for _, kind := range kinds {
		link := logPath(folder, kind)
		if _, noLink := os.Readlink(link); noLink == nil && (vacant(folder, kind) || usedAbove(folder, kind) || otherOwner(folder, kind) != "") {
			err = errors.Join(err, os.Remove(link))
		}
	}
	return err
}

func usedAbove(folder, kind string) bool {
	own, err := os.Stat(logPath(folder, kind))
	for err == nil && folder != filepath.Dir(folder) {
		folder = filepath.Dir(folder)
		if other, err := os.Stat(logPath(folder, kind)); err == nil && os.SameFile(own, other) && exists(filepath.Join(folder, datadir.LockFile)) {
			return true
		}
	}
	return false
}
