package raftlog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/stemedb/stemedb/node/datadir"
)

// A copy of a data directory keeps its links, so it leads to the log of the original, and nothing in it says that it
// is the copy. So a linked place records its owner, which is the data directory on which a node last started.
// The record has two lines: the directory's path, and the datadir.FileID by which it is known after a rename.

// ErrShared means that a log on a disk of its own is, or may be, that of another data directory.
var ErrShared = errors.New("the raft log may be another node's")

// ownerPath is the record for a kind of log, or "" if that is not linked. A mount needs none, since a copy gets its content.
func ownerPath(dir, kind string) string {
	switch place := placeOf(dir, kind); {
	case place == "" || place == logPath(dir, kind):
		return ""
	case kind == WAL:
		return filepath.Join(place, "MEMBER") // a name that version 0.10 does not call foreign
	default:
		return place + ".member"
	}
}

// recordedOwner returns the path in the record of a linked place, and whether the record means this data directory.
func recordedOwner(dir, kind string) (owner string, own bool) {
	record, _ := os.ReadFile(ownerPath(dir, kind)) // without one, the place is nobody's
	owner, id, _ := strings.Cut(strings.TrimSpace(string(record)), "\n")
	self := datadir.FileID(dir)
	return owner, owner != "" && (id == self || datadir.FileID(owner) == self)
}

// otherOwner returns the recorded owner of a place if that is another data directory, and still links to it.
func otherOwner(dir, kind string) string {
	owner, own := recordedOwner(dir, kind)
	if own || owner == "" || datadir.FileID(ownerPath(owner, kind)) != datadir.FileID(ownerPath(dir, kind)) {
		return ""
	}
	return owner
}

// recordOwner makes a data directory the owner of a linked place, if the folder takes the record. A node must
// run without one too, and CheckOwner then says how to make it.
func recordOwner(dir, kind string) {
	path := ownerPath(dir, kind)
	owner, err := filepath.Abs(dir)
	if path == "" || err != nil {
		return
	}

	record := owner + "\n" + datadir.FileID(dir) + "\n"
	if old, _ := os.ReadFile(path); string(old) != record {
		_ = errors.Join(datadir.WriteFile(path, []byte(record)), datadir.KeepOwners(dir, path))
	}
}

// claimVacant takes the places that hold no log and are nobody else's.
func claimVacant(dir string) {
	for _, kind := range kinds {
		if vacant(dir, kind) && otherOwner(dir, kind) == "" {
			recordOwner(dir, kind)
		}
	}
}

// Claim makes a locked data directory, on which a node starts, the owner of the log that it links to.
//
// Errors: ErrShared while that log is open.
func Claim(dir string) error {
	if err := checkClosed(dir); err != nil {
		return err
	}

	for _, kind := range kinds {
		recordOwner(dir, kind)
	}
	return nil
}

// CheckOwner must precede a command that moves, replaces or removes the log of a locked data directory.
//
// Errors: ErrShared unless each linked place is the directory's own, or vacant and nobody else's.
func CheckOwner(dir string) error {
	claimVacant(dir)
	for _, kind := range kinds {
		link, place, record := logPath(dir, kind), placeOf(dir, kind), ownerPath(dir, kind)
		if owner := otherOwner(dir, kind); owner != "" {
			return fmt.Errorf("%w: %s leads to %s, which belongs to the data directory %s: if this is a copy of that, delete the link, "+
				"or replace it by a copy of the log", ErrShared, link, place, owner)
		}

		if _, own := recordedOwner(dir, kind); !own && record != "" && !vacant(dir, kind) {
			return fmt.Errorf("%w: %s leads to %s, and nothing says that it belongs to this data directory: if this is a copy, delete the link, "+
				"or replace it by a copy of the log; if it is the node's own, start the node once, or write the directory's full path into %s",
				ErrShared, link, place, record)
		}
	}
	return checkClosed(dir)
}

// checkClosed tries the file lock of a log in a place, which the lock of the data directory does not cover.
func checkClosed(dir string) error {
	for _, kind := range kinds {
		place := placeOf(dir, kind)
		if place == "" {
			continue
		}

		err := opening(func() error {
			db, err := bbolt.Open(pagesPath(dir, kind), 0, &bbolt.Options{ReadOnly: true, Timeout: time.Second})
			if err != nil {
				return err
			}
			return db.Close()
		})
		if errors.Is(err, bolterrors.ErrTimeout) { // a missing or damaged log is not open
			return fmt.Errorf("%w: %s leads to %s, which a running node has open: if this is a copy of its data directory, delete the link",
				ErrShared, logPath(dir, kind), place)
		}
	}
	return nil
}
