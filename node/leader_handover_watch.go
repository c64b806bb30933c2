package node

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/syncspeed"
)

// handoverWatch looks for the reasons why this node should not lead: too little disk space, a clock that is far
// from the other voters', or syncs that stay far slower than theirs. It then hands over. It also adapts the
// timeouts of elections to the clocks and disks.
type handoverWatch struct {
	*nodeInfo
	disk       *disk.Watch
	ownSyncs   *syncspeed.Meter
	voterSyncs *syncspeed.Judge

	consensus *consensusState
	peers     *peerDirectory
	storage   interface{ diskState() uint8 }
	space     interface{ setRefusal(refusal error) }
	timeouts  interface {
		allowForVotes(sync, roundTrip time.Duration)
		deferElections(deferred bool)
	}
	clock interface {
		clockOf(id string) (ahead time.Duration, known bool)
		compareClocks() clockVerdict
		watchLogTime()
	}
	handover interface {
		bestSuccessor() (successor raft.Server, found bool)
		transferBecause(successor raft.Server, why string) bool
		transferTarget(req MemberRequest) (raft.Server, error)
	}
}

// run works until the node stops.
func (w *handoverWatch) run() { runAll(w.watchSpace, w.watchClock, w.watchSyncs) }

// watchClock compares this node's clock with the other voters'. While it is far off,
// the node leaves the leadership to a voter whose clock is right.
func (w *handoverWatch) watchClock() {
	var yielded time.Time
	for range timing.NowAndTicks(w.ctx, clockInterval) {
		v := w.clock.compareClocks()
		w.clock.watchLogTime()
		if v.far() && v.majority && w.consensus.leads() && time.Since(yielded) >= yieldPause {
			w.yieldToRightClock()
			yielded = time.Now()
		}
		w.timeouts.deferElections(v.far() && v.majority && !w.consensus.leads())
	}
}

// yieldToRightClock hands the leadership to a voter whose clock is right, unless only
// one could take it whose disk is worse.
func (w *handoverWatch) yieldToRightClock() {
	successor, found := w.handover.bestSuccessor()
	if !found || w.peers.gossipByID()[string(successor.ID)].Disk > w.storage.diskState() {
		return
	}
	if ahead, known := w.clock.clockOf(string(successor.ID)); known && !isFar(ahead) {
		w.handover.transferBecause(successor, "this node's clock is far from that of the majority")
	}
}
