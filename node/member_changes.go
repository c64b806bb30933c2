package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// MemberRequest, MemberResponse and Autopilot travel between the nodes as they
// are.
type (
	MemberRequest  = transport.MemberRequest
	MemberResponse = transport.MemberResponse
	Autopilot      = transport.Autopilot
)

// ChangeMembers does an action of transport.Action… wherever it belongs: at the
// leader, or at the node that it is about. Repeating it changes nothing more.
//
// Errors: ErrNoMember, ErrQuorumAtRisk, ErrMembership (a guard refused it; most
// give way to Force), ErrNoLeader, ErrStopping, ErrRemoved, ErrDisk (nothing was
// changed);
// ErrOutcomeUnknown (it may have been).
func (n *Node) ChangeMembers(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if req.By == (assertion.Actor{}) {
		req.By = assertion.Actor{Type: assertion.ActorNode, ID: n.id}
	}
	response, err := n.changeMembers(ctx, req)
	if err == nil && response.Changed && !response.Recorded {
		req.NodeID = cmp.Or(response.NodeID, req.NodeID)
		n.acts.Record(ctx, callerOf(req), memberAct(req))
	}
	return response, err
}

func (n *Node) changeMembers(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if n.stopping.Load() {
		return MemberResponse{}, cluster.ErrStopping
	}
	if err := errors.Join(n.removal.err(), n.disk.Err()); err != nil {
		return MemberResponse{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, n.cfg.WriteTimeout)
	defer cancel()
	req.ClusterID = n.ClusterID()
	if req.Action == transport.ActionSnapshot {
		return n.atMember(ctx, req)
	}
	for {
		changed := n.leaderWatch.changed()
		response, err := n.atLeader(ctx, req)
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
func (n *Node) atLeader(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if n.leads() {
		return n.performAction(ctx, req)
	}
	address, _, found := n.leadsAt()
	if !found {
		return MemberResponse{}, cluster.ErrNoLeader
	}
	return n.requestAction(ctx, address, req)
}

// atMember does an action of one node at that node, this one if none is named.
func (n *Node) atMember(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	if req.NodeID == "" || req.NodeID == n.id {
		return n.performAction(ctx, req)
	}
	server, err := n.memberNamed(req.NodeID)
	if err != nil {
		return MemberResponse{}, err
	}
	return n.requestAction(ctx, n.addressOf(server), req)
}

// requestAction lets another node act.
func (n *Node) requestAction(ctx context.Context, address string, req MemberRequest) (MemberResponse, error) {
	response, err := n.client.Member(ctx, address, req)
	switch {
	case err == nil, errors.Is(err, cluster.ErrNoMember), errors.Is(err, cluster.ErrQuorumAtRisk), errors.Is(err, cluster.ErrMembership):
		return response, err
	case errors.Is(err, transport.ErrNotLeader), errors.Is(err, transport.ErrUnreachable):
		return MemberResponse{}, fmt.Errorf("%w: ask %s: %w", cluster.ErrNoLeader, address, err)
	case errors.Is(err, transport.ErrWrongCluster), errors.Is(err, transport.ErrRefused):
		return MemberResponse{}, fmt.Errorf("%w: ask %s: %w", cluster.ErrMembership, address, err)
	default:
		return MemberResponse{}, fmt.Errorf("%w: ask %s: %w", cluster.ErrOutcomeUnknown, address, err)
	}
}

// performAction does an action here.
func (n *Node) performAction(ctx context.Context, req MemberRequest) (response MemberResponse, err error) {
	switch req.Action {
	case transport.ActionSnapshot:
		return n.snapshot(ctx)
	case transport.ActionPurge:
		return n.answerPurge(req.Force), nil
	case transport.ActionHold, transport.ActionRelease:
		return n.recordHold(req)
	}
	if !n.leads() {
		return MemberResponse{}, fmt.Errorf("%w: %w", cluster.ErrNoLeader, n.notLeader())
	}
	switch req.Action {
	case transport.ActionAutopilot:
		return n.autopilotReport()
	case transport.ActionJoin:
		response, err = n.admit(ctx, req)
	case transport.ActionRemove:
		response, err = n.remove(ctx, req)
	case transport.ActionPromote:
		response, err = n.promote(ctx, req)
	case transport.ActionDemote:
		response, err = n.demote(ctx, req)
	case transport.ActionTransfer:
		response, err = n.transfer(ctx, req)
	case transport.ActionRaiseFormat:
		response, err = n.raiseFormat(ctx, req)
	default:
		return MemberResponse{}, fmt.Errorf("%w: this node does not know the action %q: upgrade it", cluster.ErrMembership, req.Action)
	}
	response.Recorded = req.Action != transport.ActionTransfer && n.floor.Reached()
	n.log.Info("membership", "action", req.Action, "node", response.NodeID, "changed", response.Changed, "force", req.Force, "index", response.Index, "request_id", req.RequestID, "error", err)
	return response, err
}

// memberNamed is the member of a node's name.
func (n *Node) memberNamed(name string) (raft.Server, error) {
	for _, s := range n.servers() {
		if identity.NameOf(s.ID) == name {
			return s, nil
		}
	}
	return raft.Server{}, fmt.Errorf("%w: %q; the members are %v", cluster.ErrNoMember, name, n.names())
}

func (n *Node) names() (names []string) {
	for _, s := range n.servers() {
		names = append(names, identity.NameOf(s.ID))
	}
	return names
}

// memberChanges lets a leader make one change at a time to the members, the leadership or the
// command format, so that what a change was checked against still holds when it is made. Raft
// has a parameter for that, but it needs the configuration's index, which GetConfiguration
// always reports as 0.
type memberChanges struct {
	lock chan struct{}
	// term is the one in which the lock was last taken for a change.
	term uint64
	// unnotified are the members that were demoted in that term and have not heard of it, with the
	// log index of the demotion.
	unnotified map[raft.ServerID]uint64
	// pending says that a change of that term may still be under way: its caller has stopped waiting.
	pending bool
}

func (c *memberChanges) acquire(ctx context.Context) (unlock func(), err error) {
	select {
	case c.lock <- struct{}{}:
		return func() { <-c.lock }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: another change of the membership takes too long (%w)", cluster.ErrNoLeader, context.Cause(ctx))
	}
}

// lockMembers waits until this node, as leader, has applied what its predecessors committed, and
// no other change is under way.
func (n *Node) lockMembers(ctx context.Context) (unlock func(), err error) {
	term, err := n.waitTermApplied(ctx)
	if err != nil {
		return nil, noLeader(err)
	}
	if unlock, err = n.changes.acquire(ctx); err != nil {
		return nil, err
	}
	if n.changes.term != term {
		n.changes.term, n.changes.unnotified, n.changes.pending = term, map[raft.ServerID]uint64{}, false
	}
	if n.changes.pending {
		_, err := n.commitEmpty(ctx)
		n.changes.pending = err != nil
	}
	if err = n.leadsIn(term); err == nil && n.changes.pending {
		err = fmt.Errorf("%w: an earlier change of the membership is not committed yet", cluster.ErrNoLeader)
	}
	if err != nil {
		unlock()
		return nil, err
	}
	return unlock, nil
}

// lockMember locks the members and looks one up by its name. After an error nothing is locked.
func (n *Node) lockMember(ctx context.Context, name string) (server raft.Server, unlock func(), err error) {
	if unlock, err = n.lockMembers(ctx); err != nil {
		return server, nil, err
	}
	if server, err = n.memberNamed(name); err != nil {
		unlock()
		return server, nil, err
	}
	return server, unlock, nil
}

// leadsIn returns ErrNoLeader unless this node is the leader of a term.
func (n *Node) leadsIn(term uint64) error {
	if n.raft.State() != raft.Leader || n.raft.CurrentTerm() != term {
		return fmt.Errorf("%w: node %s is no longer the leader of term %d", cluster.ErrNoLeader, n.id, term)
	}
	return nil
}

// reconfigure begins the change of the configuration that a request describes, and waits for it.
// The members are locked.
func (n *Node) reconfigure(ctx context.Context, req MemberRequest, begin func() raft.IndexFuture) (index uint64, err error) {
	act, err := n.acts.Complete(callerOf(req), memberAct(req))
	if err != nil {
		return 0, err
	}
	if err := n.leadsIn(n.changes.term); err != nil {
		return 0, err
	}
	var announced raft.Future
	if n.floor.Reached() {
		// Without BatchApplyCh, raft has taken this when Apply returns, so it precedes the change.
		// Waiting for its commit would keep the change from a leader whose quorum needs it.
		announced = n.raft.Apply(fsm.EncodeAnnounce(n.unixNow(), act), timeLeft(ctx))
	}
	future := begin()
	switch err := await(ctx, future); {
	case err == nil:
		// Below the floor nothing is announced, and the node that was asked for a change keeps its act.
		if announced == nil && req.By == (assertion.Actor{}) || announced != nil && await(ctx, announced) != nil {
			n.acts.Keep(*act)
		}
		return future.Index(), nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		return 0, noLeader(err)
	default:
		n.changes.pending = true
		return 0, fmt.Errorf("%w: %w: ask for the members to see whether it took effect", cluster.ErrOutcomeUnknown, err)
	}
}

// addServer makes a node a member at an address, a newcomer as a non-voter;
// changed is false if it is one there already. raft takes no configuration in which
// two members have one address, and its error does not say whose that is.
func (n *Node) addServer(ctx context.Context, req MemberRequest, id, address string) (index uint64, changed bool, err error) {
	for _, s := range n.servers() {
		if string(s.ID) != id && string(s.Address) == address {
			return 0, false, fmt.Errorf("%w: the address %s is that of the member %s: remove it first (`stemectl cluster remove %s`), or give %s another address", cluster.ErrMembership, address, identity.NameOf(s.ID), identity.NameOf(s.ID), identity.NameOf(id))
		}
	}
	known, member := n.server(id)
	if member && string(known.Address) == address {
		return n.raft.CommitIndex(), false, nil
	}
	add := n.raft.AddNonvoter
	if member && known.Suffrage == raft.Voter {
		add = n.raft.AddVoter
	}
	req.Action, req.NodeID, req.ClusterAddr = transport.ActionJoin, id, address
	index, err = n.reconfigure(ctx, req, func() raft.IndexFuture { return add(raft.ServerID(id), raft.ServerAddress(address), 0, timeLeft(ctx)) })
	if err == nil {
		n.log.Info("node joined", "node", identity.NameOf(id), "address", address, "voter", member && known.Suffrage == raft.Voter)
	}
	return index, err == nil, err
}

// admit adds a node that an operator names, after a look at who is there.
func (n *Node) admit(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	var understands uint16
	hello, err := n.client.Hello(ctx, req.ClusterAddr, n.greeting())
	if !req.Force {
		switch {
		case err != nil:
			return MemberResponse{}, fmt.Errorf("%w: no node answers at %s: start it first: %w", cluster.ErrMembership, req.ClusterAddr, err)
		case hello.NodeID != req.NodeID:
			return MemberResponse{}, fmt.Errorf("%w: the node at %s is called %s, not %s", cluster.ErrMembership, req.ClusterAddr, hello.NodeID, req.NodeID)
		case hello.ClusterID != "" && hello.ClusterID != n.ClusterID():
			return MemberResponse{}, fmt.Errorf("%w: the node at %s belongs to cluster %s: keep its data, and see docs/runbooks/quorum-lost.md for how to make one cluster of two", cluster.ErrMembership, req.ClusterAddr, hello.ClusterID)
		}
		understands = hello.CommandFormat
	}
	id := req.NodeID // of a node that does not answer this is a guess
	if err == nil && hello.NodeID == req.NodeID {
		id = hello.Of()
	}
	unlock, err := n.lockMembers(ctx)
	if err != nil {
		return MemberResponse{}, err
	}
	defer unlock()
	if format := n.requiredFormat(); !req.Force && understands < format {
		return MemberResponse{}, fmt.Errorf("%w: the node at %s understands command format %d, this cluster writes %d: start it with a newer version", cluster.ErrMembership, req.ClusterAddr, understands, format)
	}
	index, changed, err := n.addServer(ctx, req, id, req.ClusterAddr)
	return MemberResponse{NodeID: req.NodeID, Index: index, Changed: changed, Detail: "the leader makes it a voter when it has been healthy for a while, unless it is a read replica"}, err
}

// checkMemberDisk says why a member's disk is not fit for a part in commits, if so.
func (n *Node) checkMemberDisk(id string) error {
	if disk := n.gossipByID()[id].Disk; disk != gossip.DiskOK {
		return fmt.Errorf("%w: the disk of %s is %s: repair it or make space, or choose another node", cluster.ErrMembership, identity.NameOf(id), diskName(disk))
	}
	return nil
}

// awaitReport gives the member that a request names time to report that it is healthy. The leader
// learns that up to two renewals after the member itself has become ready.
func (n *Node) awaitReport(ctx context.Context, req MemberRequest) {
	server, err := n.memberNamed(req.NodeID)
	if err != nil || req.Force {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 3*health.RenewInterval)
	defer cancel()
	id := string(server.ID)
	n.waitUntil(ctx, func() bool { return !n.answersHeartbeats(id) || n.caughtUp(id) == nil })
}

// caughtUp says why a member does not answer or is behind, if so. checkMemberDisk judges its space.
func (n *Node) caughtUp(id string) error {
	problem := health.Unreachable
	for _, m := range n.membersHealth() {
		if m.id == id {
			m.DiskLow = false
			problem = m.Problem(n.lag.limit)
		}
	}
	if problem == "" {
		return nil
	}
	return fmt.Errorf("%w: %s %s: wait until `stemectl cluster members` shows no problem with it", cluster.ErrMembership, identity.NameOf(id), problem)
}
