package node

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/files/openfiles"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/raftlog"
)

// raftTakesNone is a snapshot threshold that raft never reaches: takeSnapshots says
// when one is due.
const raftTakesNone = math.MaxUint64

// snapshotter takes this node's snapshots, which let raft shorten the log.
type snapshotter struct {
	*nodeInfo
	disk      *disk.Watch
	logs      *raftlog.Store
	fsm       *fsm.FSM
	raft      *raft.Raft
	followers *catchup.Followers

	consensus     *consensusState
	timeouts      interface{ setTrailingLogs(entries uint64) error }
	life          interface{ requestRestart(reason error) }
	snapshotGuard interface{ refusedAsOutdated() <-chan uint64 }
	storage       interface {
		DiskTrouble() error
		diskFilling() bool
		hurryRemovals() (done func())
		newestSnapshot() (index, term uint64, err error)
	}
	keptLog interface {
		followerNeedsNewest(snapshot uint64) bool
		keptLogLimits() catchup.Limits
	}
	backupLog interface {
		overdue(index uint64) (bool, error)
	}

	// Its own state.
	freer disk.Freer // of what routine snapshots replace
}

// run works until the node stops.
func (s *snapshotter) run() {
	runAll(s.takeSnapshots, s.renewSnapshots, s.freeReplacedFiles, s.watchKeptLog, s.keepReclaimingExpired, s.keepRemovingSpareSnapshots, s.keepShrinkingLog)
}

// takeSnapshots takes a snapshot whenever one is due, so that the raft log can let
// entries go. The nodes look at different times, so that they do not take theirs
// all at once.
func (s *snapshotter) takeSnapshots() {
	defer s.freer.FreeAll()
	for timing.Sleep(s.ctx, s.cfg.SnapshotInterval+rand.N(s.cfg.SnapshotInterval)) == nil {
		s.attempt(s.snapshotIfDue)
	}
}

// renewSnapshots takes a snapshot when a follower has refused the last one. It has a goroutine of its own, so that
// it can hurry the removal which a routine snapshot is waiting for.
func (s *snapshotter) renewSnapshots() {
	for {
		select {
		case index := <-s.snapshotGuard.refusedAsOutdated():
			s.attempt(func() error { return s.renewSnapshot(index) })
		case <-s.ctx.Done():
			return
		}
	}
}

// attempt takes a snapshot that is tried again later, and so only logs a failure.
func (s *snapshotter) attempt(take func() error) {
	if s.disk.Err() != nil { // a look at the files may hang like the disk
		return
	}

	if err := take(); err != nil && s.ctx.Err() == nil {
		s.log.Warn("no snapshot was taken", "error", err)
	}
}

func (s *snapshotter) snapshotIfDue() error {
	last, _, err := s.storage.newestSnapshot()
	if err != nil {
		return err
	}
	due, trailing, err := s.logBounds(last)
	if err != nil {
		return fmt.Errorf("look at the raft log: %w", err)
	}
	if !due && last > trailing && !s.followers.Keeping() {
		due, err = s.backupLog.overdue(last - trailing) // raft removes entries only after a snapshot
		if err != nil {
			return fmt.Errorf("look at the log that is kept for a backup: %w", err)
		}
	}
	if err := s.timeouts.setTrailingLogs(trailing); err != nil {
		return fmt.Errorf("set the number of trailing entries: %w", err)
	}
	if !due || s.fsm.Replaying() || s.keptLog.followerNeedsNewest(last) {
		return nil
	}
	// The flushes of a snapshot run at full speed, which a busy node cannot afford for a whole memtable.
	if err := s.fsm.FlushGently(s.ctx); err != nil {
		return err
	}
	if newest, _, err := s.storage.newestSnapshot(); err != nil || newest != last || s.keptLog.followerNeedsNewest(last) {
		return err // much can happen during that flush, such as a purge
	}
	if err := s.takeRoutineSnapshot(); !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return err
	}
	return nil
}

// takeRoutineSnapshot takes a snapshot that nobody waits for. It replaces the oldest snapshot and part of
// the log, and leaves it to freeReplacedFiles to free their space.
func (s *snapshotter) takeRoutineSnapshot() error {
	folders := []string{s.logs.SegmentFolder(), s.fsm.SnapshotFolder()}
	return s.freer.Remove(folders, openfiles.OfProcess().Removed, func() error { return s.takeUnhurriedSnapshot(s.ctx) })
}

