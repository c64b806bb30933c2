package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/sync/convergence"
	"github.com/stemedb/stemedb/sync/gossip"
)

// Check is one condition of readiness.
type Check struct {
	Name    string
	OK      bool
	Detail  string
	Unknown bool // there is no recent data for it, which is no failure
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

	DigestUnknown  bool // DigestAgrees rests on no recent comparison
	ReportsMissing bool // it is alive, but its reports do not arrive
	UDPBlocked     bool // they arrive over TCP only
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
	// BackupError says why this leader's last attempt at a scheduled backup failed; "" if it did not.
	BackupError string
}

// statusView puts together health, readiness and the list of members from what the other parts say of
// themselves. It has no state.
type statusView struct {
	*nodeInfo
	disk    *disk.Watch
	fsm     *fsm.FSM
	gossip  *gossip.Gossip
	tracker *convergence.Tracker
	backups *jobs.Backups

	consensus  *consensusState
	peers      *peerDirectory
	divergence interface{ err() error }
	removal    interface{ err() error }
	lag        interface{ behindOrUnproven() error }
	health     interface{ membersHealth() []memberHealth }
	clock      interface {
		judgeClock(now time.Time) clockVerdict
		clockUnknown() bool
	}
	keyRegistrar interface{ isRegistered() bool }
	format       interface{ Format() Format }
	discovery    interface{ lastObstacles() string }
	reporter     interface{ searchState() uint8 }
	life         interface {
		Err() error
		isStopping() bool
	}
	storage interface {
		diskState() uint8
		oldDataErr() error
	}
	identity interface {
		ClusterID() string
		checkHasClusterData() error
		isNewcomer() bool
	}
	replayer interface {
		hasCaughtUp() bool
		notServing() error
		recovering() error
	}
}

// Ready tells whether this node should receive requests: its state is sound,
// its cluster version is not below the floor, it has caught up once since it started,
// its disk is not in trouble, it is a member
// of a cluster that lists its key, its history is the cluster's, and its lag is within the limit.
// So it stays ready through an election, but not for long without a leader.
func (v *statusView) Ready(context.Context) Readiness {
	var r Readiness
	add := func(name string, ok bool, format string, args ...any) {
		detail := ""
		if !ok {
			detail = fmt.Sprintf(format, args...)
		}
		r.Checks = append(r.Checks, Check{Name: name, OK: ok, Detail: detail})
	}
	failed := v.life.Err()
	add("recovered", failed == nil, "the node has failed: %v", failed)
	tooOld := v.storage.oldDataErr()
	add("command format", tooOld == nil, "%v", tooOld)
	if recovering := v.replayer.recovering(); recovering != nil {
		add("caught up", false, "%v", recovering)
	} else {
		add("caught up", v.replayer.hasCaughtUp(), "%s", v.awaitedSinceStart())
	}
	add("accepting", !v.life.isStopping(), "the node is stopping")
	trouble := v.disk.Err()
	add("disk", trouble == nil, "%v", trouble)
	removed := v.removal.err()
	add("in the cluster", removed == nil, "%v", removed)
	_, member := v.consensus.server(v.member)
	add("member", member && v.identity.ClusterID() != "", "%v", cmp.Or(v.identity.checkHasClusterData(), errors.New("the node is not part of a cluster yet")))
	add("node key", v.keyRegistrar.isRegistered(), "the node has not seen its key for receipts in the log yet: that takes a leader, and the node must have caught up with it")
	r.Checks = append(r.Checks, v.clockCheck(), v.digestCheck())
	lagging := v.lag.behindOrUnproven()
	add("lag", lagging == nil, "%v", lagging)
	r.Checks = v.withPeers(r.Checks)
	r.Ready = true
	for _, check := range r.Checks {
		r.Ready = r.Ready && check.OK
	}
	return r
}

// clockCheck never fails, because a node with a wrong clock serves all the same.
func (v *statusView) clockCheck() Check {
	if v.clock.clockUnknown() {
		return Check{Name: "clock", OK: true, Unknown: true, Detail: "unknown: no other voter has told its time yet"}
	}
	return Check{Name: "clock", OK: true, Detail: v.clock.judgeClock(v.cfg.Now()).trouble()}
}

func (v *statusView) digestCheck() Check {
	if err := v.divergence.err(); err != nil {
		return Check{Name: "digest", Detail: err.Error()}
	}
	if v.peers.digestUnknown(v.tracker.Status(), v.id) {
		return Check{Name: "digest", OK: true, Unknown: true, Detail: "unknown: the state has not been compared with another node's recently"}
	}
	return Check{Name: "digest", OK: true}
}

// awaitedSinceStart says why a node has not caught up since it started.
func (v *statusView) awaitedSinceStart() string {
	leader := v.consensus.knownLeader()
	if leader == "" {
		return "the node has not heard of a leader since it started"
	}
	return fmt.Sprintf("the node is still catching up with the leader %s; `stemectl cluster members` shows how far the transfer is, or why it fails", leader)
}

// entriesBehind is how many committed entries this node has not applied, by the highest
// commit index that it has heard of.
func (v *statusView) entriesBehind(status convergence.Status) (applied, behind uint64) {
	applied = v.fsm.AppliedIndex()
	commit := v.consensus.CommitIndex()
	for _, peer := range status.Peers {
		commit = max(commit, peer.CommitIndex)
	}
	return applied, v.fsm.SkippedRanges().Entries(applied, commit)
}

