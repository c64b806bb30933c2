package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/syncspeed"
	"github.com/stemedb/stemedb/transport"
)

// handover chooses a successor and passes the leadership to it. A voter that is named, by an operator or
// by handoverWatch, is checked by transferTarget, and otherwise chooseSuccessor picks one. A new reason why a node
// should not lead belongs in both.
type handover struct {
	*nodeInfo
	disk        *disk.Watch
	raft        *raft.Raft
	followers   *catchup.Followers
	ownSyncs    *syncspeed.Meter
	voterSyncs  *syncspeed.Judge
	acts        *acts.Recorder
	leaderWatch *broadcast

	consensus *consensusState
	peers     *peerDirectory
	links     interface{ reach() health.Reach }
	timeouts  interface {
		allowForTransfer(limit time.Duration) (restore func())
	}
	clock   interface{ checkMemberClock(id string) error }
	changes interface {
		lockUnchecked(ctx context.Context) (unlock func(), err error)
	}
	termStart interface{ beginTerm(ctx context.Context) }
	health    interface {
		awaitReport(ctx context.Context, req MemberRequest)
		caughtUp(id string) error
	}
}

// transfer hands the leadership to a voter, to the one that is furthest along if
// none is named. Writes wait meanwhile.
func (h *handover) transfer(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if req.NodeID == h.id {
		return MemberResponse{NodeID: h.id, Index: h.consensus.CommitIndex()}, nil
	}
	unlock, err := h.changes.lockUnchecked(ctx) // the target must not be demoted or removed meanwhile
	if err != nil {
		return MemberResponse{}, err
	}
	defer unlock()
	if h.consensus.State() != raft.Leader {
		return MemberResponse{}, fmt.Errorf("%w: %w", cluster.ErrNoLeader, h.consensus.notLeader())
	}
	h.health.awaitReport(ctx, req)
	target, err := h.transferTarget(req)
	if err != nil {
		return MemberResponse{}, err
	}
	leads := func() bool { return h.consensus.State() == raft.Leader }
	term := h.consensus.CurrentTerm()
	err = h.passLeadership(ctx, target)
	if errors.Is(err, raft.ErrNotLeader) { // it has not begun
		return MemberResponse{}, fmt.Errorf("%w: %w", cluster.ErrNoLeader, err)
	}
	if err != nil && leads() {
		// Raft refuses proposals for a moment longer. This waits until it takes one, or steps down.
		h.termStart.beginTerm(ctx)
		if leads() { // raft gives up after an election timeout: the target may have won since
			return MemberResponse{}, fmt.Errorf("%w: the leadership was not handed to %s: %w", cluster.ErrMembership, identity.NameOf(target.ID), err)
		}
	}
	for {
		changed := h.leaderWatch.changed()
		_, now := h.consensus.LeaderWithID()
		switch {
		case leads() && h.consensus.CurrentTerm() > term:
			return MemberResponse{}, fmt.Errorf("%w: the leadership was not handed to %s: node %s leads again", cluster.ErrMembership, identity.NameOf(target.ID), h.id)
		case now == "" || string(now) == h.member: // not known yet
		case req.NodeID != "" && now != target.ID:
			return MemberResponse{}, fmt.Errorf("%w: node %s leads now, not %s", cluster.ErrMembership, identity.NameOf(now), identity.NameOf(target.ID))
		default:
			return MemberResponse{NodeID: identity.NameOf(now), Index: h.consensus.CommitIndex(), Changed: true}, nil
		}
		if !awaitLeaderChange(ctx, changed) {
			return MemberResponse{}, fmt.Errorf("%w: no new leader is known yet: %w", cluster.ErrOutcomeUnknown, context.Cause(ctx))
		}
	}
}

// passLeadership asks raft for a transfer, and waits for its answer.
func (h *handover) passLeadership(ctx context.Context, target raft.Server) error {
	if err := h.followers.MayHandOver(target.ID); err != nil {
		return err
	}
	restore := h.timeouts.allowForTransfer(h.transferLimit(target))
	defer restore()
	err := await(ctx, h.raft.LeadershipTransferToServer(target.ID, target.Address))
	if err != nil {
		h.followers.HandOverFailed(target.ID)
	}
	return err
}

