package ownfs

import (
	"errors"
	"io/fs"
	"os"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

// FS hides foreign files. It suits the folders below the top of a data directory.
type FS struct{ vfs.FS }

// Over hides the foreign files of a file system, or of the disk if that is nil.
func Over(files vfs.FS) FS {
	switch files := files.(type) {
	case nil:
		return FS{vfs.Default}
	case FS:
		return files
	}
	return FS{files}
}

// List implements vfs.FS.
func (f FS) List(dir string) ([]string, error) { return ownfiles.List(f.FS, dir) }

// RemoveAll implements vfs.FS.
func (f FS) RemoveAll(path string) error { return ownfiles.RemoveAll(f.FS, path) }

// Move is ownfiles.Move.
func (f FS) Move(from, to string) error { return ownfiles.Move(f.FS, from, to) }

// Link implements vfs.FS. Pebble copies a file that it cannot link, unless permission is denied. But that is
// how Linux says that a disk has no hard links.
func (f FS) Link(from, to string) error {
	err := f.FS.Link(from, to)
	if errors.Is(err, syscall.EPERM) {
		return &os.LinkError{Op: "link", Old: from, New: to, Err: errors.ErrUnsupported}
	}
	return err
}

// Stat implements vfs.FS. An abandoned folder is missing.
func (f FS) Stat(path string) (vfs.FileInfo, error) {
	info, err := f.FS.Stat(path)
	if err == nil && info.IsDir() && ownfiles.Abandoned(f.FS, path) {
		return nil, &fs.PathError{Op: "stat", Path: path, Err: fs.ErrNotExist}
	}
	return info, err
}
