package node

import (
	"errors"
	"fmt"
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

// openCommitted finds out whether this node has applied all that it has ever served. If
// not, replay sees to it.
func (n *Node) openCommitted() error {
	var err error
	if n.committed, err = n.logs.OpenCommitted(); err != nil {
		return err
	}
	_, last, err := n.logs.Bounds()
	if err != nil {
		return fmt.Errorf("look at the raft log: %w", err)
	}
	applied, served := n.fsm.AppliedIndex(), n.committed.Last()
	if n.isNewcomer() {
		n.markNotRecovered(errNothingYet)
		return nil
	}
	if served > applied {
		n.served = served
		n.replaying.Store(true)
		n.markNotRecovered(fmt.Errorf("it is replaying its log from index %d to %d after a restart", applied+1, served))
	}
	if !n.committed.Holds() && last > max(applied, served) { // any of these may have been served
		n.markNotRecovered(errUnknownCommit)
		return nil
	}
	return n.committed.MakeReliable(applied)
}

// markNotRecovered makes this node refuse every read that may be older than what it has served before.
func (n *Node) markNotRecovered(reason error) {
	err := fmt.Errorf("%w: %w", cluster.ErrRecovering, reason)
	n.notRecovered.Store(&err)
}

// recovering wraps ErrRecovering as long as what this node has applied may be older than
// what it has served.
func (n *Node) recovering() error {
	surveyed := n.gate.hasAskedPeers()
	if surveyed {
		if err := n.checkLogComplete(); err != nil {
			return err
		}
	}
	if err := n.notRecovered.Load(); err != nil {
		return *err
	}
	if !surveyed {
		return fmt.Errorf("%w: %w", cluster.ErrRecovering, errUnsurveyed)
	}
	return n.missedErasure()
}

// notServing says why this node answers no reads yet, if so. It wraps ErrRecovering.
func (n *Node) notServing() error {
	if err := n.recovering(); err != nil {
		return err
	}
	return n.oldDataErr()
}

// checkLogComplete wraps ErrRecovering while this member has no state, or lacks entries that it has acknowledged.
// It then answers no read of any level.
func (n *Node) checkLogComplete() error {
	if err := n.fsm.Incomplete(); err != nil {
		return fmt.Errorf("%w: %w", cluster.ErrRecovering, err)
	}
	if d := n.logDeficit(); d != nil {
		return fmt.Errorf("%w: %w", cluster.ErrRecovering, d.err())
	}
	return nil
}

// replay applies what this node once served: up to where the log was known to be
// committed, or if that is not known, or the log does not reach there, up to where a
// leader says.
func (n *Node) replay() {
	reason := n.notRecovered.Load()
	if reason == nil {
		return
	}
	n.log.Info((*reason).Error())
	err := errUnknownCommit
	if n.served > 0 {
		if err = n.replayTo(n.served); err != nil && n.ctx.Err() == nil {
			n.log.Warn("the log cannot be replayed without a leader", "error", err)
		}
		n.replaying.Store(false)
	}
	if err != nil || errors.Is(*reason, errUnknownCommit) {
		if err := n.replayWithLeader(); err != nil { // the node stops, or has failed
			return
		}
	}
	n.notRecovered.Store(nil)
	n.log.Info("the node has all that it once served", "applied", n.fsm.AppliedIndex(), "took", time.Since(n.started).Round(time.Millisecond).String())
}

// replayTo applies the log up to an entry that is committed. Raft may do the same
// meanwhile.
func (n *Node) replayTo(served uint64) error {
	for next := uint64(0); ; {
		next = max(next, n.fsm.AppliedIndex()+1)
		if next > served {
			return nil
		}
		if err := n.ctx.Err(); err != nil {
			return err
		}
		var entries []*raft.Log
		for ; next <= served && len(entries) < replayedAtOnce; next++ {
			entry := new(raft.Log)
			if err := n.logs.GetLog(next, entry); err != nil {
				if next <= n.fsm.AppliedIndex() { // a snapshot has taken its place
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
		if err := n.fsm.Replay(entries); err != nil {
			return err
		}
	}
}

// replayWithLeader waits until all is applied that was committed before it began.
func (n *Node) replayWithLeader() error {
	for {
		changed := n.leaderWatch.changed()
		index, err := n.reads.wait(n.ctx)
		if err == nil {
			err = n.fsm.WaitApplied(n.ctx, index)
		}
		if err == nil {
			return n.committed.MakeReliable(n.fsm.AppliedIndex())
		}
		if n.fsm.Failed() != nil || !awaitLeaderChange(n.ctx, changed) {
			return err
		}
	}
}

// commitRecordingFSM records on disk that entries are committed before it applies them, so that a restart knows
// how much to replay.
type commitRecordingFSM struct {
	*fsm.FSM
	committed   *raftlog.Committed
	timed       bool   // responses tell when their entry was committed
	beforeApply func() // nil outside tests
}

var (
	_ raft.BatchingFSM        = commitRecordingFSM{}
	_ raft.ConfigurationStore = commitRecordingFSM{}
)

// Apply implements raft.FSM.
func (f commitRecordingFSM) Apply(log *raft.Log) any { return f.ApplyBatch([]*raft.Log{log})[0] }

// ApplyBatch implements raft.BatchingFSM.
func (f commitRecordingFSM) ApplyBatch(logs []*raft.Log) []any {
	if f.beforeApply != nil {
		f.beforeApply()
	}
	f.committed.Note(logs[len(logs)-1].Index)
	if !f.timed {
		return f.FSM.ApplyBatch(logs)
	}
	now := time.Now()
	responses := f.FSM.ApplyBatch(logs)
	for i, response := range responses {
		responses[i] = timedResponse{response, now}
	}
	return responses
}