// freeReplacedFiles frees them slowly, unless their space is needed.
func (s *snapshotter) freeReplacedFiles() {
	s.freer.Run(s.ctx, func() bool { return s.storage.diskFilling() || s.storage.DiskTrouble() != nil })
}

// takeSnapshot is takeUnhurriedSnapshot for a caller that waits. Raft ends a snapshot, and begins the next, only
// when the log has removed its old entries, so that removal makes no pauses meanwhile.
func (s *snapshotter) takeSnapshot(ctx context.Context) error {
	done := s.storage.hurryRemovals()
	defer done()

	return s.takeUnhurriedSnapshot(ctx)
}

// takeUnhurriedSnapshot takes a snapshot of what is applied. Raft lets nothing be applied
// while the index flushes what it has in memory, and so while nearly all of that is
// flushed it is not asked yet. The error wraps raft.ErrNothingNewToSnapshot if
// nothing was applied since the start, and fsm.ErrReplaying while the node does
// not know yet how far the log is committed.
func (s *snapshotter) takeUnhurriedSnapshot(ctx context.Context) error {
	if s.fsm.Replaying() {
		return fsm.ErrReplaying
	}
	if err := s.fsm.FlushAhead(0); err != nil {
		return err
	}
	return await(ctx, s.raft.Snapshot())
}

// logBounds says whether the entries after the last snapshot, which ends with one,
// make another one due, and how many stay after it.
func (s *snapshotter) logBounds(last uint64) (due bool, trailing uint64, err error) {
	due = s.consensus.LastIndex() >= last+s.cfg.SnapshotThreshold
	trailing = s.cfg.TrailingLogs
	if s.cfg.LogBytes == 0 {
		return due, trailing, nil
	}
	full, fit, err := s.logs.Within(s.cfg.LogBytes, last)
	return due || full, min(trailing, fit), err
}

// snapshot takes one here, which lets this node's log be truncated.
func (s *snapshotter) snapshot(ctx context.Context) (MemberResponse, error) {
	err := s.takeSnapshot(ctx)
	response := MemberResponse{NodeID: s.id, Index: s.fsm.AppliedIndex(), Changed: err == nil}
	switch {
	case errors.Is(err, raft.ErrNothingNewToSnapshot):
		response.Detail = "this node has applied nothing since it started"
		return response, nil
	case err != nil && ctx.Err() != nil:
		return MemberResponse{}, fmt.Errorf("%w: the snapshot goes on: %w", cluster.ErrOutcomeUnknown, err)
	case err != nil:
		return MemberResponse{}, fmt.Errorf("%w: no snapshot was taken: %w", cluster.ErrMembership, err)
	}
	return response, nil
}

// renewSnapshot takes a snapshot if more is applied than an outdated one holds.
func (s *snapshotter) renewSnapshot(outdated uint64) error {
	if s.fsm.AppliedIndex() <= outdated {
		return nil
	}
	s.log.Info("taking a newer snapshot: a follower has more than the last one", "outdated", outdated)
	if err := s.takeSnapshot(s.ctx); !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return err
	}
	return nil
}

// keptLogInterval is how often a node looks whether it still has a reason to keep entries.
const keptLogInterval = time.Second

// watchKeptLog removes the entries that were kept for a follower once it has them or is given up.
// It also ends this node's transfers when another one leads.
func (s *snapshotter) watchKeptLog() {
	for range timing.Ticks(s.ctx, keptLogInterval) {
		if s.consensus.followsAnother() {
			s.followers.AbortSnapshots(time.Now(), errors.New("another node leads now"))
		}
		if !s.followers.Keeping() || s.disk.Err() != nil {
			continue
		}
		first, _, err := s.logs.Bounds()
		if err == nil && s.followers.Overdue(first, s.keptLog.keptLogLimits()) {
			err = s.takeSnapshot(s.ctx) // raft removes entries only after a snapshot
		}
		if err != nil && s.ctx.Err() == nil {
			s.log.Warn("the entries that were kept for a follower were not removed", "error", err)
		}
	}
}

// freeAllReplaced frees at once the files that freeReplacedFiles still holds open.
func (s *snapshotter) freeAllReplaced() { s.freer.FreeAll() }
