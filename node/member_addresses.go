package node

import (
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/transport"
)

// memberAddresses are the addresses at which the members last answered. Raft's configuration has those at which
// they joined, and only a log entry can change it. If most members have moved, there is no leader to write that
// entry until they have found each other.
type memberAddresses struct {
	mu sync.Mutex
	at map[raft.ServerID]string
}

func (p *memberAddresses) note(peers []peer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.at == nil {
		p.at = map[raft.ServerID]string{}
	}
	for _, peer := range peers {
		if peer.ClusterAddr != "" {
			p.at[raft.ServerID(peer.Of())] = peer.ClusterAddr
		}
	}
}

// reachedAt is where a member is reached.
func (d *peerDirectory) reachedAt(id raft.ServerID, configured raft.ServerAddress) raft.ServerAddress {
	d.addresses.mu.Lock()
	defer d.addresses.mu.Unlock()
	if at, known := d.addresses.at[id]; known {
		return raft.ServerAddress(at)
	}
	return configured
}

// addressOf is where a server is reached.
func (d *peerDirectory) addressOf(s raft.Server) string { return string(d.reachedAt(s.ID, s.Address)) }

// twinMemory is for how long a process counts as running after it was heard from.
const twinMemory = 3 * joinedInterval

// memberProcesses are the processes that this node has heard from, by member. A member can have two if a copy of
// its machine runs beside the original.
type memberProcesses struct {
	mu    sync.Mutex
	heard map[string][]memberProcess
}

type memberProcess struct {
	number uint64
	at     string
	last   time.Time
}

// note takes a greeting, and returns where another process of the same member was
// heard from lately, if one was.
func (p *memberProcesses) note(r transport.HelloRequest, now time.Time) (twin string) {
	if r.Process == 0 || r.ClusterAddr == "" {
		return ""
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.heard == nil {
		p.heard = map[string][]memberProcess{}
	}
	kept := []memberProcess{{r.Process, r.ClusterAddr, now}}
	for _, other := range p.heard[r.Of()] {
		if other.number == r.Process || now.Sub(other.last) > twinMemory {
			continue
		}
		kept = append(kept, other)
		if other.at != r.ClusterAddr {
			twin = other.at
		}
	}
	p.heard[r.Of()] = kept
	return twin
}

// ErrTwin means that another process runs the same member.
var ErrTwin = errors.New("another process runs the same member of the cluster")
