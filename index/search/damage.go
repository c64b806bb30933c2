package search

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"

	segment "github.com/blevesearch/scorch_segment_api/v2"

	"github.com/stemedb/stemedb/internal/ownfiles"
)

// errUnusable means that the index has to be built again.
var errUnusable = errors.New("the search index is unusable")

// guarded turns a panic into an error: scorch trusts the files that it maps into memory.
func guarded(work func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%w: %v", errUnusable, cause)
		}
	}()
	return work()
}

// removeBrokenSegments runs before scorch opens a folder, since scorch never checks the
// checksums that it writes. A segment that a crash left unfinished is not missed; without
// one that is in use, the index falls back to an earlier checkpoint or is rebuilt.
func removeBrokenSegments(ctx context.Context, dir string) error {
	names, err := ownfiles.List(ownfiles.Disk{}, dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: %w", errUnusable, err)
	}
	for _, name := range names {
		if err := ctx.Err(); err != nil {
			return err
		}
		path := filepath.Join(dir, name)
		if filepath.Ext(path) == ".zap" && checkSegment(path) != nil {
			if err := os.Remove(path); err != nil {
				return fmt.Errorf("%w: %w", errUnusable, err)
			}
		}
	}
	return nil
}

// checkSegment verifies the CRC-32 that ends a segment file.
func checkSegment(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	sum := crc32.NewIEEE()
	if _, err := io.CopyN(sum, file, max(info.Size()-crc32.Size, 1)); err != nil {
		return err
	}
	var want uint32
	if err := binary.Read(file, binary.BigEndian, &want); err != nil {
		return err
	}
	if sum.Sum32() != want {
		return errors.New("wrong checksum")
	}
	return nil
}

// scrub verifies the files of an open index.
func (s *Snapshot) scrub() error {
	for _, part := range s.parts {
		if file, ok := part.Segment().(segment.PersistedSegment); ok {
			// A merge may have removed the file since the snapshot was taken.
			if err := checkSegment(file.Path()); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("%w: %s: %w", errUnusable, file.Path(), err)
			}
		}
	}
	return nil
}

// digest adds up the documents. It exposes damage to scorch's list of segments and
// deletions, which has no checksum.
func (s *Snapshot) digest(ctx context.Context) (sum uint64) {
	for docs := s.all().Iterator(); docs.HasNext() && ctx.Err() == nil; {
		sum += s.record(docs.Next()).Sum
	}
	return sum
}
