package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

const (
	// probeInterval is how often a node opens a new connection to each other voter. It tries a broken link
	// twice as often, to notice sooner that the fault lasts or is over.
	probeInterval = 2 * time.Second
	// leastProbePatience keeps a short election timeout from failing probes on a busy machine.
	leastProbePatience = time.Second
	// linkReportLife is how long another voter's report counts. One comes with each answer to a hello.
	linkReportLife = 3 * time.Second
)

// linkWatch finds out between which voters new connections can be opened. Heartbeats do not show that, since
// they use connections that are open already, but an election needs it. It never closes a connection that others use.
type linkWatch struct {
	*nodeInfo
	client *transport.Client
	roster *health.Roster

	consensus *consensusState
	peers     *peerDirectory
	identity  interface{ greeting() transport.HelloRequest }

	// Its own state.
	faults health.Links
	mu     sync.Mutex
	voters map[string]voterLink
}

// voterLink is what a linkWatch knows of another voter.
type voterLink struct {
	failing     bool // the last probe has failed
	absent      bool // the leader did not reach it either when that probe began
	report      *cluster.LinkReport
	knowsLeader bool
	heard       time.Time // when it said these two things
}

// run probes the voters until the node stops. A read replica takes no part in elections, and need not reach them.
func (w *linkWatch) run() {
	if w.cfg.Alone || w.cfg.NonVoter {
		return
	}
	for w.ctx.Err() == nil {
		began := time.Now()
		others := otherVoters(w.consensus.servers(), w.member)
		w.keepOnly(others)
		var probes sync.WaitGroup
		for _, id := range others {
			probes.Go(func() { w.probe(id) })
		}
		probes.Wait()
		interval := probeInterval
		if len(w.reach().Report().Linked) < len(others) {
			interval /= 2
		}
		_ = timing.Sleep(w.ctx, interval-time.Since(began)) // the loop looks at the context
	}
}

// probe fails if a vote would not arrive in time, or if a leader could not keep its lease over the link.
func (w *linkWatch) probe(id string) {
	server, member := w.consensus.server(id)
	if !member {
		return
	}
	began := time.Now()
	absent := w.leaderMisses(id)
	ctx, cancel := context.WithTimeout(w.ctx, max(w.consensus.electionTimeout(), leastProbePatience))
	defer cancel()
	hello, roundTrip, err := w.client.Probe(ctx, w.peers.addressOf(server), w.identity.greeting())
	switch {
	case err != nil:
	case hello.Of() != id:
		err = fmt.Errorf("%s answers at its address", hello.NodeID)
	case roundTrip > w.cfg.LeaderLease:
		err = fmt.Errorf("a round trip takes %v, which is longer than raft-leader-lease", roundTrip.Round(time.Millisecond))
	default:
		w.hear(hello)
	}
	var failedBefore bool
	w.change(id, func(link *voterLink) {
		failedBefore = link.failing
		link.failing = err != nil
		link.absent = absent
	})
	if err != nil && !failedBefore && w.ctx.Err() == nil {
		w.log.Warn("a new connection to a voter has failed", "voter", identity.NameOf(id), "error", err)
	}
	w.faults.Note(id, w.reach().AtFault(id), began, time.Now())
}

// leaderMisses reports whether a voter is known not to answer the leader. It then counts as unhealthy itself.
func (w *linkWatch) leaderMisses(id string) bool {
	_, leader := w.consensus.LeaderWithID()
	if string(leader) == w.member {
		return !w.roster.InContact(id)
	}
	view, known := w.roster.LeadersView(string(leader), id)
	return known && !view.Reachable
}

// hear takes a voter's answer, on whichever connection it has come.
func (w *linkWatch) hear(hello transport.HelloResponse) {
	w.change(hello.Of(), func(link *voterLink) {
		link.report = hello.Links
		link.knowsLeader = hello.LeaderID != ""
		link.heard = time.Now()
	})
}

func (w *linkWatch) change(id string, change func(*voterLink)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	link := w.voters[id]
	change(&link)
	w.voters[id] = link
}

func (w *linkWatch) keepOnly(ids []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	maps.DeleteFunc(w.voters, func(id string, _ voterLink) bool { return !slices.Contains(ids, id) })
}

// reach is what this node knows of the links at this moment.
func (w *linkWatch) reach() health.Reach {
	reach := health.Reach{Self: w.member, Voters: otherVoters(w.consensus.servers(), ""), Reports: map[string]cluster.LinkReport{}}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, id := range reach.Voters {
		link := w.voters[id]
		if link.failing {
			reach.Failing = append(reach.Failing, id)
		}
		if link.report != nil && time.Since(link.heard) < linkReportLife {
			reach.Reports[id] = *link.report
		}
	}
	return reach
}

// anotherKnowsLeader reports whether some other voter has recently said that there is a leader.
func (w *linkWatch) anotherKnowsLeader() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, link := range w.voters {
		if link.knowsLeader && time.Since(link.heard) < linkReportLife {
			return true
		}
	}
	return false
}

// problem says which link has been broken by this node's fault for some seconds, or is "" if none has.
func (w *linkWatch) problem() string {
	for _, id := range w.faults.Cut(time.Now()) {
		w.mu.Lock()
		link, voter := w.voters[id]
		w.mu.Unlock()
		switch {
		case !voter || link.absent || w.leaderMisses(id):
		case link.failing:
			return health.CannotReach + identity.NameOf(id)
		default:
			return health.CannotBeCalled + identity.NameOf(id)
		}
	}
	return ""
}
