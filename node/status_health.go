package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/convergence"
	"github.com/stemedb/stemedb/sync/gossip"
)

// Check is one condition of readiness.
type Check struct {
	Name   string
	OK     bool
	Detail string
}

// Readiness says whether the node should receive requests, and why not.
type Readiness struct {
	Ready  bool
	Checks []Check
}

// Health is the node's own state in short.
type Health struct {
	Status     string // "ok", "recovering", "no_leader", "stopping", "removed", "diverged" or "failed"
	NodeID     string
	Leader     string // node id, "" while there is none
	Role       string // "leader", "follower", "candidate", "non-voter" or "outsider"
	Index      uint64
	Assertions uint64
}

// Member is one node of the cluster as this node sees it.
type Member struct {
	NodeID       string
	ClusterAddr  string
	HTTPAddr     string
	GossipAddr   string
	Version      string
	Suffrage     string // "voter", "nonvoter" or "none"
	State        string // gossip state; "unknown" if gossip never saw the node
	Leader       bool
	AppliedIndex uint64
	LagEntries   uint64
	LagSeconds   float64
	DigestAgrees bool
	Recovering   bool              // it has less than it served or promised, as far as gossip knows
	Disk         string            // "ok", "low" or "unavailable", as far as gossip knows; "" if it knows nothing
	Search       string            // "ready", "building" or "off"; "" if gossip knows nothing
	Reachable    *bool             // it is in contact by Raft; nil if this node cannot tell
	Problem      string            // why the cluster cannot count on it; "" if it can
	Transfer     *cluster.Transfer // how the leader brings it up to date; nil if it need not
}

// Cluster is the cluster as this node sees it.
type Cluster struct {
	ClusterID    string
	NodeID       string
	Leader       string
	Term         uint64
	CommitIndex  uint64
	AppliedIndex uint64
	Assertions   uint64
	Digest       assertion.Hash
	Converged    bool
	// Recovering says why this node answers no reads yet; "" if it does.
	Recovering string
	Members    []Member
	Format     Format
}

// Ready tells whether this node should receive requests: its state is sound,
// its command format is not below the floor, it has caught up once since it started,
// its disk is not in trouble, it is a member
// of a cluster that lists its key, its history is the cluster's, and its lag is within the limit.
// So it stays ready through an election, but not for long without a leader.
func (n *Node) Ready(context.Context) Readiness {
	var r Readiness
	add := func(name string, ok bool, format string, args ...any) {
		detail := ""
		if !ok {
			detail = fmt.Sprintf(format, args...)
		}
		r.Checks = append(r.Checks, Check{Name: name, OK: ok, Detail: detail})
	}
	failed := n.Err()
	add("recovered", failed == nil, "the node has failed: %v", failed)
	tooOld := n.oldDataErr()
	add("command format", tooOld == nil, "%v", tooOld)
	if recovering := n.recovering(); recovering != nil {
		add("caught up", false, "%v", recovering)
	} else {
		add("caught up", n.recovered.Load(), "%s", n.awaitedSinceStart())
	}
	add("accepting", !n.stopping.Load(), "the node is stopping")
	trouble := n.disk.Err()
	add("disk", trouble == nil, "%v", trouble)
	removed := n.removal.err()
	add("in the cluster", removed == nil, "%v", removed)
	_, member := n.server(n.member)
	add("member", member && n.ClusterID() != "", "%v", cmp.Or(n.checkHasClusterData(), errors.New("the node is not part of a cluster yet")))
	add("node key", n.keyRegistered.Load(), "the node has not seen its key for receipts in the log yet: that takes a leader, and the node must have caught up with it")
	r.Checks = append(r.Checks, Check{Name: "clock", OK: true, Detail: n.judgeClock(n.cfg.Now()).trouble()}) // it serves all the same
	diverged := n.divergence.err()
	add("digest", diverged == nil, "%v", diverged)
	lagging := n.lag.unready()
	add("lag", lagging == nil, "%v", lagging)
	r.Checks = n.withPeers(r.Checks)
	r.Ready = true
	for _, check := range r.Checks {
		r.Ready = r.Ready && check.OK
	}
	return r
}

// awaitedSinceStart says why a node has not caught up since it started.
func (n *Node) awaitedSinceStart() string {
	leader := n.knownLeader()
	if leader == "" {
		return "the node has not heard of a leader since it started"
	}
	return fmt.Sprintf("the node is still catching up with the leader %s; `stemectl cluster members` shows how far the transfer is, or why it fails", leader)
}

