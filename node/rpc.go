package node

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// rpcHandler answers the other nodes.
type rpcHandler struct{ n *Node }

var _ transport.Handler = rpcHandler{}

// Hello implements transport.Handler.
func (h rpcHandler) Hello(_ context.Context, req transport.HelloRequest) (transport.HelloResponse, error) {
	n := h.n
	leader, id := n.raft.LeaderWithID()
	config, member := n.committedConfig(req.Of())
	return transport.HelloResponse{
		NodeID: n.id, ClusterID: n.ClusterID(), ClusterAddr: n.address, GossipAddr: n.gossip.Addr(),
		HTTPAddr: n.cfg.HTTPAdvertise, HasState: n.hasState() || n.founding.Load(), LeaderAddr: string(leader), LeaderID: string(id),
		RaftState: n.raft.State().String(), CommandFormat: fsm.FormatVersion, Floor: floor.Format, Version: n.cfg.Version,
		NonVoter: n.nonVoter(), ReadReplica: n.cfg.NonVoter, ConfigIndex: config, Member: member,
		LastLog: n.raft.LastIndex(), LeaderSilence: uint32(min(n.leaderSilence().Milliseconds(), math.MaxUint32)),
		MemberID: n.memberID(), MemberIDs: n.hasMemberIDs(), Remembers: n.progress.of(req.Of()),
		Process: n.process, Uptime: uint64(time.Since(n.started).Milliseconds()), Twin: n.processes.note(req, time.Now()),
		Clock: n.cfg.Now().UnixMilli(), PurgeIndex: n.announcedErasure(), Room: n.snapshotRoom(), Syncs: n.syncs.report(),
	}, nil
}

// Forward implements transport.Handler: it writes claims that another node has
// verified, through this leader's own group commit.
func (h rpcHandler) Forward(ctx context.Context, req transport.ForwardRequest) (cluster.WriteResult, error) {
	n := h.n
	if err := n.sameCluster(req.ClusterID); err != nil {
		return cluster.WriteResult{}, err
	}
	if n.raft.State() != raft.Leader {
		return cluster.WriteResult{}, n.notLeader()
	}
	if err := n.catchUpWithFormat(ctx, 0); err != nil {
		return cluster.WriteResult{}, err
	}
	n.raftNet.Hurry()
	var caller cluster.Caller
	if len(req.Callers) > 0 {
		caller = req.Callers[0]
	}
	ctx, span := n.startRPCSpan(ctx, "serve forwarded write", caller.TraceParent)
	for _, c := range req.Callers {
		n.log.DebugContext(ctx, "forwarded write", "request_id", c.RequestID, "agent", c.AgentID, "remote", c.RemoteAddr)
	}
	// What is forwarded is one log entry, and the follower has sent the time that it allows for it.
	result, err := n.submit(ctx, caller, req.Records, max(timeLeft(ctx), n.cfg.WriteTimeout))
	endSpan(span, err)
	return result, err
}

// ReadIndex implements transport.Handler.
func (h rpcHandler) ReadIndex(ctx context.Context, req transport.ReadIndexRequest) (transport.ReadIndexResponse, error) {
	n := h.n
	if err := n.sameCluster(req.ClusterID); err != nil {
		return transport.ReadIndexResponse{}, err
	}
	if n.raft.State() != raft.Leader {
		return transport.ReadIndexResponse{}, n.notLeader()
	}
	if req.Renewal {
		n.roster.Reported(req.NodeID, req.Standing)
	} else {
		n.raftNet.Hurry()
	}
	ctx, span := n.startRPCSpan(ctx, "serve read index", req.TraceParent)
	at, witnessed := n.readIndexConfirmedBy(raft.ServerID(req.NodeID), req.Term)
	var err error
	if !witnessed {
		at, err = n.reads.wait(ctx)
	}
	endSpan(span, err)
	response := transport.ReadIndexResponse{Index: at}
	if at <= n.raft.CommitIndex() { // else it came from a successor
		response.CommitTerm = n.raft.CurrentTerm()
	}
	if req.Renewal && n.leads() {
		response.Members = n.leadersView()
	}
	return response, err
}

// Term implements transport.Handler.
func (h rpcHandler) Term(_ context.Context, req transport.TermRequest) (transport.TermResponse, error) {
	n := h.n
	if err := n.sameCluster(req.ClusterID); err != nil {
		return transport.TermResponse{}, err
	}
	if req.NodeID != n.member {
		return transport.TermResponse{}, fmt.Errorf("%w: this is node %s, not %s", transport.ErrRefused, n.member, req.NodeID)
	}
	if err := n.checkTermKnown(); err != nil {
		return transport.TermResponse{}, fmt.Errorf("%w: %w", transport.ErrRefused, err)
	}
	return transport.TermResponse{Term: n.raft.CurrentTerm()}, nil
}

