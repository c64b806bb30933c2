package raftlog

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/segment"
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
	// Overwritten is told of a file that no longer ends as the log has left it, as after an older
	// copy was written into it. It returns the error with which the write is refused.
	Overwritten(path string) error
}

// noHolder is that of a log that nobody watches.
type noHolder struct{}

func (noHolder) Hold(string) error        { return nil }
func (noHolder) Release(string)           {}
func (noHolder) Check() error             { return nil }
func (noHolder) Overwritten(string) error { return nil }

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

// appendHeld appends entries, unless a Bolt log has lost the one before them. bbolt would go on
// from an older copy that was written into its file, and leave a gap.
func (s *Store) appendHeld(logs []*raft.Log) error {
	if s.o.Holder != nil && s.bolt() != nil && len(logs) > 0 && s.sizes.has(logs[0].Index-1) {
		if last, err := s.LastIndex(); err == nil && last != 0 && last < logs[0].Index-1 {
			return s.o.Holder.Overwritten(boltPath(s.dir))
		}
	}
	return s.engine.StoreLogs(logs)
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
	return &heldSegment{WritableFile: file, holder: h.holder, path: path}, nil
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
	return &heldSegment{WritableFile: file, holder: h.holder, path: path}, nil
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
	end    int64 // of the last write, 0 if that is not known
	last   [frameHeader]byte
}

// WriteAt implements io.WriterAt. Every append ends with the frame of a commit. An older copy has
// nothing in that place, and no start would read beyond it.
func (s *heldSegment) WriteAt(p []byte, at int64) (int, error) {
	if at == s.end && at >= frameHeader {
		_, err := s.ReadAt(s.last[:], at-frameHeader)
		if errors.Is(err, io.EOF) || err == nil && s.last == [frameHeader]byte{} {
			if err := s.holder.Overwritten(s.path); err != nil {
				return 0, err
			}
		}
	}
	n, err := s.WritableFile.WriteAt(p, at)
	s.end = 0
	if err == nil && n >= frameHeader && p[n-frameHeader] == segment.FrameCommit {
		s.end = at + int64(n)
	}
	return n, err
}

// Close implements io.Closer.
func (s *heldSegment) Close() error {
	s.holder.Release(s.path)
	return s.WritableFile.Close()
}
