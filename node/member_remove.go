package node

import (
	"context"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/quorum"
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

	index, err := m.removeServer(ctx, req, id, "removing "+req.NodeID)
	if err != nil {
		return MemberResponse{}, err
	}

	return MemberResponse{NodeID: req.NodeID, Index: index, Changed: true, Detail: "it serves nothing any more until `stemectl cluster join` adds it again"}, nil
}

// removeServer takes a member out of raft's configuration. what names that in a refusal. The members are locked.
func (m *membership) removeServer(ctx context.Context, req MemberRequest, id raft.ServerID, what string) (index uint64, err error) {
	change := quorum.Change{ID: string(id), Force: req.Force, What: what}

	index, err = m.changeVoters(ctx, req, change, func() raft.IndexFuture { return m.raft.RemoveServer(id, 0, timeLeft(ctx)) })
	if err == nil {
		m.changes.forgetDemotion(id)
	}

	return index, err
}
