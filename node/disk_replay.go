package node

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/raftlog"
)

// The index is not synced with each entry: after a crash the node has applied less than
// before, and raft hands the rest over only when a leader says how far the log is
// committed. Until then the node would answer from the past: it would refuse an API key
// that it has let through, and accept one that was revoked. So it applies by itself what
// it knows to be committed, and until then answers only what a leader proves to be fresh.

// replayedAtOnce is how many entries are applied in one batch, as many as raft hands over
// at once.
const replayedAtOnce = 64

// Why a node recovers.
var (
	errNothingYet    = errors.New("it has only begun, and does not know yet what the cluster holds")
	errUnknownCommit = errors.New("only a leader can tell how much of its log is committed")
)

// replayer brings a node that has started back to what it had served, and says whether it may answer reads yet.
//
// A node never takes back what it has served. Before an entry takes effect, the file committed records that the
// log is committed up to there. A node that was killed applies that much before it answers any read that no
// leader proves to be fresh. A node that has heard of an erasure answers no read from before it.
type replayer struct {
	*nodeInfo
	logs        *raftlog.Store
	committed   *raftlog.Committed
	fsm         *fsm.FSM
	leaderWatch *broadcast

	consensus  *consensusState
	readRounds interface {
		wait(ctx context.Context) (uint64, error)
	}
	storage interface {
		PurgeIndex() uint64
		oldDataErr() error
	}
	identity interface {
		ClusterID() string
		isNewcomer() bool
	}
	gate interface {
		hasAskedPeers() bool
		logDeficit() *logDeficit
	}

	// Its own state.
	served       uint64                // the last entry that earlier processes are known to have served, 0 if all up to it was applied
	replaying    atomic.Bool           // entries up to served are being applied
	notRecovered atomic.Pointer[error] // why less may be applied than they have served
	recovered    atomic.Bool           // the node has caught up with a leader once since it started
	recoveredAt  atomic.Uint64         // the log index at which it did
	heardErasure atomic.Uint64         // the highest PurgeIndex that another member has told of
}

// planReplay finds out whether this node has applied all that it has ever served. If
// not, replay sees to it.
func (r *replayer) planReplay() error {
	_, last, err := r.logs.Bounds()
	if err != nil {
		return fmt.Errorf("look at the raft log: %w", err)
	}
	applied := r.fsm.AppliedIndex()
	served := r.committed.Last()
	if r.identity.isNewcomer() {
		r.markNotRecovered(errNothingYet)
		return nil
	}
	if served > applied {
		r.served = served
		r.replaying.Store(true)
		r.markNotRecovered(fmt.Errorf("it is replaying its log from index %d to %d after a restart", applied+1, served))
	}
	if !r.committed.Holds() && last > max(applied, served) { // any of these may have been served
		r.markNotRecovered(errUnknownCommit)
		return nil
	}
	return r.committed.MakeReliable(applied)
}

// markNotRecovered makes this node refuse every read that may be older than what it has served before.
func (r *replayer) markNotRecovered(reason error) {
	err := fmt.Errorf("%w: %w", cluster.ErrRecovering, reason)
	r.notRecovered.Store(&err)
}

// recovering wraps ErrRecovering as long as what this node has applied may be older than
// what it has served.
func (r *replayer) recovering() error {
	surveyed := r.gate.hasAskedPeers()
	if surveyed {
		if err := r.checkLogComplete(); err != nil {
			return err
		}
	}
	if err := r.notRecovered.Load(); err != nil {
		return *err
	}
	if !surveyed {
		return fmt.Errorf("%w: %w", cluster.ErrRecovering, errUnsurveyed)
	}
	return r.missedErasure()
}

// notServing says why this node answers no reads yet, if so. It wraps ErrRecovering.
func (r *replayer) notServing() error {
	if err := r.recovering(); err != nil {
		return err
	}
	return r.storage.oldDataErr()
}

// checkLogComplete wraps ErrRecovering while this member has no state, or lacks entries that it has acknowledged.
// It then answers no read of any level.
func (r *replayer) checkLogComplete() error {
	if err := r.fsm.Incomplete(); err != nil {
		return fmt.Errorf("%w: %w", cluster.ErrRecovering, err)
	}
	if d := r.gate.logDeficit(); d != nil {
		return fmt.Errorf("%w: %w", cluster.ErrRecovering, d.err())
	}
	return nil
}