// entriesBehind is how many committed entries this node has not applied, by the highest
// commit index that it has heard of.
func (n *Node) entriesBehind(status convergence.Status) (applied, behind uint64) {
	applied = n.fsm.AppliedIndex()
	commit := n.raft.CommitIndex()
	for _, peer := range status.Peers {
		commit = max(commit, peer.CommitIndex)
	}
	if commit > applied {
		behind = commit - applied
	}
	return applied, behind
}

// Health is the node's own state in short; it never waits.
func (n *Node) Health() Health {
	applied, _, count := n.fsm.Current()
	leader := n.knownLeader()
	h := Health{Status: "ok", NodeID: n.id, Leader: leader, Role: n.role(), Index: applied, Assertions: count}
	switch {
	case n.Err() != nil:
		h.Status = "failed"
	case n.stopping.Load():
		h.Status = "stopping"
	case n.removal.err() != nil:
		h.Status = "removed"
	case n.divergence.err() != nil:
		h.Status = "diverged"
	case leader == "" && n.isNewcomer(): // it has nothing to recover
		h.Status = "no_leader"
	case n.notServing() != nil:
		h.Status = "recovering"
	case leader == "":
		h.Status = "no_leader"
	case n.lag.unready() != nil: // so that no watch takes its index for the present
		h.Status = "recovering"
	}
	return h
}

func (n *Node) role() string {
	self, member := n.server(n.member)
	switch {
	case !member:
		return "outsider"
	case self.Suffrage != raft.Voter:
		return "non-voter"
	case n.leads():
		return "leader"
	case n.raft.State() == raft.Candidate:
		return "candidate"
	default:
		return "follower"
	}
}

// suffrage is a member's as the API names it.
func suffrage(voter bool) string {
	if voter {
		return "voter"
	}
	return "nonvoter"
}

// Cluster is the cluster as this node sees it; it never waits.
func (n *Node) Cluster() Cluster {
	applied, digest, count := n.fsm.Current()
	leader := n.knownLeader()
	status := n.tracker.Status()
	c := Cluster{
		ClusterID: n.ClusterID(), NodeID: n.id, Leader: leader, Term: n.raft.CurrentTerm(),
		CommitIndex: n.raft.CommitIndex(), AppliedIndex: applied, Assertions: count, Digest: digest, Converged: status.Converged, Format: n.Format(),
	}
	if err := n.notServing(); err != nil {
		c.Recovering = err.Error()
	}
	members := map[string]*Member{}
	var order []string
	entry := func(id string) *Member {
		if members[id] == nil {
			members[id] = &Member{NodeID: id, Suffrage: "none", State: "unknown"}
			order = append(order, id)
		}
		return members[id]
	}
	for _, server := range n.servers() {
		m := entry(identity.NameOf(server.ID))
		m.ClusterAddr = string(server.Address)
		m.Suffrage = suffrage(server.Suffrage == raft.Voter)
		m.Leader = identity.NameOf(server.ID) == leader
	}
	for _, seen := range n.gossip.Members() {
		if _, member := members[seen.NodeID]; !member && seen.State != gossip.Alive {
			continue // long gone, and not part of the cluster
		}
		m := entry(seen.NodeID)
		m.HTTPAddr, m.GossipAddr, m.Version, m.State = seen.HTTPAddr, seen.GossipAddr, seen.Version, string(seen.State)
		m.Disk, m.Recovering, m.Search = diskName(seen.Disk), seen.Recovering, searchName(seen.Search)
		if m.ClusterAddr == "" {
			m.ClusterAddr = seen.ClusterAddr
		}
	}
	for _, peer := range status.Peers {
		if m := members[peer.NodeID]; m != nil {
			m.AppliedIndex, m.LagEntries, m.LagSeconds, m.DigestAgrees = peer.Index, peer.LagEntries, peer.LagSeconds, peer.DigestAgrees
		}
	}
	for _, judged := range n.membersHealth() {
		m := members[identity.NameOf(judged.id)]
		if m == nil {
			continue // it has joined just now
		}
		m.Problem, m.Transfer = judged.Problem(n.lag.limit), judged.transfer
		if judged.Standing.Measured {
			m.LagSeconds = judged.Standing.Lag.Seconds()
		}
		if judged.byRaft {
			m.Reachable = new(judged.Answers)
		}
	}
	if self := members[n.id]; self != nil {
		_, behind := n.entriesBehind(status)
		self.Disk, self.Recovering, self.Search = diskName(n.diskState()), c.Recovering != "", searchName(n.searchState())
		self.AppliedIndex, self.LagEntries, self.DigestAgrees = applied, behind, n.divergence.err() == nil
	}
	for _, id := range order {
		c.Members = append(c.Members, *members[id])
	}
	return c
}
