package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// fastElection replaces a leader whose process has ended, without waiting for raft's heartbeat timeout.
//
// A follower acts only if its connection to the leader has ended, it neither hears from the leader nor can dial
// it, and a majority of the voters reports the same. Of those with the longest log, the one with the smallest
// id stands for election. A voter whose clock is right is preferred.
type fastElection struct {
	*nodeInfo
	disk        *disk.Watch
	client      *transport.Client
	raftNet     *transport.RaftTransport
	leaderWatch *broadcast

	consensus  *consensusState
	peers      *peerDirectory
	life       interface{ isStopping() bool }
	divergence interface{ err() error }
	gate       interface {
		checkDeferred() error
		mayConfirmLeader() error
	}
	clock    interface{ checkMemberClock(id string) error }
	timeouts interface{ checkLeaderContactNow() }
}

// run works until the node stops.
func (e *fastElection) run() {
	if e.cfg.Alone {
		e.standAlone()
	} else {
		e.watchLeaderProcess()
	}
}

// standAlone spares a node that is Alone the wait for another leader at its start. Its timeouts can therefore be
// long, which matters because raft wakes a leader once in each lease.
func (e *fastElection) standAlone() {
	for e.tick(e.ctx) && !e.consensus.leads() {
		if e.consensus.State() == raft.Follower && len(e.consensus.servers()) > 0 {
			e.timeouts.checkLeaderContactNow()
		}
	}
}

// watchLeaderProcess makes a follower stand for election as soon as the leader's
// process has visibly ended, without waiting for raft's heartbeat timeout, which
// is there for what cannot be seen: a leader that hangs, or is cut off. It holds
// a connection to the leader; the operating system ends that together with the
// process.
func (e *fastElection) watchLeaderProcess() {
	for e.ctx.Err() == nil {
		changed := e.leaderWatch.changed()
		if address, id, found := e.consensus.leadsAt(); found {
			ctx, done := e.consensus.whileLeads(e.ctx, id)
			err := e.client.Watch(ctx, address)
			if ctx.Err() == nil && !errors.Is(err, transport.ErrUnreachable) && e.disk.Err() == nil {
				e.campaignIfLeaderDied(ctx, raft.Server{ID: id, Address: raft.ServerAddress(address)}, err)
			}
			done()
		}
		select {
		case <-changed:
		case <-time.After(e.cfg.HeartbeatTimeout): // raft may have found the old leader again, of which it gives no news
		case <-e.ctx.Done():
		}
	}
}

// campaignIfLeaderDied makes this node a candidate after its connection to the leader has ended. It does nothing
// if the leader turns out to be alive, if another node takes over, or if another one is better suited. ctx ends
// when there is a new leader.
//
// Raft dates a follower's contact with the leader when it has stored an entry, which can be after the leader's
// end. So a contact within silenceLimit of that end only delays the election. A later one shows a leader that lives.
func (e *fastElection) campaignIfLeaderDied(ctx context.Context, leader raft.Server, cause error) {
	silence := e.silenceLimit()
	silentBy := time.Now().Add(2 * silence)
	deadline := time.After(e.cfg.HeartbeatTimeout) // from there on raft sees to it
	pause := silence
	for {
		select {
		case <-time.After(pause):
		case <-deadline:
			return
		case <-ctx.Done():
			return
		}

		asked := time.Now()
		switch e.judge(ctx, leader) {
		case yes:
			e.campaign(leader, cause)
			return
		case no:
			return
		case later: // the better candidate may be gone as well
			pause = silence
		case leaderHeard:
			if !asked.Before(silentBy) {
				return // it was the connection that broke, not the leader
			}
			pause = silence / 10
		}
	}
}

// judge decides whether this node stands for election now. It asks the other voters only if it could.
func (e *fastElection) judge(ctx context.Context, leader raft.Server) electionVerdict {
	if !e.mayLead() {
		return no
	}
	if e.leaderSilence() < e.silenceLimit() {
		return leaderHeard
	}

	own := candidate{id: e.member, last: e.consensus.LastIndex(), silent: true, wrong: e.clock.checkMemberClock(e.member) != nil}
	others, lives := e.pollVoters(ctx, leader)
	return shouldStand(own, others, lives, e.consensus.servers())
}

// mayLead tells whether this node is a follower that nothing keeps from leading.
func (e *fastElection) mayLead() bool {
	if e.disk.Err() != nil || e.divergence.err() != nil || e.life.isStopping() {
		return false
	}
	return e.consensus.State() == raft.Follower && e.gate.mayConfirmLeader() == nil && e.gate.checkDeferred() == nil
}

// silenceLimit is how long a follower must have heard nothing from the leader before it acts. Raft's heartbeats
// come at least every fifth of the timeout.
func (e *fastElection) silenceLimit() time.Duration { return 3 * e.cfg.HeartbeatTimeout / 10 }

// leaderSilence is for how long this node has heard nothing of a leader.
func (e *fastElection) leaderSilence() time.Duration {
	if e.consensus.leads() {
		return 0
	}
	return min(time.Since(e.consensus.LastContact()), time.Since(e.raftNet.LastHeartbeat()))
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
func (e *fastElection) pollVoters(ctx context.Context, leader raft.Server) (others []candidate, lives bool) {
	ctx, cancel := context.WithTimeout(ctx, e.silenceLimit())
	defer cancel()
	var mu sync.Mutex
	var all sync.WaitGroup
	for _, server := range e.consensus.servers() {
		if server.Suffrage != raft.Voter || string(server.ID) == e.member {
			continue
		}
		all.Go(func() {
			answer, err := e.peers.hello(ctx, e.peers.addressOf(server))
			mu.Lock()
			defer mu.Unlock()
			switch {
			case server.ID == leader.ID:
				// Whatever is not a refused or vanished connection is a process that lives.
				lives = lives || !errors.Is(err, transport.ErrUnreachable) || errors.Is(err, transport.ErrDeaf)
			case err == nil && answer.Of() == string(server.ID):
				others = append(others, candidate{
					id: answer.Of(), last: answer.LastLog,
					silent: answer.LeaderID != string(leader.ID) || time.Duration(answer.LeaderSilence)*time.Millisecond >= e.silenceLimit(),
					wrong:  e.clock.checkMemberClock(answer.Of()) != nil,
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
	no          electionVerdict = iota // the leader's process answers, or there would be no majority
	leaderHeard                        // a voter has heard the leader a moment ago
	later                              // another voter comes before it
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
			return leaderHeard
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
func (e *fastElection) campaign(leader raft.Server, cause error) {
	e.log.Info("the leader's process has ended: standing for election", "leader", identity.NameOf(leader.ID), "error", cause)
	self := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(e.member), Addr: []byte(e.address)}
	if err := e.raftNet.TimeoutNow(raft.ServerID(e.member), raft.ServerAddress(e.address), &raft.TimeoutNowRequest{RPCHeader: self}, &raft.TimeoutNowResponse{}); err != nil {
		e.log.Warn("no election before raft's heartbeat timeout", "error", err)
	}
}
