package node

import (
	"maps"
	"slices"
	"time"

	"github.com/stemedb/stemedb/internal/load/spacing"
)

// A node that is short of CPU time holds single claims back at a gate (ingest/gathering.go), and all gates open on
// the same beat of the clock. This file lets what they release share one log entry. The batcher waits for the rest
// of its own node's gathering, and on the leader for the other nodes whose groups are due. It never makes a write
// wait that came by itself.

// beatPatience is how far apart the groups of two nodes may arrive and still share a log entry.
const beatPatience = 8 * time.Millisecond

// gateArrivals has the last gathered write of each node, under an empty name for this one.
type gateArrivals map[string]gateArrival

type gateArrival struct {
	at time.Time
	// interval is two beats for a node that leaves out every other one.
	interval time.Duration
}

// note takes a gathered write of a node.
func (g gateArrivals) note(node string, now time.Time) {
	last := g[node]
	switch since := now.Sub(last.at); {
	case since < beatPatience: // of the same group
		g[node] = gateArrival{now, last.interval}
	case since.Round(spacing.Beat) == 2*spacing.Beat:
		g[node] = gateArrival{now, 2 * spacing.Beat}
	default:
		g[node] = gateArrival{now, spacing.Beat}
	}
}

// expects reports whether a node's next group is due around a time. It compares only times of this node, so a node
// whose clock differs by more than beatPatience is just not waited for.
func (g gateArrivals) expects(around time.Time) bool {
	maps.DeleteFunc(g, func(_ string, last gateArrival) bool { return around.Sub(last.at) > 3*spacing.Beat })

	for _, last := range g {
		if around.Sub(last.at.Add(last.interval)).Abs() < beatPatience {
			return true
		}
	}
	return false
}

func allGathered(requests []*writeRequest) bool {
	return !slices.ContainsFunc(requests, func(req *writeRequest) bool { return req.gathering.IsZero() })
}

// mayWait reports whether there is a queue that may wait for further gathered writes. The caller holds mu.
func (b *batcher) mayWait() bool { return len(b.queue) > 0 && !b.closed && allGathered(b.queue) }

// awaitedGathering returns the channel of this node's gathering if the queue waits for the rest of that, and
// otherwise nil. The caller holds mu.
func (b *batcher) awaitedGathering() (complete <-chan struct{}) {
	if !b.mayWait() {
		return nil
	}

	for _, req := range b.queue {
		switch own := req.gathering.Complete; {
		case own == nil:
		case complete == nil:
			complete = own
		case own != complete: // the next gathering has begun
			return nil
		}
	}

	select {
	case <-complete:
		return nil
	default:
		return complete
	}
}

// awaitGathered returns once the queue has no reason to wait.
func (b *batcher) awaitGathered() {
	began := time.Now()
	for {
		b.mu.Lock()
		complete := b.awaitedGathering()
		expectsNode := b.mayWait() && b.gates.expects(began)
		b.mu.Unlock()

		var timeout <-chan time.Time
		if left := beatPatience - time.Since(began); expectsNode && left > 0 {
			timeout = time.After(left)
		}
		if complete == nil && timeout == nil {
			return
		}

		select {
		case <-b.wake:
		case <-complete:
		case <-timeout:
		}
	}
}
