package node

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/gossip"
)

// contactReports is how many report intervals a member may stay silent, and
// contactLimit at least for how long, until it counts as not answering.
const (
	contactReports = 8
	contactLimit   = 2 * time.Second
)

// memberReports is what members have reported last, by their ids.
type memberReports map[string]memberReport

type memberReport struct {
	index, term, commit uint64
	lag, age            time.Duration
	byIndex             bool // the lag follows from the index, since the member measures none
}

func (n *Node) reports() memberReports {
	now := n.cfg.Now()
	heard := memberReports{}
	ids := map[string]string{}
	for _, m := range n.gossip.Members() {
		ids[m.NodeID] = m.Of()
	}
	for _, p := range n.tracker.Status().Peers {
		id := cmp.Or(ids[p.NodeID], p.NodeID)
		heard[id] = memberReport{index: p.Index, term: p.Term, lag: time.Duration(p.LagSeconds * float64(time.Second)), commit: p.CommitIndex, byIndex: p.ByIndex, age: now.Sub(p.LastReport)}
	}
	return heard
}

func (n *Node) contactLimit() time.Duration {
	return max(contactLimit, contactReports*n.cfg.SyncInterval, n.cfg.HeartbeatTimeout)
}

// answersHeartbeats tells whether a member answers this leader's heartbeats.
func (n *Node) answersHeartbeats(id string) bool { return id == n.member || n.roster.InContact(id) }

// gossipByID is what gossip knows, by the members' ids.
func (n *Node) gossipByID() map[string]gossip.Member {
	seen := map[string]gossip.Member{}
	for _, m := range n.gossip.Members() {
		seen[m.Of()] = m
	}
	return seen
}

// memberState is one member as the guards of membership changes see it.
type memberState struct {
	id     string
	voter  bool
	live   bool // it answers raft's heartbeats
	leader bool
}

// quorumGuard refuses a change of the voters after which the live ones could not
// commit anything: raft commits the change itself by the new majority. after are
// the members as they would be. No voter at all is refused even where force is
// set.
func quorumGuard(after []memberState, what string, force bool) error {
	voters, live := 0, 0
	var dead []string
	for _, s := range after {
		switch {
		case !s.voter:
		case s.live:
			voters, live = voters+1, live+1
		default:
			voters, dead = voters+1, append(dead, identity.NameOf(s.id))
		}
	}
	need := voters/2 + 1
	switch {
	case voters == 0:
		return fmt.Errorf("%w: %s would leave no voter", cluster.ErrQuorumAtRisk, what)
	case live < need && !force:
		return fmt.Errorf("%w: after %s there would be %d voters, of which %d must answer, and %d do (not %v): bring the others back, or remove those that are gone for good, first", cluster.ErrQuorumAtRisk, what, voters, need, live, dead)
	}
	return nil
}

// without returns the members but one.
func without(members []memberState, id string) []memberState {
	return slices.DeleteFunc(slices.Clone(members), func(s memberState) bool { return s.id == id })
}

// withSuffrage returns the members with the suffrage of one changed.
func withSuffrage(members []memberState, id string, voter bool) []memberState {
	changed := slices.Clone(members)
	for i := range changed {
		if changed[i].id == id {
			changed[i].voter = voter
		}
	}
	return changed
}

// memberStates are the members as this leader sees them.
func (n *Node) memberStates() []memberState {
	var all []memberState
	for _, s := range n.servers() {
		id := string(s.ID)
		all = append(all, memberState{id: id, voter: s.Suffrage == raft.Voter, live: n.answersHeartbeats(id), leader: id == n.member})
	}
	return all
}
