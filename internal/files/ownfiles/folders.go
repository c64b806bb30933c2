package ownfiles

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/stemedb/stemedb/internal/files/fsync"
)

// FS is a file system, such as Disk or one of Pebble's.
type FS interface {
	List(dir string) ([]string, error)
	MkdirAll(dir string, perm os.FileMode) error
	Remove(path string) error
	Rename(from, to string) error
}

// Disk is the file system of the machine. Its renames are durable.
type Disk struct{}

// List implements FS.
func (Disk) List(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

// MkdirAll implements FS.
func (Disk) MkdirAll(dir string, perm os.FileMode) error { return os.MkdirAll(dir, perm) }

// Remove implements FS.
func (Disk) Remove(path string) error { return os.Remove(path) }

// Rename implements FS.
func (Disk) Rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return fsync.Path(filepath.Dir(to))
}

// List returns the sorted names of what is ours in a folder below the top of a data directory.
func List(files FS, dir string) ([]string, error) {
	names, err := files.List(dir)
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool {
		return !Inner(name) || innerFolders.MatchString(name) && Abandoned(files, filepath.Join(dir, name))
	}), err
}

// Abandoned reports whether a path is a folder that is only there because it holds something foreign.
func Abandoned(files FS, path string) bool {
	names, err := files.List(path)
	return err == nil && len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool {
		return innerFiles.MatchString(name) || innerFolders.MatchString(name) && !Abandoned(files, filepath.Join(path, name))
	})
}

// Exists reports whether one of our files or folders is on the disk, and not abandoned.
func Exists(path string) (bool, error) {
	_, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil && !Abandoned(Disk{}, path), err
}

// RemoveAll removes one of our files, or one of our folders with all that is ours in it.
func RemoveAll(files FS, path string) error {
	refused := files.Remove(path)
	if refused == nil || errors.Is(refused, fs.ErrNotExist) {
		return nil
	}
	names, err := List(files, path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return refused
	}
	for _, name := range names {
		err = errors.Join(err, RemoveAll(files, filepath.Join(path, name)))
	}
	if err != nil {
		return err
	}
	if err := files.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) && !Abandoned(files, path) {
		return err
	}
	return nil
}

// Move renames one of our files or folders. That takes one step, unless the folder holds something
// foreign or the target is there already. Then our files move one by one, in the order of their names.
func Move(files FS, from, to string) error {
	if _, noFolder := files.List(to); noFolder != nil && len(foreignWithin(files, from)) == 0 {
		return files.Rename(from, to)
	}
	names, err := List(files, from)
	if err == nil {
		err = files.MkdirAll(to, 0o700)
	}
	for i := 0; i < len(names) && err == nil; i++ {
		err = Move(files, filepath.Join(from, names[i]), filepath.Join(to, names[i]))
	}
	if err != nil {
		return err
	}
	return RemoveAll(files, from)
}
