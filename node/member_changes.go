package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/quorum"
	"github.com/stemedb/stemedb/transport"
)

// membership makes the leader's changes to raft's configuration: it adds, promotes, demotes and removes
// members.
//
// Newcomers join as non-voters. A change that would lose the quorum is refused. A newcomer replaces the former
// member of its name if that does not answer and the others form a quorum.
type membership struct {
	*nodeInfo
	raft *raft.Raft

	consensus *consensusState
	peers     *peerDirectory
	proposer  interface {
		commitEmpty(ctx context.Context) (index uint64, err error)
	}
	format   interface{ requiredFormat() uint16 }
	identity interface {
		ClusterID() string
		nonVoter() bool
		recordDemotion(req MemberRequest) (MemberResponse, error)
		sameCluster(id string) error
	}
	health interface {
		awaitReport(ctx context.Context, req MemberRequest)
		caughtUp(id string) error
	}
	guard interface {
		check(ctx context.Context, change quorum.Change) error
	}
	changes interface {
		forgetDemotion(id raft.ServerID)
		lockMember(ctx context.Context, name string) (server raft.Server, unlock func(), err error)
		lockMembers(ctx context.Context) (unlock func(), err error)
		reconfigure(ctx context.Context, req MemberRequest, begin func() raft.IndexFuture) (index uint64, err error)
		rememberDemotion(id raft.ServerID, index uint64)
		unnotifiedDemotion(id raft.ServerID) (index uint64, found bool)
	}
}

// changeVoters begins a change that may give or take a vote, unless it would cost the majority. Every such change
// goes through here, whether an operator, a newcomer or the autopilot asks for it. The members are locked.
func (m *membership) changeVoters(ctx context.Context, req MemberRequest, change quorum.Change, begin func() raft.IndexFuture) (index uint64, err error) {
	if err := m.guard.check(ctx, change); err != nil {
		return 0, err
	}

	return m.changes.reconfigure(ctx, req, begin)
}

// unlessForced is for the refusal of a precaution about a member, and drops it if the request has force. The
// refusal offers force only if the member answers, since one that does not can neither vote nor lead.
func unlessForced(req MemberRequest, refusal error, answers bool) error {
	switch {
	case refusal == nil || req.Force:
		return nil
	case answers:
		return fmt.Errorf("%w; force skips this precaution", refusal)
	default:
		return refusal
	}
}

// addServer makes a node a member at an address, a newcomer as a non-voter;
// changed is false if it is one there already. raft takes no configuration in which
// two members have one address, and its error does not say whose that is.
func (m *membership) addServer(ctx context.Context, req MemberRequest, id, address string) (index uint64, changed bool, err error) {
	for _, s := range m.consensus.servers() {
		if string(s.ID) != id && string(s.Address) == address {
			return 0, false, fmt.Errorf("%w: the address %s is that of the member %s: remove it first (`stemectl cluster remove %s`), or give %s another address", cluster.ErrMembership, address, identity.NameOf(s.ID), identity.NameOf(s.ID), identity.NameOf(id))
		}
	}
	known, member := m.consensus.server(id)
	if member && string(known.Address) == address {
		return m.consensus.CommitIndex(), false, nil
	}
	add := m.raft.AddNonvoter
	if member && known.Suffrage == raft.Voter {
		add = m.raft.AddVoter
	}
	req.Action = transport.ActionJoin
	req.NodeID = id
	req.ClusterAddr = address
	index, err = m.changes.reconfigure(ctx, req, func() raft.IndexFuture { return add(raft.ServerID(id), raft.ServerAddress(address), 0, timeLeft(ctx)) })
	if err == nil {
		m.log.Info("node joined", "node", identity.NameOf(id), "address", address, "voter", member && known.Suffrage == raft.Voter)
	}
	return index, err == nil, err
}

// admit adds a node that an operator names, after a look at who is there.
func (m *membership) admit(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	var understands uint16
	hello, err := m.peers.hello(ctx, req.ClusterAddr)
	if err == nil && hello.ClusterID != "" && hello.ClusterID != m.identity.ClusterID() {
		// Such a node would never follow this cluster, so even force may not make it a member.
		return MemberResponse{}, fmt.Errorf("%w: the node at %s belongs to cluster %s (a node that first starts without --join makes a cluster of its own): "+
			"start it with --join on an empty data directory; if you need its data, keep that, and see docs/runbooks/quorum-lost.md for how to make one cluster of two",
			cluster.ErrMembership, req.ClusterAddr, hello.ClusterID)
	}

	if !req.Force {
		switch {
		case err != nil:
			return MemberResponse{}, fmt.Errorf("%w: no node answers at %s: start it first: %w", cluster.ErrMembership, req.ClusterAddr, err)
		case hello.NodeID != req.NodeID:
			return MemberResponse{}, fmt.Errorf("%w: the node at %s is called %s, not %s", cluster.ErrMembership, req.ClusterAddr, hello.NodeID, req.NodeID)
		}
		understands = hello.CommandFormat
	}
	id := req.NodeID // of a node that does not answer this is a guess
	if err == nil && hello.NodeID == req.NodeID {
		id = hello.Of()
	}
	unlock, err := m.changes.lockMembers(ctx)
	if err != nil {
		return MemberResponse{}, err
	}
	defer unlock()
	if format := m.format.requiredFormat(); !req.Force && understands < format {
		return MemberResponse{}, fmt.Errorf("%w: the node at %s understands command format %d, this cluster writes %d: start it with a newer version", cluster.ErrMembership, req.ClusterAddr, understands, format)
	}
	index, changed, err := m.addServer(ctx, req, id, req.ClusterAddr)
	return MemberResponse{NodeID: req.NodeID, Index: index, Changed: changed, Detail: "the leader makes it a voter when it has been healthy for a while, unless it is a read replica"}, err
}

