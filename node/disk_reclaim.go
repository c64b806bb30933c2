package node

import (
	"context"
	"errors"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
)

// Deleted keys take space until their tables are compacted, and those tables take space for as long as a
// snapshot links them. Writes bring about both in time, but a low disk takes no writes.

// compactionShare is the part of the free space that one compaction is sized for: a quarter.
const compactionShare = 4

// reclaimSpace gives the space of deleted keys back to the disk. It compacts the index part by part, and
// replaces the snapshots after each, so it never needs room for all live data.
//
// Errors: fsm.ErrReplaying while no snapshot can be taken.
func (s *snapshotter) reclaimSpace(ctx context.Context) error {
	if err := s.releaseOldTables(ctx); err != nil {
		return err
	}

	var from []byte
	for more := true; more; more = from != nil {
		free, _ := s.disk.FreeNow()
		next, err := s.fsm.CompactFrom(ctx, from, free/compactionShare)
		if err != nil {
			return err
		}
		if err := s.releaseOldTables(ctx); err != nil {
			return err
		}
		from = next
	}
	return nil
}

// releaseOldTables leaves one snapshot, which links only the tables that the index uses now. One that is being
// sent to another node stays too.
func (s *snapshotter) releaseOldTables(ctx context.Context) error {
	if err := s.snapshotPresentFiles(ctx); err != nil {
		return err
	}

	err := s.fsm.RemoveOlderSnapshots()
	s.freer.FreeAll()
	if errors.Is(err, fsm.ErrInUse) {
		return nil
	}
	return err
}

// snapshotPresentFiles takes a snapshot even if raft sees no reason for one.
func (s *snapshotter) snapshotPresentFiles(ctx context.Context) error {
	err := s.takeSnapshot(ctx)
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return s.fsm.RenewSnapshot()
	}
	return err
}
