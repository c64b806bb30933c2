//go:build linux || darwin

package client

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// renameUnlessExists renames a file within its folder, or returns fs.ErrExist. A lock on the folder keeps two
// callers from both finding the name free, and the system releases it however a process ends.
func renameUnlessExists(from, to string) error {
	folder, err := os.Open(filepath.Dir(to))
	if err != nil {
		return err
	}
	defer folder.Close()
	err = syscall.EINTR
	for errors.Is(err, syscall.EINTR) {
		err = syscall.Flock(int(folder.Fd()), syscall.LOCK_EX)
	}
	if err != nil {
		return &fs.PathError{Op: "lock", Path: folder.Name(), Err: err}
	}
	_, err = os.Lstat(to)
	switch {
	case err == nil:
		return &fs.PathError{Op: "create", Path: to, Err: fs.ErrExist}
	case errors.Is(err, fs.ErrNotExist):
		return os.Rename(from, to)
	}
	return err
}
