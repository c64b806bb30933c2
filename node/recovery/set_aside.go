package recovery

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

const (
	// beforeRestorePrefix begins the name of a folder with all that a data directory held before a restore.
	beforeRestorePrefix = "before-restore-"
	// movingName is the name of that folder until it is complete.
	movingName = "before-restore.tmp"
	// joinOnlyFile keeps a node from founding a cluster, until it belongs to one.
	joinOnlyFile = "JOIN-ONLY"
)

// SetAside prepares a stopped node for a restore, on this node or on another. It moves the node's
// data into a new folder inside the data directory, and returns that folder, or "" if there was no
// data. Either way the node founds no cluster afterwards. It may be interrupted and repeated.
//
// Errors: datadir.ErrInUse, raftlog.ErrShared.
func SetAside(dir string) (folder string, err error) {
	defer func() { err = datadir.ExplainDenied(dir, err) }()
	held, err := nodeData(dir)
	if err != nil {
		return "", err
	}
	// A mistyped path such as /var may well have a folder "local" or "state".
	if len(held) > 0 && !has(dir, datadir.LockFile) && !has(dir, identity.FileName) {
		return "", fmt.Errorf("%s holds no node's data: give the data directory of a node", dir)
	}
	lock, err := datadir.LockStopped(dir)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if err := raftlog.CheckOwner(dir); err != nil {
		return "", err
	}
	if err := discardUnfinished(dir); err != nil {
		return "", err
	}
	return moveAside(dir)
}

// moveAside is SetAside in a data directory that is locked. If a part of the data cannot be moved, it puts the
// others back.
func moveAside(dir string) (folder string, err error) {
	wasJoinOnly, resumed := has(dir, joinOnlyFile), has(dir, movingName)
	note := "The data of this node was set aside for a restore. While this file exists, the node founds no cluster.\n"
	if err := datadir.WriteFile(filepath.Join(dir, joinOnlyFile), []byte(note)); err != nil {
		return "", err
	}
	held, err := nodeData(dir)
	if err != nil || len(held) == 0 && !resumed {
		return "", err
	}

	moving := filepath.Join(dir, movingName)
	moved, err := gather(dir, moving)
	if err != nil && !resumed {
		undoErr := putBack(dir, moving, moved, wasJoinOnly)
		if undoErr == nil {
			return "", fmt.Errorf("the data cannot be set aside, so it is left as it was: %w", err)
		}
		err = errors.Join(err, undoErr)
	}
	if err == nil {
		err = raftlog.EmptyPlace(dir)
	}
	if err != nil {
		return "", fmt.Errorf("set the data aside: %w: correct that, and repeat the command", err)
	}

	for at := time.Now().UTC(); ; at = at.Add(time.Second) {
		if name := beforeRestorePrefix + at.Format("20060102-150405"); !has(dir, name) {
			folder = filepath.Join(dir, name)
			return folder, ownfiles.Disk{}.Rename(moving, folder)
		}
	}
}

// gather fills a folder with a node's data, and returns the names that it has moved. A log on a disk of its own is
// only copied.
func gather(dir, folder string) (moved []string, _ error) {
	if err := errors.Join(os.MkdirAll(folder, 0o700), datadir.KeepOwners(dir, folder), fsync.Path(dir)); err != nil {
		return nil, fmt.Errorf("make a folder for the old data: %w", err)
	}
	if err := errors.Join(raftlog.CopyOutOfPlace(dir, folder), datadir.KeepOwners(dir, folder)); err != nil {
		return nil, err
	}

	held, err := nodeData(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range held {
		if raftlog.IsPlace(dir, name) {
			continue
		}

		path := filepath.Join(dir, name)
		if datadir.IsMount(path) {
			return moved, fmt.Errorf("%s is a mount point, which only the data directory and its log may be: move what it holds into the data directory, and unmount it", path)
		}
		if err := os.Rename(path, filepath.Join(folder, name)); err != nil {
			return moved, err
		}
		moved = append(moved, name)
	}
	return moved, fsync.Path(folder)
}

// putBack undoes a gather into a new folder, and the note that the node founds no cluster unless that was there before.
func putBack(dir, folder string, moved []string, wasJoinOnly bool) error {
	for _, name := range moved {
		if err := os.Rename(filepath.Join(folder, name), filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	if err := fsync.Path(dir); err != nil {
		return err
	}

	if err := os.RemoveAll(folder); err != nil || wasJoinOnly {
		return err
	}
	return NoteJoined(dir)
}

// nodeData names what a data directory holds of its node. That is all of ours, except for what
// belongs to the directory itself or to restores.
func nodeData(dir string) ([]string, error) {
	names, err := ownfiles.Disk{}.List(dir)
	if err != nil {
		return nil, fmt.Errorf("look at the data directory: %w", err)
	}
	staying := []string{datadir.LockFile, ".gitignore", joinOnlyFile, beforeRestorePrefix, movingName, stagingName, replacementName}
	return slices.DeleteFunc(names, func(name string) bool {
		return !ownfiles.AtTop(name) || raftlog.IsVacant(dir, name) ||
			slices.ContainsFunc(staying, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	}), nil
}

// beforeRestores returns the folders that SetAside has made in a data directory, the newest first.
func beforeRestores(dir string) (folders []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range slices.Backward(entries) {
		if e.IsDir() && strings.HasPrefix(e.Name(), beforeRestorePrefix) && ownfiles.AtTop(e.Name()) {
			folders = append(folders, filepath.Join(dir, e.Name()))
		}
	}
	return folders, err
}

// CheckMayFound returns an error if the node's data was set aside for a restore. The error says how to go on.
func CheckMayFound(dir string) error {
	if !has(dir, joinOnlyFile) {
		return nil
	}
	return fmt.Errorf("the data of this node was set aside for a restore: start the node on which `stemedb restore` has run, "+
		"or delete %s to allow a new cluster", filepath.Join(dir, joinOnlyFile))
}

// NoteJoined ends the wait that SetAside has begun, once the node's identity names a cluster.
func NoteJoined(dir string) error { return os.RemoveAll(filepath.Join(dir, joinOnlyFile)) }

func has(dir, name string) bool {
	_, err := os.Lstat(filepath.Join(dir, name))
	return err == nil
}
