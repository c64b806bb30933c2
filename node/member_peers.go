package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/convergence"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// peerDirectory knows where the other members are and what was last heard of them, and calls them.
type peerDirectory struct {
	*nodeInfo
	client  *transport.Client
	gossip  *gossip.Gossip
	tracker *convergence.Tracker
	roster  *health.Roster

	consensus *consensusState
	identity  interface{ greeting() transport.HelloRequest }

	// Its own state.
	addresses memberAddresses
}

// requestAction lets another node act.
func (d *peerDirectory) requestAction(ctx context.Context, address string, req MemberRequest) (MemberResponse, error) {
	response, err := d.client.Member(ctx, address, req)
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

// checkMemberDisk says why a member's disk is not fit for a part in commits, if so.
func (d *peerDirectory) checkMemberDisk(id string) error {
	if disk := d.gossipByID()[id].Disk; disk != gossip.DiskOK {
		return fmt.Errorf("%w: the disk of %s is %s: repair it or make space, or choose another node", cluster.ErrMembership, identity.NameOf(id), diskName(disk))
	}
	return nil
}

// goneTimeout is how long the member before a newcomer of the same name has to show
// that it lives.
const goneTimeout = 2 * time.Second

// memberAnswers tells whether a member answers at an address.
func (d *peerDirectory) memberAnswers(ctx context.Context, s raft.Server, at string) bool {
	_, err := d.greetMember(ctx, s, at)
	return err == nil
}

// greetMember says hello to a member at an address, and makes sure that it is that member which answers.
func (d *peerDirectory) greetMember(ctx context.Context, s raft.Server, at string) (transport.HelloResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, goneTimeout)
	defer cancel()
	hello, err := d.hello(ctx, at)
	if err == nil && hello.Of() != string(s.ID) {
		err = fmt.Errorf("the node at %s is %s, not %s", at, hello.Of(), s.ID)
	}
	return hello, err
}

// memberReports is what members have reported last, by their ids.
type memberReports map[string]memberReport

type memberReport struct {
	index, term, commit uint64
	lag, age            time.Duration
}

func (d *peerDirectory) reports() memberReports {
	now := d.cfg.Now()
	heard := memberReports{}
	ids := map[string]string{}
	for _, m := range d.gossip.Members() {
		ids[m.NodeID] = m.Of()
	}
	for _, p := range d.tracker.Status().Peers {
		id := cmp.Or(ids[p.NodeID], p.NodeID)
		heard[id] = memberReport{index: p.Index, term: p.Term, lag: time.Duration(p.LagSeconds * float64(time.Second)), commit: p.CommitIndex, age: now.Sub(p.LastReport)}
	}
	return heard
}

// digestUnknown tells whether the state of the member with a name has not been compared recently. A single node
// has nothing to differ from.
func (d *peerDirectory) digestUnknown(status convergence.Status, name string) bool {
	if name == d.id && len(d.consensus.servers()) == 1 {
		return false
	}
	return !status.Compared(d.id, name)
}

// comparisons is what the members' reports have shown.
func (d *peerDirectory) comparisons() convergence.Status { return d.tracker.Status() }

// answersHeartbeats tells whether a member answers this leader's heartbeats.
func (d *peerDirectory) answersHeartbeats(id string) bool {
	return id == d.member || d.roster.InContact(id)
}

// gossipByID is what gossip knows, by the members' ids.
func (d *peerDirectory) gossipByID() map[string]gossip.Member {
	seen := map[string]gossip.Member{}
	for _, m := range d.gossip.Members() {
		seen[m.Of()] = m
	}
	return seen
}

// hello introduces this node to the one at an address, and asks who that is.
func (d *peerDirectory) hello(ctx context.Context, address string) (transport.HelloResponse, error) {
	return d.client.Hello(ctx, address, d.identity.greeting())
}

// noteAddresses records where members have answered. Only the discovery calls it.
func (d *peerDirectory) noteAddresses(peers []peer) { d.addresses.note(peers) }
