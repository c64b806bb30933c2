package raftlog

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/segment"

	"github.com/stemedb/stemedb/internal/files/fsync"
)

// defaultSegment is the default segment size in bytes. Removing old entries frees disk
// space in steps of this size. It is a quarter of raft-wal's own default, because each segment
// is preallocated, and a new one begins whenever a new leader truncates the log.
const defaultSegment = 16 << 20

// walStore is a log in segments (hashicorp/raft-wal). Term and vote are in a small bbolt
// file beside them.
//
// After a failed change of segments, for want of space for example, raft-wal refuses every
// further append; after a failed removal of entries, it may take an open segment for a
// sealed one. The files are intact in both cases, and only the state in memory is wrong.
// So the store opens them again before the next write.
type walStore struct {
	dir string
	o   Options

	writes sync.Mutex // held by every write
	doubt  bool       // the files must be opened again before the next write
	unsure bool       // they were, and nothing was appended since

	end logEnd // as of the first time that the log was opened

	mu  sync.RWMutex // guards log
	log *wal.WAL     // nil if it could not be opened again
}

// openWAL opens or creates the log in a folder.
func openWAL(dir string, o Options) (*walStore, error) {
	if o.SegmentBytes == 0 {
		o.SegmentBytes = defaultSegment
	}
	if o.files == nil {
		o.files = diskFiles()
	}
	switch err := os.Mkdir(dir, 0o700); {
	case err == nil:
		if err := fsync.Path(filepath.Dir(dir)); err != nil {
			return nil, err
		}
	case !errors.Is(err, fs.ErrExist):
		return nil, fmt.Errorf("make the folder of the raft log: %w", err)
	}
	s := &walStore{dir: dir, o: o}
	meta, err := s.open()
	if err != nil {
		return nil, err
	}
	s.end = meta.end
	return s, nil
}

func (s *walStore) open() (*walMeta, error) {
	filer := segment.NewFiler(s.dir, heldSegments{walFiles{VFS: s.o.files, noSync: s.o.NoSync}, s.o.holder()})
	meta := &walMeta{filer: filer, firstSegment: s.o.firstSegment}
	var log *wal.WAL
	err := guarded(func() (err error) { // after a panic too, the list must be closed, or it stays locked
		log, err = wal.Open(s.dir, wal.WithSegmentFiler(filer), wal.WithMetaStore(meta), wal.WithSegmentSize(s.o.SegmentBytes), wal.WithLogger(s.o.Logger))
		return err
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open the raft log %s: %w", s.dir, err), meta.Close())
	}
	s.log = log
	return meta, nil
}

// current returns the log, which stays open until done is called.
func (s *walStore) current() (log *wal.WAL, done func(), err error) {
	s.mu.RLock()
	if s.log == nil {
		s.mu.RUnlock()
		return nil, nil, errLogClosed
	}
	return s.log, s.mu.RUnlock, nil
}

// errLogClosed is returned while the files could not be opened again.
var errLogClosed = errors.New("the raft log could not be opened again")

// write makes a change, after opening the files again if an earlier one left them in
// doubt. doubtful reports whether an error of this change does.
func (s *walStore) write(change func(*wal.WAL) error, doubtful func(error) bool) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	if s.doubt {
		if err := s.reopen(); err != nil {
			return err
		}
		s.doubt, s.unsure = false, true
	}
	log, done, err := s.current()
	if err != nil {
		return err
	}
	defer done()
	if err = change(log); err != nil {
		s.doubt = doubtful(err)
	}
	return err
}

func (s *walStore) reopen() error {
	if err := s.o.holder().Check(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if log := s.log; log != nil {
		s.log = nil
		if err := log.Close(); err != nil {
			return fmt.Errorf("close the raft log, to open it anew: %w", err)
		}
	}
	_, err := s.open()
	return err
}

// StoreLogs implements raft.LogStore. A failed append leaves the log as it was, unless it
// needed a new segment.
func (s *walStore) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	return s.write(func(log *wal.WAL) error {
		if s.unsure {
			// Entries that were written but not synced are back, and have to be written
			// again: nobody knows whether they are on the disk.
			last, err := log.LastIndex()
			if err == nil && last >= logs[0].Index {
				err = log.DeleteRange(logs[0].Index, last)
			}
			if err != nil {
				return err
			}
		}
		err := log.StoreLogs(logs)
		s.unsure = s.unsure && err != nil
		return err
	}, func(err error) bool {
		return s.unsure || errors.Is(err, wal.ErrSealed) || errors.Is(err, fs.ErrExist)
	})
}

// StoreLog implements raft.LogStore.
func (s *walStore) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

// DeleteRange implements raft.LogStore.
func (s *walStore) DeleteRange(minimum, maximum uint64) error {
	return s.write(func(log *wal.WAL) error { return log.DeleteRange(minimum, maximum) }, func(error) bool { return true })
}

// pinSegments keeps the segments of a log open until release is called. raft-wal removes segments
// while appends wait, and most of that time, 5 to 15 ms for each, goes into freeing their blocks.
// For a file that is open, that happens when it is closed. What cannot be opened is freed at once.
func pinSegments(dir string) (release func()) {
	var pinned []*os.File
	names, _ := segmentFiles(dir)
	for name := range names {
		if file, err := os.Open(filepath.Join(walPath(dir), name)); err == nil {
			pinned = append(pinned, file)
		}
	}
	return func() {
		for _, file := range pinned {
			file.Close()
		}
	}
}

// Set implements raft.StableStore.
func (s *walStore) Set(key, value []byte) error {
	return s.write(func(log *wal.WAL) error { return log.Set(key, value) }, func(error) bool { return false })
}

// SetUint64 implements raft.StableStore.
func (s *walStore) SetUint64(key []byte, value uint64) error {
	return s.write(func(log *wal.WAL) error { return log.SetUint64(key, value) }, func(error) bool { return false })
}

// GetLog implements raft.LogStore. raft-wal itself still returns entries that were removed
// from the beginning of the last segment.
func (s *walStore) GetLog(index uint64, entry *raft.Log) error {
	log, done, err := s.current()
	if err != nil {
		return err
	}
	defer done()
	if first, err := log.FirstIndex(); err != nil {
		return err
	} else if index < first {
		return raft.ErrLogNotFound
	}
	return log.GetLog(index, entry)
}

// FirstIndex implements raft.LogStore.
func (s *walStore) FirstIndex() (uint64, error) { return read(s, (*wal.WAL).FirstIndex) }

// LastIndex implements raft.LogStore.
func (s *walStore) LastIndex() (uint64, error) { return read(s, (*wal.WAL).LastIndex) }

// Get implements raft.StableStore.
func (s *walStore) Get(key []byte) ([]byte, error) {
	return read(s, func(log *wal.WAL) ([]byte, error) { return log.Get(key) })
}

// GetUint64 implements raft.StableStore.
func (s *walStore) GetUint64(key []byte) (uint64, error) {
	return read(s, func(log *wal.WAL) (uint64, error) { return log.GetUint64(key) })
}

func read[T any](s *walStore, get func(*wal.WAL) (T, error)) (value T, err error) {
	log, done, err := s.current()
	if err != nil {
		return value, err
	}
	defer done()
	return get(log)
}

// Close implements io.Closer.
func (s *walStore) Close() error {
	s.writes.Lock()
	defer s.writes.Unlock()
	log, done, err := s.current()
	if err != nil {
		return nil // closed already
	}
	defer done()
	return log.Close()
}
