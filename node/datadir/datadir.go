package datadir

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

// ErrInUse means that another process holds the data directory.
var ErrInUse = errors.New("data directory is in use by another process")

const (
	// LockFile is the name of the file that is locked.
	LockFile = "LOCK"

	// KeyFile holds the node's signing key.
	KeyFile = "node.key"
	// StateFolder is the name of the folder that has the state.
	StateFolder = "state"
	// SearchFolder holds the search index, which is derived from the state.
	SearchFolder = "search"
	// DisputesFile and ProofsFile are caches of what is derived from the state.
	DisputesFile = "disputes.cache"
	ProofsFile   = "proofs.cache"
)

// Lock makes the directory if needed and locks it against other processes until the
// returned lock is closed or the process ends.
//
// Errors: ErrInUse.
func Lock(dir string) (io.Closer, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("make data directory: %w", err)
	}
	lock, err := vfs.Default.Lock(filepath.Join(dir, LockFile))
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("lock the data directory: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s (%w): stop that process or give another --data-dir; if it is a server, use stemectl with its --url instead", ErrInUse, dir, err)
	}
	return lock, nil
}

// stoppedLock is the lock of a data directory that a command works on.
type stoppedLock struct {
	io.Closer
	dir string
}

// LockStopped locks the data directory of a node that does not run, for a command. What
// is made there until the lock is closed is the directory owner's then, whoever runs
// the command.
//
// Errors: ErrInUse.
func LockStopped(dir string) (io.Closer, error) {
	lock, err := Lock(dir)
	if err != nil {
		return nil, err
	}
	// The lock's file at once: the node opens it first, also after a kill.
	if err := KeepOwners(dir, filepath.Join(dir, LockFile)); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return stoppedLock{lock, dir}, nil
}

// Close implements io.Closer.
func (l stoppedLock) Close() error {
	return errors.Join(KeepOwners(l.dir, l.dir), l.Closer.Close())
}

// WarnOfForeign logs which files in a data directory are not ours, and so are ignored.
func WarnOfForeign(dir string, log *slog.Logger) {
	if warning := ownfiles.Ignored(dir); warning != "" {
		log.Warn(warning)
	}
}

// WriteFile replaces a small file so that after a crash either the old or the new
// content is there.
func WriteFile(path string, content []byte) error {
	err := atomicfile.WriteBytes(path, content)
	if err == nil {
		err = fsync.Path(filepath.Dir(path))
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}
