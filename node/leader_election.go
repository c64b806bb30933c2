package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// watchLeaderProcess makes a follower stand for election as soon as the leader's
// process has visibly ended, without waiting for raft's heartbeat timeout, which
// is there for what cannot be seen: a leader that hangs, or is cut off. It holds
// a connection to the leader; the operating system ends that together with the
// process.
func (n *Node) watchLeaderProcess() {
	for n.ctx.Err() == nil {
		changed := n.leaderWatch.changed()
		if address, id, found := n.leadsAt(); found {
			ctx, done := n.whileLeads(n.ctx, id)
			err := n.client.Watch(ctx, address)
			if ctx.Err() == nil && !errors.Is(err, transport.ErrUnreachable) && n.disk.Err() == nil {
				n.campaignIfLeaderDied(ctx, raft.Server{ID: id, Address: raft.ServerAddress(address)}, err)
			}
			done()
		}
		select {
		case <-changed:
		case <-time.After(n.cfg.HeartbeatTimeout): // raft may have found the old leader again, of which it gives no news
		case <-n.ctx.Done():
		}
	}
}

// campaignIfLeaderDied makes this node a candidate after its connection to the leader has ended. It does nothing
// if the leader turns out to be alive, if another node takes over, or if another one is better suited. ctx ends
// when there is a new leader.
func (n *Node) campaignIfLeaderDied(ctx context.Context, leader raft.Server, cause error) {
	silence := n.silenceLimit()
	deadline := time.After(n.cfg.HeartbeatTimeout) // from there on raft sees to it
	for {
		select {
		case <-time.After(silence):
		case <-deadline:
			return
		case <-ctx.Done():
			return
		}
		if n.disk.Err() != nil || n.checkTermKnown() != nil || n.divergence.err() != nil || n.stopping.Load() || n.raft.State() != raft.Follower || n.leaderSilence() < silence {
			return // this node is not to lead, or it was the connection that broke, not the leader
		}
		own := candidate{id: n.member, last: n.raft.LastIndex(), silent: true, wrong: n.checkMemberClock(n.member) != nil}
		others, lives := n.pollVoters(ctx, leader)
		switch shouldStand(own, others, lives, n.servers()) {
		case yes:
			n.campaign(leader, cause)
			return
		case no:
			return
		case later: // the better candidate may be gone as well
		}
	}
}

// silenceLimit is how long a follower must have heard nothing from the leader before it acts. Raft's heartbeats
// come at least every fifth of the timeout.
func (n *Node) silenceLimit() time.Duration { return 3 * n.cfg.HeartbeatTimeout / 10 }

// leaderSilence is for how long this node has heard nothing of a leader.
func (n *Node) leaderSilence() time.Duration {
	if n.leads() {
		return 0
	}
	return min(time.Since(n.raft.LastContact()), time.Since(n.raftNet.LastHeartbeat()))
}

// candidate is what a voter says when the leader has ended.
type candidate struct {
	id     string
	last   uint64 // index of its log
	silent bool   // it does not hear the leader either
	wrong  bool   // its clock is far from the cluster's time
}

// before tells whether c should lead rather than another: with the longer log, without
// which it would not be elected; else with a clock that is right; else with the smaller
// id.
func (c candidate) before(other candidate) bool {
	if c.last != other.last {
		return c.last > other.last
	}
	if c.wrong != other.wrong {
		return other.wrong
	}
	return c.id < other.id
}

// pollVoters asks the other voters whether they still hear the leader, and checks whether the leader's process
// answers after all.
func (n *Node) pollVoters(ctx context.Context, leader raft.Server) (others []candidate, lives bool) {
	ctx, cancel := context.WithTimeout(ctx, n.silenceLimit())
	defer cancel()
	var mu sync.Mutex
	var all sync.WaitGroup
	for _, server := range n.servers() {
		if server.Suffrage != raft.Voter || string(server.ID) == n.member {
			continue
		}
		all.Go(func() {
			answer, err := n.client.Hello(ctx, n.addressOf(server), n.greeting())
			mu.Lock()
			defer mu.Unlock()
			switch {
			case server.ID == leader.ID:
				// Whatever is not a refused or vanished connection is a process that lives.
				lives = lives || !errors.Is(err, transport.ErrUnreachable) || errors.Is(err, transport.ErrDeaf)
			case err == nil && answer.Of() == string(server.ID):
				others = append(others, candidate{
					id: answer.Of(), last: answer.LastLog,
					silent: answer.LeaderID != string(leader.ID) || time.Duration(answer.LeaderSilence)*time.Millisecond >= n.silenceLimit(),
					wrong:  n.checkMemberClock(answer.Of()) != nil,
				})
			}
		})
	}
	all.Wait()
	return others, lives
}

// electionVerdict is whether a node stands for election.
type electionVerdict int

const (
	no    electionVerdict = iota // somebody hears the leader, or there would be no majority
	later                        // another voter comes before it
	yes
)

// shouldStand decides for the voter own: only if the leader's process does not live,
// a majority of the voters is there that has not heard the leader either, and it is
// the one to lead them.
func shouldStand(own candidate, others []candidate, lives bool, config []raft.Server) electionVerdict {
	voters := 0
	voter := false
	for _, server := range config {
		if server.Suffrage == raft.Voter {
			voters++
			voter = voter || string(server.ID) == own.id
		}
	}
	if lives || !voter || 1+len(others) <= voters/2 {
		return no
	}
	best := own
	for _, other := range others {
		if !other.silent {
			return no
		}
		if other.before(best) {
			best = other
		}
	}
	if best.id != own.id {
		return later
	}
	return yes
}

// campaign makes raft stand for election at once. It does so by sending this node the message with which a leader
// hands over to its successor.
func (n *Node) campaign(leader raft.Server, cause error) {
	n.log.Info("the leader's process has ended: standing for election", "leader", identity.NameOf(leader.ID), "error", cause)
	self := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.member), Addr: []byte(n.address)}
	if err := n.raftNet.TimeoutNow(raft.ServerID(n.member), raft.ServerAddress(n.address), &raft.TimeoutNowRequest{RPCHeader: self}, &raft.TimeoutNowResponse{}); err != nil {
		n.log.Warn("no election before raft's heartbeat timeout", "error", err)
	}
}