// removeFormerMember removes the members that have the same name as a newcomer. A node that has lost its disk
// returns under a new member id, and its former one will never answer again. The removal is refused while the
// former member answers, or if the others would have no quorum.
func (m *membership) removeFormerMember(ctx context.Context, newcomer transport.JoinRequest) error {
	for _, s := range m.consensus.servers() {
		if identity.NameOf(s.ID) != newcomer.NodeID || string(s.ID) == newcomer.Of() {
			continue
		}
		if at := m.peers.addressOf(s); m.peers.memberAnswers(ctx, s, at) {
			return fmt.Errorf("%w: the node %s answers at %s: give the one at %s a name of its own", transport.ErrRefused, newcomer.NodeID, at, newcomer.ClusterAddr)
		}

		removal := MemberRequest{Action: transport.ActionRemove, NodeID: newcomer.NodeID}

		index, err := m.removeServer(ctx, removal, s.ID, "replacing "+newcomer.NodeID+", whose data is gone,")
		if errors.Is(err, cluster.ErrQuorumAtRisk) || errors.Is(err, cluster.ErrMembership) {
			return fmt.Errorf("%w: %w", transport.ErrRefused, err)
		}
		if err != nil {
			return err
		}
		m.log.Warn("a node came back without its data: the member that it was is removed, and it joins anew", "node", newcomer.NodeID, "index", index)
	}
	return nil
}

// correctOwnAddress puts the leader's present address into the configuration, which it cannot ask
// another node to do.
func (m *membership) correctOwnAddress() error {
	ctx, cancel := context.WithTimeout(m.ctx, m.cfg.WriteTimeout)
	defer cancel()
	unlock, err := m.changes.lockMembers(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	_, _, err = m.addServer(ctx, MemberRequest{}, m.member, m.address)
	return err
}

// join answers a node that asks to join. A newcomer becomes a non-voter; a node at a
// new address is corrected. Repeating it changes nothing.
func (m *membership) join(ctx context.Context, req transport.JoinRequest) (transport.JoinResponse, error) {
	if err := m.identity.sameCluster(req.ClusterID); err != nil {
		return transport.JoinResponse{}, err
	}
	if m.consensus.State() != raft.Leader {
		return transport.JoinResponse{}, m.consensus.notLeader()
	}
	unlock, err := m.changes.lockMembers(ctx)
	if err != nil {
		return transport.JoinResponse{}, err
	}
	defer unlock()
	if format := m.format.requiredFormat(); req.CommandFormat < format {
		return transport.JoinResponse{}, fmt.Errorf("%w: node %s understands command format %d, this cluster writes %d: start it with a newer version", transport.ErrRefused, req.NodeID, req.CommandFormat, format)
	}
	known, member := m.consensus.server(req.Of())
	switch {
	case !member && req.ClusterID != "":
		return transport.JoinResponse{}, fmt.Errorf("%w: node %s has data of this cluster and is no member: it was removed; to add it anew: `stemectl cluster join %s --cluster-addr %s`", transport.ErrRefused, req.NodeID, req.NodeID, req.ClusterAddr)
	case member && req.Empty && known.Suffrage == raft.Voter && req.MemberID == "":
		return transport.JoinResponse{}, fmt.Errorf("%w: the member %s has promised what the node at %s does not have: it joins when that one is removed: `stemectl cluster remove %s`", transport.ErrRefused, req.NodeID, req.ClusterAddr, req.NodeID)
	}
	if err := m.removeFormerMember(ctx, req); err != nil {
		return transport.JoinResponse{}, err
	}
	index, _, err := m.addServer(ctx, MemberRequest{}, req.Of(), req.ClusterAddr)
	switch {
	case errors.Is(err, cluster.ErrNoLeader):
		return transport.JoinResponse{}, m.consensus.notLeader()
	case errors.Is(err, cluster.ErrOutcomeUnknown):
		return transport.JoinResponse{}, err
	case err != nil:
		return transport.JoinResponse{}, fmt.Errorf("%w: %w", transport.ErrRefused, err)
	}
	return transport.JoinResponse{ClusterID: m.identity.ClusterID(), Index: index}, nil
}
