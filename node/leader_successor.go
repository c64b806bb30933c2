package node

import (
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/sync/gossip"
)

// possibleSuccessor is what a leader knows of another member that is alive.
type possibleSuccessor struct {
	server     raft.Server
	applied    uint64 // log index
	disk       uint8  // gossip.DiskOK, DiskLow or DiskUnavailable
	wrongClock bool
	slowSyncs  bool
	unlinked   bool // it and the leader cannot open new connections to each other
}

// faults ranks the member's faults. Each counts for more than all lesser ones together.
func (p possibleSuccessor) faults() int {
	faults := 4 * int(p.disk)
	if p.unlinked {
		faults += 8
	}
	if p.wrongClock {
		faults += 2
	}
	if p.slowSyncs {
		faults++
	}
	return faults
}

// chooseSuccessor picks a voter whose disk works. It prefers one that is linked, then one with free space, then one whose
// clock is right, then one whose disk is not slow, and then the one that has applied most.
func chooseSuccessor(members []possibleSuccessor) (successor raft.Server, found bool) {
	var best possibleSuccessor
	for _, m := range members {
		if m.server.Suffrage != raft.Voter || m.disk >= gossip.DiskUnavailable {
			continue
		}
		if !found || m.faults() < best.faults() || m.faults() == best.faults() && m.applied > best.applied {
			best = m
			found = true
		}
	}
	return best.server, found
}
