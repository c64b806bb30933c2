package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/openfiles"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/transport"
)

// raftTakesNone is a snapshot threshold that raft never reaches: takeSnapshots says
// when one is due.
const raftTakesNone = math.MaxUint64

// newestSnapshot returns the index and term of the newest snapshot, or zeros if there is none.
func (n *Node) newestSnapshot() (index, term uint64, err error) {
	taken, err := n.fsm.SnapshotStore().List()
	if err != nil || len(taken) == 0 {
		return 0, 0, err
	}
	return taken[0].Index, taken[0].Term, nil
}

// takeSnapshots takes a snapshot whenever one is due, so that the raft log can let
// entries go. The nodes look at different times, so that they do not take theirs
// all at once.
func (n *Node) takeSnapshots() {
	defer n.freer.FreeAll()
	for {
		interval, take := n.cfg.SnapshotInterval, n.snapshotIfDue
		select {
		case <-time.After(interval + rand.N(interval)):
		case index := <-n.snapshotGuard.outdated:
			take = func() error { return n.renewSnapshot(index) }
		case <-n.ctx.Done():
			return
		}
		if n.disk.Err() != nil { // a look at the files may hang like the disk
			continue
		}
		if err := take(); err != nil && n.ctx.Err() == nil {
			n.log.Warn("no snapshot was taken", "error", err)
		}
	}
}

func (n *Node) snapshotIfDue() error {
	last, _, err := n.newestSnapshot()
	if err != nil {
		return err
	}
	due, trailing, err := n.logBounds(last)
	if err != nil {
		return fmt.Errorf("look at the raft log: %w", err)
	}
	if err := n.timeouts.setTrailingLogs(trailing); err != nil {
		return fmt.Errorf("set the number of trailing entries: %w", err)
	}
	if !due || n.fsm.Replaying() || n.followerNeedsNewest(last) {
		return nil
	}
	// The flushes of a snapshot run at full speed, which a busy node cannot afford for a whole memtable.
	if err := n.fsm.FlushGently(n.ctx); err != nil {
		return err
	}
	if newest, _, err := n.newestSnapshot(); err != nil || newest != last || n.followerNeedsNewest(last) {
		return err // much can happen during that flush, such as a purge
	}
	if err := n.takeRoutineSnapshot(); !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return err
	}
	return nil
}

// takeRoutineSnapshot takes a snapshot that nobody waits for. It replaces the oldest snapshot and part of
// the log, and leaves it to freeReplacedFiles to free their space.
func (n *Node) takeRoutineSnapshot() error {
	folders := []string{n.logs.SegmentFolder(), n.fsm.SnapshotFolder()}
	return n.freer.Remove(folders, openfiles.OfProcess().Removed, func() error { return n.takeSnapshot(n.ctx) })
}

// freeReplacedFiles frees them slowly, unless their space is needed.
func (n *Node) freeReplacedFiles() {
	n.freer.Run(n.ctx, func() bool { return n.diskFilling() || n.DiskTrouble() != nil })
}

// followerNeedsNewest reports whether a follower is to go on from the newest snapshot, whose last
// entry the log lacks, as after a purge. Raft knows that entry's term only until the next snapshot.
func (n *Node) followerNeedsNewest(snapshot uint64) bool {
	first, _, err := n.logs.Bounds()
	return err == nil && snapshot > 0 && first == snapshot+1 && n.removable(first, first) < first
}

// takeSnapshot takes a snapshot of what is applied. Raft lets nothing be applied
// while the index flushes what it has in memory, and so while nearly all of that is
// flushed it is not asked yet. The error wraps raft.ErrNothingNewToSnapshot if
// nothing was applied since the start, and fsm.ErrReplaying while the node does
// not know yet how far the log is committed.
func (n *Node) takeSnapshot(ctx context.Context) error {
	if n.fsm.Replaying() {
		return fsm.ErrReplaying
	}
	if err := n.fsm.FlushAhead(0); err != nil {
		return err
	}
	return await(ctx, n.raft.Snapshot())
}

// logBounds says whether the entries after the last snapshot, which ends with one,
// make another one due, and how many stay after it.
func (n *Node) logBounds(last uint64) (due bool, trailing uint64, err error) {
	due, trailing = n.raft.LastIndex() >= last+n.cfg.SnapshotThreshold, n.cfg.TrailingLogs
	if n.cfg.LogBytes == 0 {
		return due, trailing, nil
	}
	full, fit, err := n.logs.Within(n.cfg.LogBytes, last)
	return due || full, min(trailing, fit), err
}

