package node

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
)

// remove takes a node out of the cluster for good.
func (n *Node) remove(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	server, err := n.memberNamed(req.NodeID)
	if err != nil {
		return MemberResponse{}, err
	}
	return n.removeMember(ctx, server.ID, req)
}

// removeMember removes a member, and not another one that has its name by now.
func (n *Node) removeMember(ctx context.Context, id raft.ServerID, req MemberRequest) (MemberResponse, error) {
	unlock, err := n.lockMembers(ctx)
	if err != nil {
		return MemberResponse{}, err
	}
	defer unlock()
	if err := quorumGuard(without(n.memberStates(), string(id)), "removing "+req.NodeID, req.Force); err != nil {
		return MemberResponse{}, err
	}
	if err := n.refuseSelfRemoval(req); err != nil {
		return MemberResponse{}, err
	}
	index, err := n.reconfigure(ctx, req, func() raft.IndexFuture { return n.raft.RemoveServer(id, 0, timeLeft(ctx)) })
	if err == nil {
		delete(n.changes.unnotified, id)
	}
	return MemberResponse{NodeID: req.NodeID, Index: index, Changed: err == nil, Detail: "it serves nothing any more until `stemectl cluster join` adds it again"}, err
}

// refuseSelfRemoval refuses that the leader takes its own vote away.
func (n *Node) refuseSelfRemoval(req MemberRequest) error {
	if req.NodeID == n.id && !req.Force {
		return fmt.Errorf("%w: %s leads: transfer the leadership first", cluster.ErrMembership, n.id)
	}
	return nil
}
