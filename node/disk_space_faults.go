package node

import (
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/sync/gossip"
)

const (
	// spaceInterval is the pause between two looks of a leader for space for writes.
	spaceInterval = 250 * time.Millisecond
	// handOverPause is the pause between two attempts of a leader that is low on
	// space to hand over.
	handOverPause = time.Second
	// hungStop is how long a stop waits for what a disk in trouble holds up.
	hungStop = 2 * time.Second
	// maxHandOvers is how often a leader that is low on space fails to hand over
	// until it refuses writes; it goes on trying.
	maxHandOvers = 3
)

// watchDisk makes the watch over the disk of the data directory.
func (n *Node) watchDisk() *disk.Watch {
	c := disk.Config{Disk: n.cfg.disk, Files: n.files, Timeout: n.cfg.DiskTimeout, Quiet: n.cfg.Alone, MinFree: n.cfg.MinFreeDisk, ByProgram: raftlog.ByProgram, OnTrouble: n.diskTroubleChanged, OnLowSpace: n.diskLowChanged}
	if c.Disk == nil {
		c.Disk = disk.Below(n.cfg.DataDir)
	}
	c.Disk = measuredDisk{c.Disk, &n.syncs}
	return disk.New(c)
}

// diskTroubleChanged cuts this node off from the others while its disk is in trouble, so
// that a leader is succeeded: raft's heartbeats do not touch the disk and would
// go on (hashicorp/raft issue 503), and its main loop, which could hand the
// leadership over, waits for the disk. It must not vote, stand for election or
// acknowledge entries either.
func (n *Node) diskTroubleChanged(trouble error) {
	if trouble != nil {
		n.transport.SetDeaf(true)
		n.raftNet.CloseStreams()
		n.metrics.diskTroubles.Inc()
		if errors.Is(trouble, disk.ErrLost) {
			n.log.Error("the node has lost its files: it takes part in nothing until it is stopped and started again", "data_dir", n.cfg.DataDir, "error", trouble)
		} else {
			n.log.Error("the disk is in trouble: this node takes part in nothing until it is well again", "error", trouble)
		}
	} else {
		n.raftNet.CloseStreams() // else raft takes broken connections out of its pool, and loses its first election
		n.transport.SetDeaf(false)
		n.log.Info("the disk is well again: this node takes part again")
	}
	n.leaderWatch.notify()
}

// diskLowChanged tells the log what the node's metrics and answers tell too.
func (n *Node) diskLowChanged(low bool, free uint64) {
	if low {
		n.log.Warn("little space is free on the disk of the data directory: make space, or writes will be refused", "free", free, "min_free_disk", n.cfg.MinFreeDisk)
	} else {
		n.log.Info("enough space is free again on the disk of the data directory", "free", free)
	}
}

// DiskTrouble wraps ErrDisk while the disk of the data directory hangs or fails,
// and ErrDiskSpace while less than MinFreeDisk is free on it; else nil.
func (n *Node) DiskTrouble() error {
	switch seen := n.disk.View(); {
	case seen.Trouble != nil:
		return seen.Trouble
	case seen.Low:
		return fmt.Errorf("%w: %d bytes are free on this node's disk, at least %d are wanted", cluster.ErrDiskSpace, seen.Free, n.cfg.MinFreeDisk)
	default:
		return nil
	}
}

// Files tells whether the data directory is still this node's own. Whatever writes there must ask.
func (n *Node) Files() *disk.Files { return n.files }

// changeIdentity stores a change of the identity of a node that runs.
func (n *Node) changeIdentity(change func(*identity.Identity)) error {
	who := n.identityFile.Get()
	changed := who
	change(&changed)
	if changed != who { // else the disk, which may hang, is not touched
		if err := n.files.Check(); err != nil {
			return err
		}
	}
	return n.identityFile.Change(change)
}

// watchSpace checks, while this node leads, whether there is space for writes:
// a leader that is low on space hands over to a voter that is not. It refuses
// writes where it cannot, and where some voters are low and too few have room to
// commit without those.
func (n *Node) watchSpace() {
	var tried time.Time
	failures := 0 // to hand over, in a row
	for range timing.NowAndTicks(n.ctx, spaceInterval) {
		successor, handOver, refusal := n.judgeSpace(n.disk.View(), failures)
		n.noSpace.Store(&refusal)
		switch {
		case !handOver:
			failures = 0
		case time.Since(tried) >= handOverPause:
			failures++
			if n.handOver(successor, "little space is free") {
				failures = 0
			}
			tried = time.Now()
		}
	}
}

