package raftlog

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft-wal/types"
)

// Holder notices when the files that a log has open lose their names.
type Holder interface {
	// Hold is told of a file that the log has opened for writing, and Release before the log closes,
	// renames or removes it.
	Hold(path string) error
	Release(path string)
	// Check returns an error if the directory is no longer the log's own, so that nothing in it may
	// be opened or changed by its name.
	Check() error
}

// noHolder is that of a log that nobody watches.
type noHolder struct{}

func (noHolder) Hold(string) error { return nil }
func (noHolder) Release(string)    {}
func (noHolder) Check() error      { return nil }

func (o Options) holder() Holder {
	if o.Holder == nil {
		return noHolder{}
	}
	return o.Holder
}

// pagesPath is the bbolt file of a log of a kind: the whole log, or its list of segments.
func pagesPath(dir, kind string) string {
	if kind == WAL {
		return walMetaPath(walPath(dir))
	}
	return boltPath(dir)
}

// heldSegments tells a Holder of the segments that are written.
type heldSegments struct {
	types.VFS
	holder Holder
}

// Create implements types.VFS.
func (h heldSegments) Create(dir, name string, size uint64) (types.WritableFile, error) {
	if err := h.holder.Check(); err != nil {
		return nil, err
	}
	file, err := h.VFS.Create(dir, name, size)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(dir, name)
	if err := h.holder.Hold(path); err != nil { // the name must be free for the next attempt
		return nil, errors.Join(err, file.Close(), os.Remove(path))
	}
	return heldSegment{file, h.holder, path}, nil
}

// OpenWriter implements types.VFS.
func (h heldSegments) OpenWriter(dir, name string) (types.WritableFile, error) {
	file, err := h.VFS.OpenWriter(dir, name)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(dir, name)
	if err := h.holder.Hold(path); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return heldSegment{file, h.holder, path}, nil
}

// Delete implements types.VFS.
func (h heldSegments) Delete(dir, name string) error {
	if err := h.holder.Check(); err != nil {
		return err
	}
	h.holder.Release(filepath.Join(dir, name))
	return h.VFS.Delete(dir, name)
}

type heldSegment struct {
	types.WritableFile
	holder Holder
	path   string
}

// Close implements io.Closer.
func (s heldSegment) Close() error {
	s.holder.Release(s.path)
	return s.WritableFile.Close()
}
