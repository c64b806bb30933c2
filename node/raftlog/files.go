package raftlog

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

// The files of a log in a data directory.
func boltPath(dir string) string { return filepath.Join(dir, "raft.db") }
func walPath(dir string) string  { return filepath.Join(dir, "raft-wal") }

// SegmentFolder is where a WAL log has its segments. A Bolt log has no such folder.
func (s *Store) SegmentFolder() string { return cmp.Or(placeOf(s.dir, WAL), walPath(s.dir)) }

// Files are the names of everything in a data directory that belongs to the log, whatever
// its kind.
func Files() []string {
	return []string{filepath.Base(boltPath("")), filepath.Base(walPath("")), filepath.Base(committedPath(""))}
}

// logPath is the file or folder of a log of a kind.
func logPath(dir, kind string) string {
	if kind == WAL {
		return walPath(dir)
	}
	return boltPath(dir)
}

// KindOf is the kind of log in a data directory, empty if there is none.
func KindOf(dir string) (string, error) {
	var there []string
	for kind, path := range map[string]string{Bolt: boltPath(dir), WAL: walMetaPath(walPath(dir))} {
		switch _, err := os.Stat(path); {
		case vacant(dir, kind):
		case err == nil, kind == Bolt && exists(journalPath(dir)):
			there = append(there, kind)
		case !errors.Is(err, fs.ErrNotExist):
			return "", fmt.Errorf("look for the raft log: %w", err)
		}
	}
	switch len(there) {
	case 0:
		return "", nil
	case 1:
		return there[0], nil
	}
	return "", fmt.Errorf("%w: %s holds two logs: a conversion was interrupted at its end; run `stemedb convert-log` again", ErrKind, dir)
}

// KindOfRemains is KindOf for a folder whose log may have lost files. It is empty if nothing tells.
func KindOfRemains(dir string) string {
	kind, _ := KindOf(dir) // empty after an error
	if kind == "" && hasSegments(dir) {
		return WAL
	}
	return kind
}

// walName matches the names of segments and of their list.
var walName = regexp.MustCompile(`^(\d{20}-[0-9a-f]{16}\.wal|wal-meta\.db(\.tmp)?)$`)

// ownNames lists the files of a WAL log. Its folder may hold anything else too, even a Bolt log.
func ownNames(folder string) ([]string, error) {
	names, err := ownfiles.List(ownfiles.Disk{}, folder)
	return slices.DeleteFunc(names, func(name string) bool { return !walName.MatchString(name) }), err
}

// hasSegments reports whether a data directory holds segments of a WAL log.
func hasSegments(dir string) bool {
	segments, err := segmentFiles(dir)
	return err == nil && len(segments) > 0
}

// size is the size of the log's files in bytes, including space that is preallocated in
// segments.
func (s *Store) size() (bytes int64, err error) {
	if s.bolt() != nil {
		return fileSize(boltPath(s.dir))
	}
	names, err := ownNames(walPath(s.dir))
	if err != nil {
		return 0, fmt.Errorf("look at the raft log: %w", err)
	}
	for _, name := range names {
		if file, err := os.Stat(filepath.Join(walPath(s.dir), name)); err == nil { // else it has just been removed
			bytes += file.Size()
		}
	}
	return bytes, nil
}

// used is the part of the size that entries take in a log that has just been opened, with
// the store's overhead.
func (s *Store) used() (uint64, error) {
	size, err := s.size()
	if bolt := s.bolt(); bolt != nil {
		size -= int64(bolt.Stats().FreeAlloc)
	}
	if wal, ok := s.engine.current().(*walStore); ok {
		size -= wal.end.unused
	}
	return uint64(max(size, 0)), err
}

func fileSize(path string) (int64, error) {
	file, err := os.Stat(path)
	if err != nil {
		return 0, fmt.Errorf("look at the raft log: %w", err)
	}
	return file.Size(), nil
}