// replay applies what this node once served: up to where the log was known to be
// committed, or if that is not known, or the log does not reach there, up to where a
// leader says.
func (r *replayer) replay() {
	reason := r.notRecovered.Load()
	if reason == nil {
		return
	}
	r.log.Info((*reason).Error())
	err := errUnknownCommit
	if r.served > 0 {
		if err = r.replayTo(r.served); err != nil && r.ctx.Err() == nil {
			r.log.Warn("the log cannot be replayed without a leader", "error", err)
		}
		r.replaying.Store(false)
	}
	if err != nil || errors.Is(*reason, errUnknownCommit) {
		if err := r.replayWithLeader(); err != nil { // the node stops, or has failed
			return
		}
	}
	r.notRecovered.Store(nil)
	r.log.Info("the node has all that it once served", "applied", r.fsm.AppliedIndex(), "took", time.Since(r.started).Round(time.Millisecond).String())
}

// replayTo applies the log up to an entry that is committed. Raft may do the same
// meanwhile.
func (r *replayer) replayTo(served uint64) error {
	for next := uint64(0); ; {
		next = max(next, r.fsm.AppliedIndex()+1)
		if next > served {
			return nil
		}
		if err := r.ctx.Err(); err != nil {
			return err
		}
		var entries []*raft.Log
		for ; next <= served && len(entries) < replayedAtOnce; next++ {
			entry := new(raft.Log)
			if err := r.logs.GetLog(next, entry); err != nil {
				if next <= r.fsm.AppliedIndex() { // a snapshot has taken its place
					break
				}
				return fmt.Errorf("entry %d of the log, which this node has once served: %w", next, err)
			}
			if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration { // the others are raft's own
				entries = append(entries, entry)
			}
		}
		if len(entries) == 0 {
			continue
		}
		if err := r.fsm.Replay(entries); err != nil {
			return err
		}
	}
}

// replayWithLeader waits until all is applied that was committed before it began.
func (r *replayer) replayWithLeader() error {
	for {
		changed := r.leaderWatch.changed()
		index, err := r.readRounds.wait(r.ctx)
		if err == nil {
			err = r.fsm.WaitApplied(r.ctx, index)
		}
		if err == nil {
			return r.committed.MakeReliable(r.fsm.AppliedIndex())
		}
		if r.fsm.Failed() != nil || !awaitLeaderChange(r.ctx, changed) {
			return err
		}
	}
}

// noteRemoteErasure notes the newest erasure that another member has applied. No read is
// answered from a state before it. Only the discovery calls it.
func (r *replayer) noteRemoteErasure(p peer) {
	if p.ClusterID == r.identity.ClusterID() && p.PurgeIndex > r.heardErasure.Load() {
		r.heardErasure.Store(p.PurgeIndex)
	}
}

// clearHeardErasure forgets what was heard once a leader proves that this node has all
// that was committed by then. A member with another history may have told of an erasure
// that will never come.
func (r *replayer) clearHeardErasure() {
	heard := r.heardErasure.Load()
	if heard == 0 || heard <= r.storage.PurgeIndex() {
		return
	}
	ctx, cancel := context.WithTimeout(r.ctx, purgePatience)
	defer cancel()
	if committed, err := r.readRounds.wait(ctx); err == nil && r.fsm.WaitApplied(ctx, committed) == nil {
		r.heardErasure.CompareAndSwap(heard, 0)
	}
}

// missedErasure wraps ErrRecovering while a node that has just started lacks an erasure.
func (r *replayer) missedErasure() error {
	if at := r.heardErasure.Load(); !r.recovered.Load() && at > r.fsm.AppliedIndex() {
		return fmt.Errorf("%w: it has yet to apply the erasure at log index %d", cluster.ErrRecovering, at)
	}
	return nil
}

// noteRecovery logs once what this process had to replay: the entries between
// the index that it found on disk and the first commit index that it reached.
func (r *replayer) noteRecovery(applied, commit uint64) {
	if r.recovered.Load() || commit == 0 || applied < commit {
		return
	}
	if _, leader := r.consensus.LeaderWithID(); leader == "" {
		return
	}
	r.recoveredAt.Store(applied)
	r.recovered.Store(true)
	stats := r.fsm.MarkRecovered()
	r.log.Info("recovered", "replayed_first", stats.First, "replayed_last", stats.Last,
		"replayed", stats.Applied, "skipped", stats.Skipped, "applied", applied,
		"took", time.Since(r.started).Round(time.Millisecond).String())
}

func (r *replayer) isReplaying() bool { return r.replaying.Load() }

// hasCaughtUp reports whether the node has caught up with a leader once since it started.
func (r *replayer) hasCaughtUp() bool { return r.recovered.Load() }

// caughtUpAt is the log index at which it first did.
func (r *replayer) caughtUpAt() uint64 { return r.recoveredAt.Load() }

// newestHeardErasure is the log index of the newest erasure that another member has told of.
func (r *replayer) newestHeardErasure() uint64 { return r.heardErasure.Load() }