// Health is the node's own state in short; it never waits.
func (v *statusView) Health() Health {
	applied, _, count := v.fsm.Current()
	leader := v.consensus.knownLeader()
	h := Health{Status: "ok", NodeID: v.id, Leader: leader, Role: v.role(), Index: applied, Assertions: count}
	switch {
	case v.life.Err() != nil:
		h.Status = "failed"
	case v.life.isStopping():
		h.Status = "stopping"
	case v.removal.err() != nil:
		h.Status = "removed"
	case v.divergence.err() != nil:
		h.Status = "diverged"
	case leader == "" && v.identity.isNewcomer(): // it has nothing to recover
		h.Status = "no_leader"
	case v.replayer.notServing() != nil:
		h.Status = "recovering"
	case leader == "":
		h.Status = "no_leader"
	case v.lag.behindOrUnproven() != nil: // so that no watch takes its index for the present
		h.Status = "recovering"
	}
	return h
}

func (v *statusView) role() string {
	self, member := v.consensus.server(v.member)
	switch {
	case !member:
		return "outsider"
	case self.Suffrage != raft.Voter:
		return "non-voter"
	case v.consensus.leads():
		return "leader"
	case v.consensus.State() == raft.Candidate:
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
func (v *statusView) Cluster() Cluster {
	applied, digest, count := v.fsm.Current()
	leader := v.consensus.knownLeader()
	status := v.tracker.Status()
	c := Cluster{
		ClusterID: v.identity.ClusterID(), NodeID: v.id, Leader: leader, Term: v.consensus.CurrentTerm(),
		CommitIndex: v.consensus.CommitIndex(), AppliedIndex: applied, Assertions: count, Digest: digest, Converged: status.Converged, Format: v.format.Format(),
		BackupError: v.backups.Status().LastError,
	}
	if err := v.replayer.notServing(); err != nil {
		c.Recovering = err.Error()
	}
	members := map[string]*Member{}
	var order []string
	entry := func(id string) *Member {
		if members[id] == nil {
			members[id] = &Member{NodeID: id, Suffrage: "none", State: "unknown", DigestUnknown: v.peers.digestUnknown(status, id)}
			order = append(order, id)
		}
		return members[id]
	}
	for _, server := range v.consensus.servers() {
		m := entry(identity.NameOf(server.ID))
		m.ClusterAddr = string(server.Address)
		m.Suffrage = suffrage(server.Suffrage == raft.Voter)
		m.Leader = identity.NameOf(server.ID) == leader
	}
	for _, seen := range v.gossip.Members() {
		if _, member := members[seen.NodeID]; !member && seen.State != gossip.Alive {
			continue // long gone, and not part of the cluster
		}
		m := entry(seen.NodeID)
		m.HTTPAddr = seen.HTTPAddr
		m.GossipAddr = seen.GossipAddr
		m.Version = seen.Version
		m.State = string(seen.State)
		m.Disk = diskName(seen.Disk)
		m.Recovering = seen.Recovering
		m.Search = searchName(seen.Search)
		if m.ClusterAddr == "" {
			m.ClusterAddr = seen.ClusterAddr
		}
	}
	for _, peer := range status.Peers {
		if m := members[peer.NodeID]; m != nil {
			m.AppliedIndex = peer.Index
			m.LagEntries = peer.LagEntries
			m.LagSeconds = peer.LagSeconds
			m.DigestAgrees = peer.DigestAgrees
			m.ReportsMissing = peer.Silent
			m.UDPBlocked = !peer.Silent && v.gossip.UDPBlocked(peer.NodeID)
		}
	}
	for _, judged := range v.health.membersHealth() {
		m := members[identity.NameOf(judged.id)]
		if m == nil {
			continue // it has joined just now
		}
		m.Problem = judged.Problem(v.lagLimit())
		m.Transfer = judged.transfer
		if judged.Standing.Measured {
			m.LagSeconds = judged.Standing.Lag.Seconds()
		}
		if judged.byRaft {
			m.Reachable = new(judged.Answers)
		}
	}
	if self := members[v.id]; self != nil {
		_, behind := v.entriesBehind(status)
		self.Disk = diskName(v.storage.diskState())
		self.Recovering = c.Recovering != ""
		self.Search = searchName(v.reporter.searchState())
		self.AppliedIndex = applied
		self.LagEntries = behind
		self.DigestAgrees = v.divergence.err() == nil
		self.DigestUnknown = self.DigestUnknown && self.DigestAgrees
	}
	for _, id := range order {
		c.Members = append(c.Members, *members[id])
	}
	return c
}

// withPeers puts in front of the checks what keeps this node from the others. That never makes a node
// unready. It counts as failed only where it explains why a node without a leader is not ready.
func (v *statusView) withPeers(checks []Check) []Check {
	peers := Check{Name: "peers", OK: true, Detail: v.discovery.lastObstacles()}
	if peers.Detail != "" && v.consensus.knownLeader() == "" {
		peers.OK = !slices.ContainsFunc(checks, func(c Check) bool { return !c.OK })
	}
	if i := slices.IndexFunc(checks, func(c Check) bool { return c.Name == "caught up" && !c.OK }); i >= 0 && !peers.OK && v.identity.isNewcomer() {
		checks[i].Detail = "the node has not heard of a leader yet" // it has nothing to recover, and waiting may not help
	}
	return slices.Insert(checks, 0, peers)
}
