package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/transport"
)

// MemberRequest, MemberResponse and Autopilot travel between the nodes as they
// are.
type (
	MemberRequest  = transport.MemberRequest
	MemberResponse = transport.MemberResponse
	Autopilot      = transport.Autopilot
)

// actionRouter takes an operator's action on the cluster to the node that must do it, and there to the part
// that does.
type actionRouter struct {
	*nodeInfo
	disk        *disk.Watch
	floor       *floor.Gate
	acts        *acts.Recorder
	leaderWatch *broadcast

	consensus *consensusState
	peers     *peerDirectory
	life      interface{ isStopping() bool }
	removal   interface{ err() error }
	snapshots interface {
		snapshot(ctx context.Context) (MemberResponse, error)
	}
	format interface {
		raiseFormat(ctx context.Context, req MemberRequest) (MemberResponse, error)
		checkNoOlderMember() error
	}
	handover interface {
		transfer(ctx context.Context, req MemberRequest) (MemberResponse, error)
	}
	autopilot interface {
		autopilotReport() (MemberResponse, error)
	}
	purger interface {
		answerPurge(again bool) MemberResponse
	}
	identity interface {
		ClusterID() string
		recordDemotion(req MemberRequest) (MemberResponse, error)
	}
	membership interface {
		admit(ctx context.Context, req MemberRequest) (MemberResponse, error)
		demote(ctx context.Context, req MemberRequest) (MemberResponse, error)
		promote(ctx context.Context, req MemberRequest) (MemberResponse, error)
		remove(ctx context.Context, req MemberRequest) (MemberResponse, error)
	}
}

// ChangeMembers does an action of transport.Action… wherever it belongs: at the
// leader, or at the node that it is about. Repeating it changes nothing more.
//
// Errors: ErrNoMember, ErrQuorumAtRisk, ErrMembership (a guard refused it; most
// give way to Force), ErrNoLeader, ErrStopping, ErrRemoved, ErrDisk (nothing was
// changed);
// ErrOutcomeUnknown (it may have been).
func (r *actionRouter) ChangeMembers(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if req.By == (assertion.Actor{}) {
		req.By = assertion.Actor{Type: assertion.ActorNode, ID: r.id}
	}
	response, err := r.changeMembers(ctx, req)
	if err == nil && !response.Changed && req.Action == transport.ActionRaiseFormat {
		return response, r.format.checkNoOlderMember()
	}
	if err == nil && response.Changed && !response.Recorded {
		req.NodeID = cmp.Or(response.NodeID, req.NodeID)
		r.acts.Record(ctx, callerOf(req), memberAct(req))
	}
	return response, err
}

func (r *actionRouter) changeMembers(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if r.life.isStopping() {
		return MemberResponse{}, cluster.ErrStopping
	}
	if err := errors.Join(r.removal.err(), r.disk.Err()); err != nil {
		return MemberResponse{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, r.cfg.WriteTimeout)
	defer cancel()
	req.ClusterID = r.identity.ClusterID()
	if req.Action == transport.ActionSnapshot {
		return r.atMember(ctx, req)
	}
	for {
		changed := r.leaderWatch.changed()
		response, err := r.atLeader(ctx, req)
		if !errors.Is(err, cluster.ErrNoLeader) {
			return response, err
		}
		if !awaitLeaderChange(ctx, changed) {
			return MemberResponse{}, err
		}
	}
}

// atLeader does an action once. ErrNoLeader means that it was certainly not
// begun.
func (r *actionRouter) atLeader(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if r.consensus.leads() {
		return r.performAction(ctx, req)
	}
	address, _, found := r.consensus.leadsAt()
	if !found {
		return MemberResponse{}, cluster.ErrNoLeader
	}
	return r.peers.requestAction(ctx, address, req)
}

// atMember does an action of one node at that node, this one if none is named.
func (r *actionRouter) atMember(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if req.NodeID == "" || req.NodeID == r.id {
		return r.performAction(ctx, req)
	}
	server, err := r.consensus.memberNamed(req.NodeID)
	if err != nil {
		return MemberResponse{}, err
	}
	return r.peers.requestAction(ctx, r.peers.addressOf(server), req)
}

// performAction does an action here.
func (r *actionRouter) performAction(ctx context.Context, req MemberRequest) (response MemberResponse, err error) {
	switch req.Action {
	case transport.ActionSnapshot:
		return r.snapshots.snapshot(ctx)
	case transport.ActionPurge:
		return r.purger.answerPurge(req.Force), nil
	case transport.ActionHold, transport.ActionRelease:
		return r.identity.recordDemotion(req)
	}
	if !r.consensus.leads() {
		return MemberResponse{}, fmt.Errorf("%w: %w", cluster.ErrNoLeader, r.consensus.notLeader())
	}
	switch req.Action {
	case transport.ActionAutopilot:
		return r.autopilot.autopilotReport()
	case transport.ActionJoin:
		response, err = r.membership.admit(ctx, req)
	case transport.ActionRemove:
		response, err = r.membership.remove(ctx, req)
	case transport.ActionPromote:
		response, err = r.membership.promote(ctx, req)
	case transport.ActionDemote:
		response, err = r.membership.demote(ctx, req)
	case transport.ActionTransfer:
		response, err = r.handover.transfer(ctx, req)
	case transport.ActionRaiseFormat:
		response, err = r.format.raiseFormat(ctx, req)
	default:
		return MemberResponse{}, fmt.Errorf("%w: this node does not know the action %q: upgrade it", cluster.ErrMembership, req.Action)
	}
	response.Recorded = req.Action != transport.ActionTransfer && r.floor.Reached()
	r.log.Info("membership", "action", req.Action, "node", response.NodeID, "changed", response.Changed, "force", req.Force, "index", response.Index, "request_id", req.RequestID, "error", err)
	return response, err
}
