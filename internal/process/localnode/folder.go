package localnode

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	usersFile     = "users"
	lastingFile   = "lasting"
	runningFile   = "running"
	addressFile   = "address"
	modelFile     = "model"
	keyFile       = "api-key"
	logFile       = "log"
	purgedFile    = "purged"
	recoveredFile = "recovered"
	toldFile      = "told"

	ignoreAll = "# This folder holds a StemeDB database and its keys, which do not belong in git.\n*\n"

	// A blocking lock could not be cancelled, so locks are tried at intervals: quickly while
	// somebody waits, and slowly while nothing is expected to happen.
	waitInterval = 10 * time.Millisecond
	idleInterval = 100 * time.Millisecond
)

// folder is where the users and the node of a data directory meet.
type folder string

func folderIn(dataDir string) folder { return folder(filepath.Join(dataDir, "local")) }

func (f folder) path(name string) string { return filepath.Join(string(f), name) }

func (f folder) open(name string) (*os.File, error) {
	return os.OpenFile(f.path(name), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
}

// create makes the folder, and hides the data directory from git. A node puts its files into folders
// with common names, so a directory in which those belong to something else, such as a project, is refused.
func (f folder) create() error {
	dataDir := filepath.Dir(string(f))
	for _, name := range []string{"state", "search", "audit"} {
		if exists(filepath.Join(dataDir, name)) && isNew(dataDir) {
			return fmt.Errorf("it is no data directory, but already has an entry %q: give a new or empty folder", name)
		}
	}
	if err := os.MkdirAll(string(f), 0o700); err != nil {
		return err
	}
	if path := filepath.Join(dataDir, ".gitignore"); !exists(path) {
		if err := atomicfile.WriteBytes(path, []byte(ignoreAll)); err != nil {
			return err
		}
	}
	return prepareKeys(dataDir)
}

// vacant reports whether no node runs or starts.
func (f folder) vacant() (bool, error) {
	running, err := os.Open(f.path(runningFile))
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	defer running.Close()
	return tryLock(running, shared)
}

// poll calls done until it returns true or fails, or ctx ends.
func poll(ctx context.Context, interval time.Duration, done func() (bool, error)) error {
	for range timing.NowAndTicks(ctx, interval) {
		if ok, err := done(); ok || err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}
