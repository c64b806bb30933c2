package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// transfer hands the leadership to a voter, to the one that is furthest along if
// none is named. Writes wait meanwhile.
func (n *Node) transfer(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if req.NodeID == n.id {
		return MemberResponse{NodeID: n.id, Index: n.raft.CommitIndex()}, nil
	}
	unlock, err := n.changes.acquire(ctx) // the target must not be demoted or removed meanwhile
	if err != nil {
		return MemberResponse{}, err
	}
	defer unlock()
	if n.raft.State() != raft.Leader {
		return MemberResponse{}, fmt.Errorf("%w: %w", cluster.ErrNoLeader, n.notLeader())
	}
	n.awaitReport(ctx, req)
	target, err := n.transferTarget(req)
	if err != nil {
		return MemberResponse{}, err
	}
	leads := func() bool { return n.raft.State() == raft.Leader }
	term := n.raft.CurrentTerm()
	err = n.passLeadership(ctx, target)
	if errors.Is(err, raft.ErrNotLeader) { // it has not begun
		return MemberResponse{}, fmt.Errorf("%w: %w", cluster.ErrNoLeader, err)
	}
	if err != nil && leads() {
		// Raft refuses proposals for a moment longer. This waits until it takes one, or steps down.
		n.beginTerm(ctx)
		if leads() { // raft gives up after an election timeout: the target may have won since
			return MemberResponse{}, fmt.Errorf("%w: the leadership was not handed to %s: %w", cluster.ErrMembership, identity.NameOf(target.ID), err)
		}
	}
	for {
		changed := n.leaderWatch.changed()
		_, now := n.raft.LeaderWithID()
		switch {
		case leads() && n.raft.CurrentTerm() > term:
			return MemberResponse{}, fmt.Errorf("%w: the leadership was not handed to %s: node %s leads again", cluster.ErrMembership, identity.NameOf(target.ID), n.id)
		case now == "" || string(now) == n.member: // not known yet
		case req.NodeID != "" && now != target.ID:
			return MemberResponse{}, fmt.Errorf("%w: node %s leads now, not %s", cluster.ErrMembership, identity.NameOf(now), identity.NameOf(target.ID))
		default:
			return MemberResponse{NodeID: identity.NameOf(now), Index: n.raft.CommitIndex(), Changed: true}, nil
		}
		if !awaitLeaderChange(ctx, changed) {
			return MemberResponse{}, fmt.Errorf("%w: no new leader is known yet: %w", cluster.ErrOutcomeUnknown, context.Cause(ctx))
		}
	}
}

// passLeadership asks raft for a transfer, and waits for its answer.
func (n *Node) passLeadership(ctx context.Context, target raft.Server) error {
	if err := n.followers.MayHandOver(target.ID); err != nil {
		return err
	}
	restore := n.timeouts.allowForTransfer(n.transferLimit(target))
	defer restore()
	err := await(ctx, n.raft.LeadershipTransferToServer(target.ID, target.Address))
	if err != nil {
		n.followers.HandOverFailed(target.ID)
	}
	return err
}

// transferLimit is how long raft may take to bring a voter up to date and tell it to stand for
// election. Writes wait meanwhile, so it is only as long as that voter's link and disk require.
func (n *Node) transferLimit(target raft.Server) time.Duration {
	sync, roundTrip := n.syncs.voters.Last(string(target.ID))
	return n.cfg.ElectionTimeout + tripsPerTransfer*roundTrip + 2*sync
}

// transferTarget is the voter that a transfer leads to.
func (n *Node) transferTarget(req MemberRequest) (raft.Server, error) {
	if req.NodeID == "" {
		target, found := n.bestSuccessor()
		if !found {
			return raft.Server{}, fmt.Errorf("%w: no other voter answers", cluster.ErrMembership)
		}
		return target, nil
	}
	target, err := n.memberNamed(req.NodeID)
	if err != nil {
		return raft.Server{}, err
	}
	if target.Suffrage != raft.Voter {
		return raft.Server{}, fmt.Errorf("%w: %s is a non-voter: promote it first", cluster.ErrMembership, req.NodeID)
	}
	if err := n.caughtUp(string(target.ID)); err != nil && !req.Force {
		return raft.Server{}, err
	}
	if err := errors.Join(n.checkMemberDisk(string(target.ID)), n.checkMemberClock(string(target.ID))); err != nil && !req.Force {
		return raft.Server{}, err
	}
	return target, nil
}

// bestSuccessor is the voter that should lead after this node: alive, its disk not in
// trouble, if possible with space on it, then with a clock that is right, then with a
// disk that is not slow, and further along than the others of that kind.
func (n *Node) bestSuccessor() (successor raft.Server, found bool) {
	seen, least, best := n.gossipByID(), 0, uint64(0)
	for id, peer := range n.reports() { // of the live ones
		server, member := n.server(id)
		disk := seen[id].Disk
		if !member || server.Suffrage != raft.Voter || disk >= gossip.DiskUnavailable {
			continue
		}
		faults := 4 * int(disk)
		if n.checkMemberClock(id) != nil {
			faults += 2
		}
		if n.syncs.voters.Slow(time.Now(), id, otherVoters(n.servers(), n.member)) {
			faults++
		}
		if !found || faults < least || faults == least && peer.index > best {
			successor, least, best, found = server, faults, peer.index, true
		}
	}
	return successor, found
}

// handOver hands the leadership over, for the reason given, and tells whether the successor
// leads now.
func (n *Node) handOver(successor raft.Server, why string) bool {
	// This node stores its vote before it hears who has won.
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.WriteTimeout+syncsPerVote*n.syncs.own.Typical(time.Now()))
	defer cancel()
	req := MemberRequest{Action: transport.ActionTransfer, NodeID: identity.NameOf(successor.ID)}
	if _, err := n.transfer(ctx, req); err != nil {
		n.log.Warn(why+", and the leadership was not handed over", "heir", identity.NameOf(successor.ID), "error", err)
		return false
	}
	n.log.Warn(why+": the leadership was handed over", "heir", identity.NameOf(successor.ID))
	act := memberAct(req)
	act.Detail = why
	n.acts.Record(ctx, cluster.Caller{}, act)
	return true
}
