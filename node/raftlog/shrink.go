package raftlog

import (
	"context"
	"errors"
	"fmt"
	"os"
)

// leastGain is how much of a Bolt log must be free for a copy to be worth making.
const leastGain = 1 << 20

// Shrink replaces a Bolt log by a copy, which gives its free pages back to the file system. It does so if they are
// most of the file and more than spare bytes, and if the copy fits into room bytes. The log stays in use, as during
// a Purge. It gives way to a purge or a removal of entries without an error, so call it regularly.
//
// Errors: ErrReopen, ErrDamaged.
func (s *Store) Shrink(ctx context.Context, spare, room uint64) error {
	if !s.rewriting.TryLock() {
		return nil
	}
	defer s.rewriting.Unlock()

	bolt := s.bolt()
	if bolt == nil {
		return nil
	}
	free := uint64(bolt.Stats().FreeAlloc)
	if free <= max(spare, leastGain) {
		return nil
	}

	written, err := writtenBytes(boltPath(s.dir))
	if err != nil {
		return err
	}
	live := written - min(free, written)
	if live >= free || live > room {
		return nil
	}

	err = s.rewrite(ctx, 1)
	if errors.Is(err, errTruncated) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("shrink the raft log: %w", err)
	}
	s.o.Logger.Info("raft log shrunk", "bytes_before", written, "bytes_freed", free)
	return nil
}

// writtenBytes is the size of a bbolt file without the end that was never used, which takes no space on most disks.
func writtenBytes(path string) (uint64, error) {
	file, err := os.Open(path)
	if err != nil {
		return 0, fmt.Errorf("look at the raft log: %w", err)
	}
	defer file.Close()

	meta, _ := newestMeta(file)
	if meta == nil {
		return 0, fmt.Errorf("%w: %s does not say how many pages it has", ErrDamaged, path)
	}
	return meta.pages * uint64(meta.pageSize), nil
}