// Join implements transport.Handler: a newcomer becomes a non-voter; a node at a
// new address is corrected. Repeating it changes nothing.
func (h rpcHandler) Join(ctx context.Context, req transport.JoinRequest) (transport.JoinResponse, error) {
	n := h.n
	if err := n.sameCluster(req.ClusterID); err != nil {
		return transport.JoinResponse{}, err
	}
	if n.raft.State() != raft.Leader {
		return transport.JoinResponse{}, n.notLeader()
	}
	unlock, err := n.lockMembers(ctx)
	if err != nil {
		return transport.JoinResponse{}, err
	}
	defer unlock()
	if format := n.requiredFormat(); req.CommandFormat < format {
		return transport.JoinResponse{}, fmt.Errorf("%w: node %s understands command format %d, this cluster writes %d: start it with a newer version", transport.ErrRefused, req.NodeID, req.CommandFormat, format)
	}
	known, member := n.server(req.Of())
	switch {
	case !member && req.ClusterID != "":
		return transport.JoinResponse{}, fmt.Errorf("%w: node %s has data of this cluster and is no member: it was removed; to add it anew: `stemectl cluster join %s --cluster-addr %s`", transport.ErrRefused, req.NodeID, req.NodeID, req.ClusterAddr)
	case member && req.Empty && known.Suffrage == raft.Voter && req.MemberID == "":
		return transport.JoinResponse{}, fmt.Errorf("%w: the member %s has promised what the node at %s does not have: it joins when that one is removed: `stemectl cluster remove %s`", transport.ErrRefused, req.NodeID, req.ClusterAddr, req.NodeID)
	}
	if err := n.removeFormerMember(ctx, req); err != nil {
		return transport.JoinResponse{}, err
	}
	index, _, err := n.addServer(ctx, MemberRequest{}, req.Of(), req.ClusterAddr)
	switch {
	case errors.Is(err, cluster.ErrNoLeader):
		return transport.JoinResponse{}, n.notLeader()
	case errors.Is(err, cluster.ErrOutcomeUnknown):
		return transport.JoinResponse{}, err
	case err != nil:
		return transport.JoinResponse{}, fmt.Errorf("%w: %w", transport.ErrRefused, err)
	}
	return transport.JoinResponse{ClusterID: n.ClusterID(), Index: index}, nil
}

// Member implements transport.Handler.
func (h rpcHandler) Member(ctx context.Context, req transport.MemberRequest) (transport.MemberResponse, error) {
	if err := h.n.sameCluster(req.ClusterID); err != nil {
		return transport.MemberResponse{}, err
	}
	return h.n.performAction(ctx, req)
}

// Grant implements transport.Handler: it promises this node to a proposer (see
// promise).
func (h rpcHandler) Grant(_ context.Context, req transport.GrantRequest) (transport.GrantResponse, error) {
	n := h.n
	switch {
	case req.Member != n.member:
		return transport.GrantResponse{}, fmt.Errorf("%w: this is node %s, not %s", transport.ErrRefused, n.member, req.Member)
	case n.hasState():
		return transport.GrantResponse{}, fmt.Errorf("%w: node %s belongs to a cluster already", transport.ErrRefused, n.id)
	}
	if err := n.leftToRestore(); err != nil {
		return transport.GrantResponse{}, fmt.Errorf("%w: node %s: %w", transport.ErrRefused, n.id, err)
	}
	holder, ok, err := n.promised.give(req.Of(), n.cfg.Now(), req.Others...)
	if err != nil || !ok {
		return transport.GrantResponse{}, fmt.Errorf("%w: node %s is promised to %s (%w)", transport.ErrRefused, n.id, identity.NameOf(holder), err)
	}
	n.gate.admit()
	return transport.GrantResponse{}, nil
}

// sameCluster refuses a node of another cluster. One of the two may not have
// a cluster yet.
func (n *Node) sameCluster(id string) error {
	if own := n.ClusterID(); own != "" && id != "" && id != own {
		return fmt.Errorf("%w: this node belongs to cluster %s, the request to %s", transport.ErrWrongCluster, own, id)
	}
	return nil
}

func (n *Node) notLeader() error {
	_, id := n.raft.LeaderWithID()
	return fmt.Errorf("%w: node %s does not lead (it follows %q)", transport.ErrNotLeader, n.id, identity.NameOf(id))
}
