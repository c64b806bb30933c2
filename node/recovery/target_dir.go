package recovery

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

const (
	// stagingName is the folder from which a restore fills a data directory. While it is there, the
	// log and the state beside it are parts of an unfinished restore, which the next one deletes.
	stagingName = "restore.tmp"
	// replacementName is the name of that folder while the old data is still in place, and can be served.
	replacementName = "restore.new"
)

// restoreTarget is a data directory, and the folder in it in which a restore builds the node.
type restoreTarget struct{ dataDir, staging string }

// replaces tells whether a restore has to set aside what a locked data directory holds.
//
// Errors: ErrNotEmpty if it may not.
func replaces(dir string, may bool) (bool, error) {
	if has(dir, stagingName) {
		return false, nil
	}
	held, err := nodeData(dir)
	if err != nil {
		return false, err
	}
	if len(held) > 0 && !may {
		return false, fmt.Errorf("%w: %s holds %s and %d more: give an empty one, or --force, which sets the data aside", ErrNotEmpty, dir, held[0], len(held)-1)
	}
	return len(held) > 0 || has(dir, movingName), nil
}

// chooseTarget makes the folder to build in, in a data directory that is locked.
func chooseTarget(dir string, replace bool) (*restoreTarget, error) {
	replace, err := replaces(dir, replace)
	if err != nil {
		return nil, err
	}
	if err := raftlog.CheckOwner(dir); err != nil {
		return nil, err
	}
	if err := discardUnfinished(dir); err != nil {
		return nil, err
	}
	p := &restoreTarget{dataDir: dir, staging: filepath.Join(dir, stagingName)}
	if replace {
		p.staging = filepath.Join(dir, replacementName)
	}
	if err := os.Mkdir(p.staging, 0o700); err != nil {
		return nil, fmt.Errorf("make a folder in the data directory: %w", err)
	}
	return p, fsync.Path(dir)
}

// discardUnfinished removes what a restore has built if it did not come to its end.
func discardUnfinished(dir string) error {
	// Only a node that runs makes its key, so somebody has put a node's data back. It may be the only copy.
	if has(dir, stagingName) && has(dir, datadir.KeyFile) {
		return fmt.Errorf("%w: %s holds a node's data beside an unfinished restore: delete %s, and then start the node or repeat the command",
			ErrNotEmpty, dir, filepath.Join(dir, stagingName))
	}
	err := os.RemoveAll(filepath.Join(dir, replacementName))
	if has(dir, stagingName) {
		err = errors.Join(err, raftlog.Discard(dir))
		for _, name := range restoredNames() {
			err = errors.Join(err, ownfiles.RemoveAll(ownfiles.Disk{}, filepath.Join(dir, name)))
		}
		if err == nil {
			err = os.RemoveAll(filepath.Join(dir, stagingName))
		}
	}
	if err != nil {
		return fmt.Errorf("clear away an unfinished restore: %w", err)
	}
	return nil
}

// Interrupted tells whether Restore or SetAside has left a data directory with only a part of a node.
func Interrupted(dir string) bool { return has(dir, stagingName) || has(dir, movingName) }

// restoredNames are what a restore puts into a data directory after the log, the identity last.
func restoredNames() []string { return []string{datadir.StateFolder, acts.FileName, identity.FileName} }

// commit puts what was built into its place. It returns the folder with the data that was there, if any.
func (p *restoreTarget) commit() (replaced string, err error) {
	if err := errors.Join(datadir.KeepOwners(p.dataDir, p.staging), fsync.Path(p.staging)); err != nil {
		return "", err
	}
	staging := filepath.Join(p.dataDir, stagingName)
	if p.staging != staging {
		if replaced, err = moveAside(p.dataDir); err != nil {
			return "", err
		}
		err = ownfiles.Disk{}.Rename(p.staging, staging)
	}
	if err == nil {
		err = raftlog.MoveIn(staging, p.dataDir)
	}
	for _, name := range restoredNames() {
		if err == nil && has(staging, name) {
			err = ownfiles.Move(ownfiles.Disk{}, filepath.Join(staging, name), filepath.Join(p.dataDir, name))
		}
	}
	if err == nil {
		err = fsync.Path(p.dataDir)
	}
	if err == nil {
		err = os.RemoveAll(staging) // from here on the directory counts
	}
	if err != nil {
		return "", fmt.Errorf("put the restored data into its place: %w", err)
	}
	return replaced, errors.Join(NoteJoined(p.dataDir), fsync.Path(p.dataDir))
}
