package node

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
)

// remove takes a node out of the cluster for good.
func (m *membership) remove(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	server, err := m.consensus.memberNamed(req.NodeID)
	if err != nil {
		return MemberResponse{}, err
	}
	return m.removeMember(ctx, server.ID, req)
}

// removeMember removes a member, and not another one that has its name by now.
func (m *membership) removeMember(ctx context.Context, id raft.ServerID, req MemberRequest) (MemberResponse, error) {
	unlock, err := m.changes.lockMembers(ctx)
	if err != nil {
		return MemberResponse{}, err
	}
	defer unlock()
	if err := quorumGuard(without(m.peers.memberStates(), string(id)), "removing "+req.NodeID, req.Force); err != nil {
		return MemberResponse{}, err
	}
	if err := m.refuseSelfRemoval(req); err != nil {
		return MemberResponse{}, err
	}
	index, err := m.changes.reconfigure(ctx, req, func() raft.IndexFuture { return m.raft.RemoveServer(id, 0, timeLeft(ctx)) })
	if err == nil {
		m.changes.forgetDemotion(id)
	}
	return MemberResponse{NodeID: req.NodeID, Index: index, Changed: err == nil, Detail: "it serves nothing any more until `stemectl cluster join` adds it again"}, err
}

// refuseSelfRemoval refuses that the leader takes its own vote away.
func (m *membership) refuseSelfRemoval(req MemberRequest) error {
	if req.NodeID == m.id && !req.Force {
		return fmt.Errorf("%w: %s leads: transfer the leadership first", cluster.ErrMembership, m.id)
	}
	return nil
}
