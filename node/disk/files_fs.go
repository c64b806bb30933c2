package disk

import (
	"errors"
	"io"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// FS is the machine's file system for as long as the files are not lost. After that it opens and
// changes nothing, because the names may belong to somebody else's files.
func (f *Files) FS() vfs.FS { return ownFS{vfs.Default, f} }

// HoldingFS is FS, and also holds the folder of each database while that is open.
func (f *Files) HoldingFS() vfs.FS { return holdingFS{ownFS{vfs.Default, f}} }

type ownFS struct {
	vfs.FS
	files *Files
}

// begin returns why an operation must not be made, or nil.
func (o ownFS) begin() error {
	if o.files != nil && o.files.BeforeOperation != nil {
		o.files.BeforeOperation()
	}
	return o.files.Check()
}

func (o ownFS) change(do func() error) error {
	if err := o.begin(); err != nil {
		return err
	}
	return do()
}

func (o ownFS) open(do func() (vfs.File, error)) (vfs.File, error) {
	if err := o.begin(); err != nil {
		return nil, err
	}
	return do()
}

// Create implements vfs.FS.
func (o ownFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return o.open(func() (vfs.File, error) { return o.FS.Create(name, category) })
}

// Open implements vfs.FS. A copy may have other content under the same name.
func (o ownFS) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	return o.open(func() (vfs.File, error) { return o.FS.Open(name, options...) })
}

// OpenReadWrite implements vfs.FS.
func (o ownFS) OpenReadWrite(name string, category vfs.DiskWriteCategory, options ...vfs.OpenOption) (vfs.File, error) {
	return o.open(func() (vfs.File, error) { return o.FS.OpenReadWrite(name, category, options...) })
}

// ReuseForWrite implements vfs.FS.
func (o ownFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return o.open(func() (vfs.File, error) { return o.FS.ReuseForWrite(from, to, category) })
}

// Link implements vfs.FS.
func (o ownFS) Link(from, to string) error {
	return o.change(func() error { return o.FS.Link(from, to) })
}

// Rename implements vfs.FS.
func (o ownFS) Rename(from, to string) error {
	return o.change(func() error { return o.FS.Rename(from, to) })
}

// Remove implements vfs.FS.
func (o ownFS) Remove(name string) error {
	return o.change(func() error { return o.FS.Remove(name) })
}

// RemoveAll implements vfs.FS.
func (o ownFS) RemoveAll(name string) error {
	return o.change(func() error { return o.FS.RemoveAll(name) })
}

// MkdirAll implements vfs.FS.
func (o ownFS) MkdirAll(dir string, mode os.FileMode) error {
	return o.change(func() error { return o.FS.MkdirAll(dir, mode) })
}

// Lock implements vfs.FS.
func (o ownFS) Lock(name string) (io.Closer, error) {
	if err := o.begin(); err != nil {
		return nil, err
	}
	return o.FS.Lock(name)
}

// Unwrap implements vfs.FS.
func (o ownFS) Unwrap() vfs.FS { return o.FS }

type holdingFS struct{ ownFS }

// Lock implements vfs.FS. Pebble locks a file in its folder while it is open. That file itself
// cannot be held: closing any handle of it would end the lock.
func (h holdingFS) Lock(name string) (io.Closer, error) {
	lock, err := h.ownFS.Lock(name)
	if err != nil {
		return nil, err
	}
	dir := h.PathDir(name)
	if err := h.files.Hold(dir); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return heldLock{lock, h.files, dir}, nil
}

type heldLock struct {
	io.Closer
	files *Files
	dir   string
}

// Close implements io.Closer.
func (l heldLock) Close() error {
	l.files.Release(l.dir)
	return l.Closer.Close()
}
