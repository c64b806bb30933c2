package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
	autopilot "github.com/hashicorp/raft-autopilot"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/quorum"
	"github.com/stemedb/stemedb/transport"
)

// This file promotes and demotes members. Raft's configuration alone says who votes. A demoted
// node also keeps a hold on its disk, so that no leader's autopilot promotes it again. The hold
// names the log entry of the demotion, and ends when a later configuration makes the node a
// voter. It never causes a demotion, so a request that was refused leaves nothing behind that a
// later leader could act on.

// promote makes a non-voter a voter now.
func (m *membership) promote(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	server, unlock, err := m.changes.lockMember(ctx, req.NodeID)
	if err != nil {
		return MemberResponse{}, err
	}
	defer unlock()
	if server.Suffrage == raft.Voter {
		index, err := m.proposer.commitEmpty(ctx)                           // proves that this configuration is the newest
		if err == nil && m.peers.gossipByID()[string(server.ID)].NonVoter { // a hold of version 0.2 may be left over
			_ = m.releaseHold(ctx, server, index) // it is a voter in any case
		}
		return MemberResponse{NodeID: req.NodeID, Index: index}, err
	}
	m.health.awaitReport(ctx, req)
	id := string(server.ID)
	unfit := cmp.Or(m.health.caughtUp(id), m.peers.checkMemberDisk(id))
	if err := unlessForced(req, unfit, m.peers.answersHeartbeats(id)); err != nil {
		return MemberResponse{}, err
	}
	if err := m.mayBePromoted(ctx, server); err != nil && !req.Force {
		return MemberResponse{}, fmt.Errorf("%w: %s cannot become a voter: %s", cluster.ErrMembership, req.NodeID, err.Error())
	}
	index, err := m.promoteServer(ctx, req, server)
	if err == nil {
		m.changes.forgetDemotion(server.ID)
	}
	return MemberResponse{NodeID: req.NodeID, Index: index, Changed: err == nil}, err
}

// promoteServer gives a non-voter a vote in raft's configuration. The members are locked.
func (m *membership) promoteServer(ctx context.Context, req MemberRequest, server raft.Server) (index uint64, err error) {
	change := quorum.Change{ID: string(server.ID), Voter: true, Force: req.Force, What: "promoting " + identity.NameOf(server.ID)}

	return m.changeVoters(ctx, req, change, func() raft.IndexFuture { return m.raft.AddVoter(server.ID, server.Address, 0, timeLeft(ctx)) })
}

var errReadReplica = errors.New("it is a read replica by its setting non-voter: start it without")

// mayBePromoted asks a member whether its settings let it vote.
func (m *membership) mayBePromoted(ctx context.Context, server raft.Server) error {
	says, err := m.askSuffrage(ctx, server)
	if err != nil {
		return err
	}
	if says.ReadReplica {
		return errReadReplica
	}
	return nil
}

// releaseHold ends a member's hold, unless that is from after the given log index.
func (m *membership) releaseHold(ctx context.Context, server raft.Server, index uint64) error {
	_, err := m.peers.requestAction(ctx, m.peers.addressOf(server), MemberRequest{ClusterID: m.identity.ClusterID(), Action: transport.ActionRelease, Index: index})
	return err
}

// askSuffrage asks a member now whether it is to vote. What gossip says of that may be out of date.
func (m *membership) askSuffrage(ctx context.Context, server raft.Server) (transport.HelloResponse, error) {
	if string(server.ID) == m.member {
		return transport.HelloResponse{NonVoter: m.identity.nonVoter(), ReadReplica: m.cfg.NonVoter}, nil
	}
	return m.peers.greetMember(ctx, server, m.peers.addressOf(server))
}

// demote makes a voter a non-voter that stays one until it is promoted.
func (m *membership) demote(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	server, unlock, err := m.changes.lockMember(ctx, req.NodeID)
	if err != nil {
		return MemberResponse{}, err
	}
	defer unlock()

	response := MemberResponse{NodeID: req.NodeID, Changed: server.Suffrage == raft.Voter}
	if response.Changed {
		response.Index, err = m.demoteServer(ctx, req, server)
	} else {
		response.Index, err = m.proposer.commitEmpty(ctx) // proves that this configuration is the newest
	}
	if err != nil {
		return MemberResponse{}, err
	}
	if err := m.tellHold(ctx, server, response.Index); err != nil && !req.Force {
		// The cause is not wrapped: it must not make this look like a request that changed nothing.
		return MemberResponse{}, fmt.Errorf("%w: %s is a non-voter now, but was not told to stay one: repeat this when it answers; a node that is gone is removed, not demoted: %s", cluster.ErrOutcomeUnknown, req.NodeID, err.Error())
	}
	return response, nil
}

