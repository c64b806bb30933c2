package node

import (
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/gossip"
)

const (
	// spaceInterval is the pause between two looks of a leader for space for writes.
	spaceInterval = 250 * time.Millisecond
	// handOverPause is the pause between two attempts of a leader that is low on
	// space to hand over.
	handOverPause = time.Second
	// maxHandOvers is how often a leader that is low on space fails to hand over
	// until it refuses writes; it goes on trying.
	maxHandOvers = 3
)

// watchSpace checks, while this node leads, whether there is space for writes:
// a leader that is low on space hands over to a voter that is not. It refuses
// writes where it cannot, and where some voters are low and too few have room to
// commit without those.
func (w *handoverWatch) watchSpace() {
	var tried time.Time
	failures := 0 // to hand over, in a row
	for range timing.NowAndTicks(w.ctx, spaceInterval) {
		successor, handOver, refusal := w.judgeSpace(w.disk.View(), failures)
		w.space.setRefusal(refusal)
		switch {
		case !handOver:
			failures = 0
		case time.Since(tried) >= handOverPause:
			failures++
			if w.handover.transferBecause(successor, "little space is free") {
				failures = 0
			}
			tried = time.Now()
		}
	}
}

// judgeSpace says what writes are to be refused with, given the disk of this node
// and how often in a row it has failed to hand over. A successor is named if this node
// leads and is low on space and that one is not.
func (w *handoverWatch) judgeSpace(own disk.View, failures int) (successor raft.Server, handOver bool, refusal error) {
	if !w.consensus.leads() {
		return successor, false, nil
	}
	seen := w.peers.gossipByID()
	space := spaceOfVoters{leader: w.id, own: own, minFree: w.cfg.MinFreeDisk, failedHandOvers: failures}
	for _, s := range w.consensus.servers() {
		if s.Suffrage == raft.Voter {
			space.voters = append(space.voters, voterSpace{identity.NameOf(s.ID), w.voterDisk(string(s.ID), seen)})
		}
	}
	if own.Low {
		if best, found := w.handover.bestSuccessor(); found && seen[string(best.ID)].Disk == gossip.DiskOK {
			successor = best
			space.successor = identity.NameOf(best.ID)
		}
	}
	handOver, refusal = space.decide()
	return successor, handOver, refusal
}

// spaceOfVoters is what a leader knows of the space for writes.
type spaceOfVoters struct {
	leader          string
	own             disk.View
	minFree         uint64
	voters          []voterSpace // the leader included
	successor       string       // a voter with room that could lead, or ""
	failedHandOvers int          // in a row
}

type voterSpace struct {
	name string
	disk uint8 // gossip.DiskOK, DiskLow or DiskUnavailable
}

// decide says whether the leader hands over, and what it refuses writes with.
func (s spaceOfVoters) decide() (handOver bool, refusal error) {
	refusal = s.tooFewWithSpace()
	if refusal != nil || !s.own.Low {
		return false, refusal
	}
	refusal = fmt.Errorf("%w: the leader %s has %d bytes free, at least %d are wanted", cluster.ErrDiskSpace, s.leader, s.own.Free, s.minFree)
	if s.successor == "" {
		return false, fmt.Errorf("%w, and no voter with more room can lead", refusal)
	}
	if s.failedHandOvers >= maxHandOvers {
		return true, fmt.Errorf("%w, and the leadership could not be handed to %s", refusal, s.successor)
	}
	return true, nil
}

// tooFewWithSpace wraps ErrDiskSpace if some voters are low on space and those that
// are alive and have room are no majority: each commit would need one that is
// low. Voters that are merely gone are no reason.
func (s spaceOfVoters) tooFewWithSpace() error {
	voters := len(s.voters)
	withSpace := 0
	var low []string
	for _, voter := range s.voters {
		switch voter.disk {
		case gossip.DiskOK:
			withSpace++
		case gossip.DiskLow:
			low = append(low, voter.name)
		}
	}
	if len(low) == 0 || withSpace >= voters/2+1 {
		return nil
	}
	return fmt.Errorf("%w: %d of %d voters have room and answer; less is free than the minimum on %v", cluster.ErrDiskSpace, withSpace, voters, low)
}

// voterDisk is the state of a member's disk: this node's own as it is, another's
// as gossip has it. That of a node which neither raft nor gossip reaches is unavailable.
func (w *handoverWatch) voterDisk(id string, seen map[string]gossip.Member) uint8 {
	switch member := seen[id]; {
	case id == w.member:
		return w.storage.diskState()
	case member.State != gossip.Alive && !w.peers.answersHeartbeats(id):
		return gossip.DiskUnavailable
	default:
		return member.Disk
	}
}
