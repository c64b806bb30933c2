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
// Errors: datadir.ErrInUse.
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
	if err := discardUnfinished(dir); err != nil {
		return "", err
	}
	return moveAside(dir)
}

// moveAside is SetAside in a data directory that is locked.
func moveAside(dir string) (folder string, err error) {
	note := "The data of this node was set aside for a restore. While this file exists, the node founds no cluster.\n"
	if err := datadir.WriteFile(filepath.Join(dir, joinOnlyFile), []byte(note)); err != nil {
		return "", err
	}
	held, err := nodeData(dir)
	if err != nil || len(held) == 0 && !has(dir, movingName) {
		return "", err
	}
	moving := filepath.Join(dir, movingName)
	if err := errors.Join(os.MkdirAll(moving, 0o700), datadir.KeepOwners(dir, moving), fsync.Path(dir)); err != nil {
		return "", fmt.Errorf("make a folder for the old data: %w", err)
	}
	for _, name := range held {
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(moving, name)); err != nil {
			return "", fmt.Errorf("set the data aside: %w: correct that, and repeat the command", err)
		}
	}
	if err := fsync.Path(moving); err != nil {
		return "", err
	}
	for at := time.Now().UTC(); ; at = at.Add(time.Second) {
		if name := beforeRestorePrefix + at.Format("20060102-150405"); !has(dir, name) {
			folder = filepath.Join(dir, name)
			return folder, ownfiles.Disk{}.Rename(moving, folder)
		}
	}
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
		return !ownfiles.AtTop(name) || slices.ContainsFunc(staying, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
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