// judgeSpace says what writes are to be refused with, given the disk of this node
// and how often in a row it has failed to hand over. A successor is named if this node
// leads and is low on space and that one is not.
func (n *Node) judgeSpace(own disk.View, failures int) (successor raft.Server, handOver bool, refusal error) {
	if !n.leads() {
		return successor, false, nil
	}
	seen := n.gossipByID()
	refusal = n.tooFewWithSpace(seen)
	if refusal != nil || !own.Low {
		return successor, false, refusal
	}
	refusal = fmt.Errorf("%w: the leader %s has %d bytes free, at least %d are wanted", cluster.ErrDiskSpace, n.id, own.Free, n.cfg.MinFreeDisk)
	successor, found := n.bestSuccessor()
	if !found || seen[string(successor.ID)].Disk != gossip.DiskOK {
		return successor, false, fmt.Errorf("%w, and no voter with more room can lead", refusal)
	}
	if failures >= maxHandOvers {
		return successor, true, fmt.Errorf("%w, and the leadership could not be handed to %s", refusal, identity.NameOf(successor.ID))
	}
	return successor, true, nil
}

// tooFewWithSpace wraps ErrDiskSpace if some voters are low on space and those that
// are alive and have room are no majority: each commit would need one that is
// low. Voters that are merely gone are no reason.
func (n *Node) tooFewWithSpace(seen map[string]gossip.Member) error {
	voters, withSpace := 0, 0
	var low []string
	for _, s := range n.servers() {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		switch n.voterDisk(string(s.ID), seen) {
		case gossip.DiskOK:
			withSpace++
		case gossip.DiskLow:
			low = append(low, identity.NameOf(s.ID))
		}
	}
	if len(low) == 0 || withSpace >= voters/2+1 {
		return nil
	}
	return fmt.Errorf("%w: %d of %d voters have room and answer; less is free than the minimum on %v", cluster.ErrDiskSpace, withSpace, voters, low)
}

// voterDisk is the state of a member's disk: this node's own as it is, another's
// as gossip has it. That of a node which neither raft nor gossip reaches is unavailable.
func (n *Node) voterDisk(id string, seen map[string]gossip.Member) uint8 {
	switch member := seen[id]; {
	case id == n.member:
		return n.diskState()
	case member.State != gossip.Alive && !n.answersHeartbeats(id):
		return gossip.DiskUnavailable
	default:
		return member.Disk
	}
}

// refusesForSpace is what writes are refused with for want of space, nil if they
// are not.
func (n *Node) refusesForSpace() error {
	if refusal := n.noSpace.Load(); refusal != nil {
		return *refusal
	}
	return nil
}

// checkSpace refuses records that are not to be written for want of space, with
// ErrDiskSpace.
func (n *Node) checkSpace(records [][]byte) error {
	refusal := n.refusesForSpace()
	if refusal == nil || allowedOnLowSpace(records) {
		return nil
	}
	return refusal
}

// allowedOnLowSpace tells whether all records are such as are written even if little space is
// free, for they take little and are needed all the same: API keys (one may have
// to be revoked) and sign-outs, the status of sources and reviews (answers may
// have to leave something out), node keys, and the time that past states need.
func allowedOnLowSpace(records [][]byte) bool {
	for _, record := range records {
		if len(record) == 0 {
			return false
		}
		kind, inner, _, err := assertion.OpenEntry(record)
		if err != nil {
			return false
		}
		switch kind {
		case assertion.KindAPIKey, assertion.KindNodeKey, assertion.KindClock, assertion.KindSourceStatus, assertion.KindDecision, assertion.KindErasure,
			assertion.KindAct, assertion.KindSignOut:
		case assertion.KindPublication: // an erasure may have to discard a stage
			if p := new(assertion.Publication); p.UnmarshalBinary(inner) != nil || p.Action != assertion.Discard || len(p.Bases) > 0 {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// diskState is the state of this node's disk as the others are told.
func (n *Node) diskState() uint8 {
	switch seen := n.disk.View(); {
	case seen.Trouble != nil:
		return gossip.DiskUnavailable
	case seen.Low:
		return gossip.DiskLow
	default:
		return gossip.DiskOK
	}
}

// diskName is the state of a disk as the API names it.
func diskName(state uint8) string {
	switch state {
	case gossip.DiskOK:
		return "ok"
	case gossip.DiskLow:
		return "low"
	case gossip.DiskUnavailable:
		return "unavailable"
	default:
		return fmt.Sprintf("state %d", state) // of a newer node
	}
}
