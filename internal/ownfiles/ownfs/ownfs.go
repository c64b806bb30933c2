package ownfs

import (
	"io/fs"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/internal/ownfiles"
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

// Stat implements vfs.FS. An abandoned folder is missing.
func (f FS) Stat(path string) (vfs.FileInfo, error) {
	info, err := f.FS.Stat(path)
	if err == nil && info.IsDir() && ownfiles.Abandoned(f.FS, path) {
		return nil, &fs.PathError{Op: "stat", Path: path, Err: fs.ErrNotExist}
	}
	return info, err
}
