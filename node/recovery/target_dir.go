package recovery

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/stemedb/stemedb/internal/fsync"
	"github.com/stemedb/stemedb/internal/ownfiles"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

// stagingName is the folder in an empty data directory in which a restore
// builds; as long as it is there, the restore has not come to its end.
const stagingName = "restore.tmp"

// stagingPrefix begins the name of the folder beside a data directory in which
// the replacement of its data is built; the directory's own name follows.
const stagingPrefix = ".stemedb-restore-"

// restoreTarget is the folder in which a restore builds the state, and the data directory that it then becomes.
type restoreTarget struct {
	dataDir, staging string
	// inside says that staging lies in the data directory, which is otherwise empty;
	// else beside it.
	inside bool
	locked io.Closer // the lock of staging where it is to be the data directory
	done   bool
}

// replaces tells whether a restore replaces what the data directory, which is locked,
// holds. One with nothing of ours, or only what an interrupted restore has left, is not replaced.
//
// Errors: ErrNotEmpty if it may not be.
func replaces(dir string, may bool) (bool, error) {
	if Interrupted(dir) {
		return false, nil
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return false, fmt.Errorf("look at the data directory: %w", err)
	}
	var held []string
	for _, e := range entries {
		if e.Name() != datadir.LockFile && e.Name() != ".gitignore" && ownfiles.AtTop(e.Name()) {
			held = append(held, e.Name())
		}
	}
	if len(held) > 0 && !may {
		return false, fmt.Errorf("%w: %s holds %s and %d more: give an empty one, or --force, which renames it", ErrNotEmpty, dir, held[0], len(held)-1)
	}
	return len(held) > 0, nil
}

// chooseTarget makes the folder to build in, of a data directory that is locked. An
// earlier restore that was interrupted is cleared away.
func chooseTarget(dir string, replace bool) (*restoreTarget, error) {
	replace, err := replaces(dir, replace)
	if err != nil {
		return nil, err
	}
	p := &restoreTarget{dataDir: filepath.Clean(dir), staging: filepath.Join(dir, stagingName), inside: !replace}
	if replace {
		p.staging = filepath.Join(filepath.Dir(p.dataDir), stagingPrefix+filepath.Base(p.dataDir))
		if err := os.RemoveAll(p.staging); err != nil {
			return nil, fmt.Errorf("clear away an interrupted restore: %w", err)
		}
		if err := os.Mkdir(p.staging, 0o700); err != nil {
			return nil, fmt.Errorf("make a folder beside the data directory: %w", err)
		}
		if p.locked, err = datadir.Lock(p.staging); err != nil {
			return nil, errors.Join(err, p.abandon())
		}
		return p, nil
	}
	if Interrupted(dir) {
		// What is there came from the staging folder, which is cleared last.
		for _, name := range restoredNames() {
			err = errors.Join(err, ownfiles.RemoveAll(ownfiles.Disk{}, filepath.Join(dir, name)))
		}
		if err == nil {
			err = os.RemoveAll(p.staging)
		}
		if err != nil {
			return nil, fmt.Errorf("clear away an interrupted restore: %w", err)
		}
	}
	if err := os.Mkdir(p.staging, 0o700); err != nil {
		return nil, fmt.Errorf("make a folder in the data directory: %w", err)
	}
	return p, fsync.Path(dir)
}

// Interrupted tells whether a restore into an empty data directory did
// not come to its end.
func Interrupted(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, stagingName))
	return err == nil
}

// restoredNames are what a restore puts into a data directory, the identity last. Of
// the logs it is one.
func restoredNames() []string {
	return slices.Concat([]string{datadir.StateFolder, acts.FileName}, raftlog.Files(), []string{identity.FileName})
}

// abandon removes what was built.
func (p *restoreTarget) abandon() error {
	var errs []error
	if p.locked != nil {
		errs = append(errs, p.locked.Close())
	}
	if !p.done {
		errs = append(errs, os.RemoveAll(p.staging))
	}
	return errors.Join(errs...)
}

// commit puts what was built into its place.
func (p *restoreTarget) commit() (replaced string, err error) {
	if err := datadir.KeepOwners(p.dataDir, p.staging); err != nil {
		return "", err
	}
	if err := fsync.Path(p.staging); err != nil {
		return "", err
	}
	if !p.inside {
		return p.exchange()
	}
	for _, name := range restoredNames() {
		from := filepath.Join(p.staging, name)
		if _, err := os.Lstat(from); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := ownfiles.Move(ownfiles.Disk{}, from, filepath.Join(p.dataDir, name)); err != nil {
			return "", fmt.Errorf("put the restored data into its place: %w", err)
		}
	}
	if err := fsync.Path(p.dataDir); err != nil {
		return "", err
	}
	if err := os.RemoveAll(p.staging); err != nil { // from here on the directory counts
		return "", fmt.Errorf("put the restored data into its place: %w", err)
	}
	p.done = true
	return "", fsync.Path(p.dataDir)
}

// exchange swaps the staging folder and the data directory in one step. The staging
// folder has by then the name that the old data is to have, so that this is never left
// in a place where nobody looks for it.
func (p *restoreTarget) exchange() (replaced string, err error) {
	replaced = p.dataDir + replacedInfix + time.Now().UTC().Format("20060102-150405.000")
	if err := os.Rename(p.staging, replaced); err != nil {
		return "", fmt.Errorf("name the place of the old data: %w", err)
	}
	p.staging = replaced
	if err := exchangeDirs(replaced, p.dataDir); err != nil {
		return "", fmt.Errorf("exchange %s for the restored data: %w: the file system cannot do that, or the directory is a mount point: restore into a new directory, without --force", p.dataDir, err)
	}
	p.done = true
	return replaced, errors.Join(fsync.Path(filepath.Dir(p.dataDir)), p.locked.Close())
}