// snapshot takes one here, which lets this node's log be truncated.
func (n *Node) snapshot(ctx context.Context) (MemberResponse, error) {
	err := n.takeSnapshot(ctx)
	response := MemberResponse{NodeID: n.id, Index: n.fsm.AppliedIndex(), Changed: err == nil}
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

// snapshotGuard wraps raft's transport, and checks the snapshots that leaders send. Raft installs any snapshot and
// empties its log, so an outdated one would undo entries that the follower has acknowledged. Such a snapshot comes
// if the transfer took long, or if the leader takes the follower to be further behind than it is.
type snapshotGuard struct {
	*transport.RaftTransport

	n *Node
	// outdated tells of snapshots that a follower refused, by their index.
	outdated chan uint64
	drains   sync.WaitGroup
}

// interceptRPC answers a call instead of raft if it brings a snapshot that must not be installed.
func (t *snapshotGuard) interceptRPC(call raft.RPC) bool {
	request, ok := call.Command.(*raft.InstallSnapshotRequest)
	if !ok {
		if t.n.wantsSnapshot(call) {
			return true
		}
		t.n.skipSnapshotted(call)
		return false
	}
	verdict := t.n.judgeInstall(request)
	if err := checkRoom(request, t.n.snapshotRoom()); err != nil && (verdict == installIt || verdict == storeIt) {
		t.n.log.Error("a snapshot was refused", "error", err)
		transport.RefuseRaft(call, err)
		return true
	}
	switch verdict {
	case installIt:
		return false
	case storeIt:
		t.drains.Go(func() {
			err := t.n.storeState(request, call.Reader)
			_, _ = io.Copy(io.Discard, call.Reader) // or the connection would be out of step
			call.Respond(&raft.InstallSnapshotResponse{Term: request.Term, Success: err == nil}, err)
		})
		return true
	}
	t.n.log.Warn("a snapshot was not installed: this node has more", "snapshot", request.LastLogIndex, "applied", t.n.fsm.AppliedIndex(), "in_log", verdict == haveIt)
	t.drains.Go(func() { // the stream is read to its end, or the connection would be out of step
		_, err := io.Copy(io.Discard, call.Reader)
		call.Respond(&raft.InstallSnapshotResponse{Term: request.Term, Success: verdict == haveIt}, err)
	})
	return true
}

// skipSnapshotted removes from an append what this node's snapshot holds already. Raft would look
// for those entries in the log, which may have let them go, and refuse the append and all earlier
// ones (hashicorp/raft issue 86). That can stall a leader which needs this node for its majority.
// The last of the entries is compared here instead, and the rest goes on without a previous entry.
func (n *Node) skipSnapshotted(call raft.RPC) {
	r, ok := call.Command.(*raft.AppendEntriesRequest)
	if !ok || r.PrevLogEntry == 0 && len(r.Entries) == 0 || r.PrevLogEntry >= n.raft.LastIndex() {
		return
	}
	_, snapshot := n.logAndSnapshotPositions()
	if snapshot.Index == 0 || r.PrevLogEntry > snapshot.Index {
		return
	}
	held := min(uint64(len(r.Entries)), snapshot.Index-r.PrevLogEntry)
	last := logPosition{r.PrevLogTerm, r.PrevLogEntry}
	if held > 0 {
		last = logPosition{r.Entries[held-1].Term, r.Entries[held-1].Index}
	}
	same := last == snapshot
	if last.Index < snapshot.Index {
		within, known, err := n.sharesHistory(transport.HistoryRequest{Index: last.Index, Term: last.Term})
		same = within && known && err == nil // in doubt, raft decides
	}
	if same {
		r.PrevLogEntry, r.PrevLogTerm, r.Entries = 0, 0, r.Entries[held:]
	}
}

// installVerdict is what becomes of a snapshot.
type installVerdict int

const (
	installIt installVerdict = iota
	// haveIt: the log holds its last entry, and so everything before, or this node has the
	// same snapshot. The leader goes on after it.
	haveIt
	// tooOld: more is there, or is being applied, and raft could not go on after that
	// entry, which the log lacks. The leader takes and sends a newer one.
	tooOld
	// storeIt: the log goes on after it, and the state is to be built of it.
	storeIt
)

func (n *Node) judgeInstall(request *raft.InstallSnapshotRequest) installVerdict {
	if term, err := n.logs.GetUint64([]byte(raftlog.KeyTerm)); err != nil || request.Term < term {
		return installIt // raft refuses a leader of the past, and tells it the term
	}
	if n.fsm.Incomplete() != nil {
		return n.judgeState(request)
	}
	first, last, err := n.logs.Bounds()
	if err != nil {
		return installIt // raft meets the same error
	}
	applied := n.fsm.AppliedIndex()
	if first <= applied+1 { // else entries are missing between the two, which a snapshot repairs
		var entry raft.Log
		if err := n.logs.GetLog(request.LastLogIndex, &entry); err == nil && entry.Term == request.LastLogTerm {
			return haveIt
		}
		if _, own := n.logAndSnapshotPositions(); own == (logPosition{request.LastLogTerm, request.LastLogIndex}) && own.Index <= applied {
			return haveIt
		}
	}
	if n.replaying.Load() { // only what is applied is compared with the history of a snapshot
		return tooOld
	}
	if request.LastLogIndex < applied || request.LastLogIndex == applied && last > applied {
		return tooOld
	}
	return installIt
}

// renewSnapshot takes a snapshot if more is applied than an outdated one holds.
func (n *Node) renewSnapshot(outdated uint64) error {
	if n.fsm.AppliedIndex() <= outdated {
		return nil
	}
	n.log.Info("taking a newer snapshot: a follower has more than the last one", "outdated", outdated)
	if err := n.takeSnapshot(n.ctx); !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return err
	}
	return nil
}