// transferLimit is how long raft may take to bring a voter up to date and tell it to stand for
// election. Writes wait meanwhile, so it is only as long as that voter's link and disk require.
func (h *handover) transferLimit(target raft.Server) time.Duration {
	sync, roundTrip := h.voterSyncs.Last(string(target.ID))
	return h.cfg.ElectionTimeout + tripsPerTransfer*roundTrip + 2*sync
}

// transferTarget is the voter that a transfer leads to.
func (h *handover) transferTarget(req MemberRequest) (raft.Server, error) {
	if req.NodeID == "" {
		target, found := h.bestSuccessor()
		if !found {
			return raft.Server{}, fmt.Errorf("%w: no other voter answers", cluster.ErrMembership)
		}
		return target, nil
	}
	target, err := h.consensus.memberNamed(req.NodeID)
	if err != nil {
		return raft.Server{}, err
	}
	if target.Suffrage != raft.Voter {
		return raft.Server{}, fmt.Errorf("%w: %s is a non-voter: promote it first", cluster.ErrMembership, req.NodeID)
	}

	id := string(target.ID)
	unfit := cmp.Or(h.health.caughtUp(id), errors.Join(h.peers.checkMemberDisk(id), h.clock.checkMemberClock(id)))
	if err := unlessForced(req, unfit, h.peers.answersHeartbeats(id)); err != nil {
		return raft.Server{}, err
	}
	return target, nil
}

// bestSuccessor is the live voter that should lead after this node.
func (h *handover) bestSuccessor() (successor raft.Server, found bool) {
	seen := h.peers.gossipByID()
	others := otherVoters(h.consensus.servers(), h.member)
	linked := h.links.reach().Report().Linked
	var live []possibleSuccessor
	for id, report := range h.peers.reports() {
		if server, member := h.consensus.server(id); member {
			live = append(live, possibleSuccessor{
				server: server, applied: report.index, disk: seen[id].Disk, unlinked: !slices.Contains(linked, id),
				wrongClock: h.clock.checkMemberClock(id) != nil, slowSyncs: h.voterSyncs.Slow(time.Now(), id, others),
			})
		}
	}
	return chooseSuccessor(live)
}

// transferBecause hands the leadership over, for the reason given, and tells whether the successor
// leads now.
func (h *handover) transferBecause(successor raft.Server, why string) bool {
	// This node stores its vote before it hears who has won.
	ctx, cancel := context.WithTimeout(h.ctx, h.cfg.WriteTimeout+syncsPerVote*h.ownSyncs.Typical(time.Now()))
	defer cancel()
	req := MemberRequest{Action: transport.ActionTransfer, NodeID: identity.NameOf(successor.ID)}
	if _, err := h.transfer(ctx, req); err != nil {
		h.log.Warn(why+", and the leadership was not handed over", "heir", identity.NameOf(successor.ID), "error", err)
		return false
	}
	h.log.Warn(why+": the leadership was handed over", "heir", identity.NameOf(successor.ID))
	act := memberAct(req)
	act.Detail = why
	h.acts.Record(ctx, cluster.Caller{}, act)
	return true
}

// handOverBeforeStop passes the leadership on if this node has it, and waits only as long as that should take.
func (h *handover) handOverBeforeStop(ctx context.Context) {
	if !h.consensus.leads() {
		return
	}
	successor, found := h.bestSuccessor()
	if !found {
		return
	}
	// Raft keeps to its own limit unless its main loop hangs with the disk. It begins after the
	// append that is under way.
	ctx, cancel := context.WithTimeout(ctx, h.transferLimit(successor)+2*h.ownSyncs.Typical(time.Now()))
	defer cancel()
	ctx, unguard := h.disk.Guard(ctx)
	defer unguard()
	began := time.Now()
	err := h.passLeadership(ctx, successor)
	if err != nil {
		h.log.Warn("leadership was not handed over; the others elect a leader when this node is gone", "error", err)
		return
	}
	for changed := h.leaderWatch.changed(); h.consensus.leads() && awaitLeaderChange(ctx, changed); {
		changed = h.leaderWatch.changed()
	}
	h.log.Info("leadership handed over", "took", time.Since(began).Round(time.Millisecond).String())
}
