package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"github.com/stemedb/stemedb/internal/files/fsync"
)

// walFiles creates and opens segments. raft-wal's own version does not sync a segment's
// name if the first attempt fails or the process was killed before, and leaves a file
// behind if it cannot create it completely; the next attempt then fails because the name
// is taken.
type walFiles struct {
	types.VFS
	noSync bool
}

// Create implements types.VFS. It preallocates the segment if the disk has room.
func (f walFiles) Create(dir, name string, size uint64) (types.WritableFile, error) {
	file, err := f.VFS.Create(dir, name, size)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		file, err = f.VFS.Create(dir, name, 0)
	}
	if err != nil {
		return nil, err
	}
	return &walFile{WritableFile: file, dir: dir, filler: newFiller(dir, name), noSync: f.noSync}, nil
}

// ListDir implements types.VFS. raft-wal calls a log corrupt if it cannot read the name of a file
// that ends in .wal, so it gets to see no foreign ones.
func (walFiles) ListDir(dir string) ([]string, error) { return ownNames(dir) }

// OpenWriter implements types.VFS.
func (f walFiles) OpenWriter(dir, name string) (types.WritableFile, error) {
	file, err := f.VFS.OpenWriter(dir, name)
	if err != nil {
		return nil, err
	}
	return &walFile{WritableFile: file, dir: dir, filler: newFiller(dir, name), noSync: f.noSync}, nil
}

// walFile is a segment that is open for writing.
type walFile struct {
	types.WritableFile
	dir    string
	filler filler
	named  bool // its name was synced
	noSync bool
}

// Sync implements types.WritableFile.
func (f *walFile) Sync() error {
	if f.noSync {
		return nil
	}
	if err := f.WritableFile.Sync(); err != nil || f.named {
		return err
	}
	err := fsync.Path(f.dir)
	f.named = err == nil
	return err
}

// walMeta is raft-wal's list of segments and its stable store.
type walMeta struct {
	metadb.BoltMetaDB
	filer        *segment.Filer
	end          logEnd
	firstSegment uint64
}

// walMetaPath is its file, which exists if there is a log.
func walMetaPath(dir string) string { return filepath.Join(dir, metadb.FileName) }

// Load implements types.MetaStore. If the process was killed after the append that seals a
// segment, and before the next segment was added to the list, the list ends with a sealed
// segment, and raft-wal would refuse every append. Load completes the list. A seal that
// was written only in part is removed.
func (m *walMeta) Load(dir string) (types.PersistentState, error) {
	state, err := m.BoltMetaDB.Load(dir)
	if err != nil || len(state.Segments) == 0 {
		state.NextSegmentID = max(state.NextSegmentID, m.firstSegment)
		return state, err
	}
	tail := &state.Segments[len(state.Segments)-1]
	if !tail.SealTime.IsZero() {
		return state, nil
	}
	path := filepath.Join(dir, segment.FileName(*tail))
	if m.end, err = readLogEnd(path); err != nil {
		return state, err
	}
	seal, last, err := m.seal(*tail)
	if err != nil || seal == 0 {
		return state, err
	}
	intact, err := intactSeal(path, seal, last+1-tail.BaseIndex)
	if err != nil {
		return state, fmt.Errorf("look at the end of the segment %s: %w", path, err)
	}
	if !intact {
		return state, removeSeal(path, seal)
	}
	now := time.Now()
	tail.SealTime, tail.MaxIndex, tail.IndexStart = now, last, seal
	state.Segments = append(state.Segments, types.SegmentInfo{
		ID: state.NextSegmentID, BaseIndex: last + 1, MinIndex: last + 1, Codec: tail.Codec, SizeLimit: tail.SizeLimit, CreateTime: now,
	})
	state.NextSegmentID++
	return state, m.CommitState(state)
}

// seal returns the offset of a segment's index, 0 if it has none, and its last entry.
func (m *walMeta) seal(tail types.SegmentInfo) (start, last uint64, err error) {
	w, err := m.filer.RecoverTail(tail)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, 0, nil // not created yet
	}
	if err != nil {
		return 0, 0, err
	}
	_, start, err = w.Sealed()
	return start, w.LastIndex(), errors.Join(err, w.Close())
}

// frameHeader is the size of a frame's header: the type in the first byte, and the length,
// or the checksum of a commit, in the last four.
const frameHeader = 8

// intactSeal reports whether the index of a segment with so many entries, and the commit
// after it, were written completely.
func intactSeal(path string, start, entries uint64) (intact bool, err error) {
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	frame := func(at uint64, kind uint8) (length uint64, ok bool) {
		var head [frameHeader]byte
		if _, err := file.ReadAt(head[:], int64(at)); err != nil {
			return 0, false
		}
		return uint64(binary.LittleEndian.Uint32(head[4:])), head[0] == kind
	}
	length, ok := frame(start-frameHeader, segment.FrameIndex)
	if !ok || length != 4*entries {
		return false, nil
	}
	if _, ok := frame((start+length+frameHeader-1)/frameHeader*frameHeader, segment.FrameCommit); !ok {
		return false, nil
	}
	offsets := make([]byte, length)
	if _, err := file.ReadAt(offsets, int64(start)); err != nil {
		return false, err
	}
	for ; len(offsets) > 0; offsets = offsets[4:] {
		if _, ok := frame(uint64(binary.LittleEndian.Uint32(offsets)), segment.FrameEntry); !ok {
			return false, nil
		}
	}
	return true, nil
}

// removeSeal overwrites the header of an index, so that the segment ends before it.
func removeSeal(path string, start uint64) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("take away the unfinished end of the segment %s: %w", path, err)
	}
	_, err = file.WriteAt(make([]byte, frameHeader), int64(start-frameHeader))
	if err == nil {
		err = file.Sync()
	}
	err = errors.Join(err, file.Close())
	if err != nil {
		return fmt.Errorf("take away the unfinished end of the segment %s: %w", path, err)
	}
	return nil
}