// demoteServer takes a voter's vote away in raft's configuration. The members are locked.
func (m *membership) demoteServer(ctx context.Context, req MemberRequest, server raft.Server) (index uint64, err error) {
	change := quorum.Change{ID: string(server.ID), Force: req.Force, What: "demoting " + identity.NameOf(server.ID)}

	return m.changeVoters(ctx, req, change, func() raft.IndexFuture { return m.raft.DemoteVoter(server.ID, 0, timeLeft(ctx)) })
}

// tellHold tells a member that it was demoted at a log index. If that fails, this leader's
// autopilot tells it later, instead of promoting it. The members are locked.
func (m *membership) tellHold(ctx context.Context, server raft.Server, index uint64) (err error) {
	req := MemberRequest{ClusterID: m.identity.ClusterID(), Action: transport.ActionHold, NodeID: identity.NameOf(server.ID), Index: index}
	if string(server.ID) == m.member {
		_, err = m.identity.recordDemotion(req)
	} else {
		_, err = m.peers.requestAction(ctx, m.peers.addressOf(server), req)
	}
	m.changes.forgetDemotion(server.ID)
	if err != nil {
		m.changes.rememberDemotion(server.ID, index)
	}
	return err
}

// guardedRaft is the raft that the autopilot is given. The autopilot decides by gossip, and by a view of the
// members that may be some seconds old. So each of its changes is checked again here, with the members locked,
// against the current configuration and against what the member says now.
type guardedRaft struct {
	*raft.Raft

	members *membership
}

func (m *membership) guardedRaft() autopilot.Raft { return guardedRaft{m.raft, m} }

// AddVoter makes a non-voter a voter, unless it is a read replica or was demoted.
func (r guardedRaft) AddVoter(id raft.ServerID, _ raft.ServerAddress, _ uint64, _ time.Duration) raft.IndexFuture {
	return r.change(id, raft.Nonvoter, func(ctx context.Context, s raft.Server, says transport.HelloResponse) (uint64, error) {
		if index, untold := r.members.changes.unnotifiedDemotion(id); untold {
			return 0, errors.Join(fmt.Errorf("%s was demoted while it was away", identity.NameOf(id)), r.members.tellHold(ctx, s, index))
		}
		if says.NonVoter {
			return 0, fmt.Errorf("%s stays a non-voter: it has just been demoted, or started as a read replica", identity.NameOf(id))
		}
		return r.members.promoteServer(ctx, MemberRequest{Action: transport.ActionPromote, NodeID: string(id)}, s)
	})
}

// DemoteVoter makes a voter a non-voter, if it was started as a read replica.
func (r guardedRaft) DemoteVoter(id raft.ServerID, _ uint64, _ time.Duration) raft.IndexFuture {
	return r.change(id, raft.Voter, func(ctx context.Context, s raft.Server, says transport.HelloResponse) (uint64, error) {
		if !says.ReadReplica {
			return 0, fmt.Errorf("%s stays a voter: it has just been promoted", identity.NameOf(id))
		}
		return r.members.demoteServer(ctx, MemberRequest{Action: transport.ActionDemote, NodeID: string(id)}, s)
	})
}

// autopilotChange changes the vote of a member, given what that member says now. It returns the log index.
type autopilotChange func(context.Context, raft.Server, transport.HelloResponse) (uint64, error)

// change rests after a refusal for the majority's sake, for as long as that took. The autopilot would try again
// at once, and so keep the members locked against operators and handovers.
func (r guardedRaft) change(id raft.ServerID, from raft.ServerSuffrage, do autopilotChange) raft.IndexFuture {
	began := time.Now()
	outcome := r.changeLocked(id, from, do)

	if errors.Is(outcome.Error(), cluster.ErrQuorumAtRisk) {
		_ = timing.Sleep(r.members.ctx, time.Since(began)) // the refusal is the outcome either way
	}
	return outcome
}

func (r guardedRaft) changeLocked(id raft.ServerID, from raft.ServerSuffrage, do autopilotChange) raft.IndexFuture {
	ctx, cancel := context.WithTimeout(r.members.ctx, r.members.cfg.WriteTimeout)
	defer cancel()
	unlock, err := r.members.changes.lockMembers(ctx)
	if err != nil {
		return completedFuture{err: err}
	}
	defer unlock()
	server, member := r.members.consensus.server(string(id))
	if !member || server.Suffrage != from {
		return completedFuture{err: fmt.Errorf("%s is no %v any more: the members have changed", identity.NameOf(id), from)}
	}
	says, err := r.members.askSuffrage(ctx, server)
	if err != nil {
		return completedFuture{err: err}
	}
	index, err := do(ctx, server, says)
	return completedFuture{index, err}
}

// completedFuture is a future whose result is known.
type completedFuture struct {
	index uint64
	err   error
}

func (f completedFuture) Error() error { return f.err }

func (f completedFuture) Index() uint64 { return f.index }
