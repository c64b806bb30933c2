package node

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/jobs"
)

// termWatch follows raft's news of leaders. It runs the work of a leader for as long as each term lasts that
// this node leads.
type termWatch struct {
	*nodeInfo
	raft        *raft.Raft
	backups     *jobs.Backups
	leadership  <-chan bool
	leaderWatch *broadcast

	consensus    *consensusState
	termStart    interface{ beginTerm(ctx context.Context) }
	floorUpgrade interface {
		leadToFloor(ctx context.Context) bool
	}
	autopilot interface{ runAutopilot(ctx context.Context) }
	writer    interface {
		keepDiscardingStages(ctx context.Context)
		keepExpiring(ctx context.Context)
		keepFinishingJobs(ctx context.Context)
	}

	// Its own state.
	lastLeader atomic.Pointer[string]
}

// watchLeader follows what raft says about leadership: it wakes those who wait
// for a leader, counts changes, and begins each term that this node leads.
func (w *termWatch) watchLeader() {
	observations := make(chan raft.Observation, 64)
	observer := raft.NewObserver(observations, false, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState:
			return true
		}
		return false
	})
	w.raft.RegisterObserver(observer)
	defer w.raft.DeregisterObserver(observer)
	var begun sync.WaitGroup
	defer begun.Wait()
	endTerm := func() {}
	defer func() { endTerm() }()
	for {
		select {
		case leads := <-w.leadership:
			endTerm()
			if leads {
				ctx, cancel := context.WithCancel(w.ctx)
				endTerm = cancel
				begun.Go(func() {
					w.termStart.beginTerm(ctx)
					begun.Go(func() { w.autopilot.runAutopilot(ctx) })
					if !w.floorUpgrade.leadToFloor(ctx) {
						return
					}
					begun.Go(func() { w.writer.keepFinishingJobs(ctx) })
					begun.Go(func() { w.writer.keepDiscardingStages(ctx) })
					begun.Go(func() { w.writer.keepExpiring(ctx) })
					w.backups.Run(ctx)
				})
			}
			w.leaderWatch.notify()
		case o := <-observations:
			if seen, ok := o.Data.(raft.LeaderObservation); ok && seen.LeaderID != "" {
				w.noteLeader(identity.NameOf(seen.LeaderID))
			}
			w.leaderWatch.notify()
		case <-w.ctx.Done():
			return
		}
	}
}

// noteLeader counts a change of leader once, however often raft mentions it.
func (w *termWatch) noteLeader(id string) {
	if old := w.lastLeader.Swap(&id); old == nil || *old != id {
		w.metrics.leaderChanges.Inc()
		w.log.Info("leader changed", "leader", id, "term", w.consensus.CurrentTerm())
	}
}
