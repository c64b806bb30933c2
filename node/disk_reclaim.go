package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/text/bytesize"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/raftlog"
)

// Deleted keys take space until their tables are compacted, and those tables take space for as long as a
// snapshot links them. Writes bring about both in time, but a low disk takes no writes.

// compactionShare is the part of the free space that one compaction is sized for: a quarter.
const compactionShare = 4

// reclaimSpace gives the space of deleted keys back to the disk. It compacts the index part by part, and
// replaces the snapshots after each, so it never needs room for all live data.
//
// Errors: fsm.ErrReplaying while no snapshot can be taken, and cluster.ErrDiskSpace if going on would use up
// space instead. Try again later in both cases.
func (s *snapshotter) reclaimSpace(ctx context.Context) error {
	if err := s.releaseAllOldTables(ctx); err != nil {
		return err
	}

	free, _ := s.disk.FreeNow()
	least := s.reserve(free)

	var from []byte
	for {
		next, err := s.fsm.CompactFrom(ctx, from, free/compactionShare)
		if err != nil {
			return err
		}
		if err := s.releaseAllOldTables(ctx); err != nil {
			return err
		}
		if next == nil {
			return nil
		}
		from = next

		var known bool
		free, known = s.disk.FreeNow()
		if known && free < least {
			return fmt.Errorf("%w: compacting the index has left only %s free", cluster.ErrDiskSpace, bytesize.Text(int64(free)))
		}
	}
}

// reserve is how much of the free space must stay free while a copy is written to win space back. A disk that is
// already below the usual reserve has no other way out, so it may use half of what it has.
func (s *snapshotter) reserve(free uint64) uint64 {
	return min(s.cfg.MinFreeDisk/reserveShare, free/2)
}

// releaseAllOldTables is like releaseOldTables, but returns ErrDiskSpace if a backup or a transfer keeps tables.
// A compaction would then only add to what the disk holds.
func (s *snapshotter) releaseAllOldTables(ctx context.Context) error {
	copied, err := s.fsm.HasCopies()
	if err != nil {
		return err
	}
	if copied {
		return fmt.Errorf("%w: compacting the index frees nothing until the running full backup has ended", cluster.ErrDiskSpace)
	}

	err = s.keepOneSnapshot(ctx)
	if errors.Is(err, fsm.ErrInUse) {
		return fmt.Errorf("%w: compacting the index frees nothing until the transfer of a snapshot has ended", cluster.ErrDiskSpace)
	}
	return err
}

// releaseOldTables leaves one snapshot, which links only the tables that the index uses now. One that is being
// sent to another node stays too.
func (s *snapshotter) releaseOldTables(ctx context.Context) error {
	if err := s.keepOneSnapshot(ctx); !errors.Is(err, fsm.ErrInUse) {
		return err
	}
	return nil
}

// keepOneSnapshot replaces all snapshots by one of the present files. Errors: fsm.ErrInUse, fsm.ErrReplaying.
func (s *snapshotter) keepOneSnapshot(ctx context.Context) error {
	if err := s.snapshotPresentFiles(ctx); err != nil {
		return err
	}

	defer s.freer.FreeAll()
	return s.fsm.RemoveOlderSnapshots()
}

// snapshotPresentFiles takes a snapshot even if raft sees no reason for one.
func (s *snapshotter) snapshotPresentFiles(ctx context.Context) error {
	err := s.takeSnapshot(ctx)
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return s.fsm.RenewSnapshot()
	}
	return err
}

// nearlyFull reports whether less than half of the minimum is free.
func (s *snapshotter) nearlyFull() bool {
	space := s.disk.View()
	return space.Low && space.Free < s.cfg.MinFreeDisk/2
}

// nearlyFullInterval is how often a node checks whether its disk is nearly full.
const nearlyFullInterval = time.Second

// keepRemovingSpareSnapshots leaves only the newest snapshot on a disk that is nearly full, until the node stops.
//
// Pebble goes on compacting after writes are refused, and the snapshots keep the tables that it replaces. That can
// fill the disk completely. Taking a snapshot then fails or waits, but removing one needs no space. So this has a
// goroutine of its own, and also works while the disk is in trouble.
func (s *snapshotter) keepRemovingSpareSnapshots() {
	failing := false
	for range timing.Ticks(s.ctx, nearlyFullInterval) {
		if !s.nearlyFull() || errors.Is(s.disk.Err(), disk.ErrLost) {
			continue
		}

		err := s.fsm.RemoveSpareSnapshots()
		if err != nil && !failing {
			s.log.Warn("the older snapshot was not removed to make space; it is tried again", "error", err)
		}
		failing = err != nil
	}
}

// shrinkRetry is how long a node waits after it has failed to shrink its log, since each attempt may copy all of it.
const shrinkRetry = time.Minute

// keepShrinkingLog gives the free pages of a Bolt log back to the disk, until the node stops. Removing entries does
// not. A disk with enough space leaves the log as many free pages as it will use again.
func (s *snapshotter) keepShrinkingLog() {
	for range timing.Ticks(s.ctx, nearlyFullInterval) {
		space := s.disk.View()
		if space.Trouble != nil {
			continue
		}

		spare := cmp.Or(s.cfg.LogBytes, math.MaxUint64)
		if s.storage.diskFilling() {
			spare = 0
		}

		err := s.logs.Shrink(s.ctx, spare, space.Free-s.reserve(space.Free))
		if errors.Is(err, raftlog.ErrReopen) {
			s.life.requestRestart(err)
			return
		}
		if err != nil && s.ctx.Err() == nil {
			s.log.Warn("the free space in the raft log was not given back to the disk; it is tried again", "error", err)
			_ = timing.Sleep(s.ctx, shrinkRetry) // the loop ends with the context too
		}
	}
}
