package node

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/sync/convergence"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// fixedRaft is a raft of three voters that says what a test has set.
type fixedRaft struct {
	raftReader
	completedFuture

	leader raft.ServerID
}

func (r *fixedRaft) State() raft.RaftState {
	if r.leader == "n1" {
		return raft.Leader
	}
	return raft.Follower
}

func (r *fixedRaft) LeaderWithID() (raft.ServerAddress, raft.ServerID) {
	return raft.ServerAddress(r.leader), r.leader
}
func (r *fixedRaft) CurrentTerm() uint64                        { return 1 }
func (r *fixedRaft) CommitIndex() uint64                        { return 0 }
func (r *fixedRaft) LastIndex() uint64                          { return 1 }
func (r *fixedRaft) GetConfiguration() raft.ConfigurationFuture { return r }
func (r *fixedRaft) Configuration() raft.Configuration {
	return raft.Configuration{Servers: []raft.Server{{ID: "n1"}, {ID: "n2"}, {ID: "n3"}}}
}

// soundMember is the member n1 with the parts that judge its health. It has no raft, no port and no loops.
func soundMember(t *testing.T, leader raft.ServerID) *Node {
	t.Helper()
	cfg := testConfig(t, raftlog.Bolt, 0)
	cfg.Now = time.Now
	n, err := opened(t, cfg)
	if err != nil {
		t.Fatal(err)
	}
	if n.identity.identityFile, err = identity.Open(t.TempDir(), n.id, n.log); err != nil {
		t.Fatal(err)
	}
	n.member = n.id
	n.consensus.raftReader = &fixedRaft{leader: leader}
	if n.tracker, err = convergence.New(convergence.Config{}); err != nil {
		t.Fatal(err)
	}
	n.wireToTransport()
	n.wireObservers()
	n.wireStatus()
	n.identity.clusterID.Store(new("cluster"))
	n.gate.markAskedPeers()
	n.replayer.recovered.Store(true)
	n.keyRegistrar.keyRegistered.Store(true)
	n.lag.reads.Obtained(time.Now(), 0)
	n.lag.reads.Read()
	return n
}

func TestWhatANodeSaysOfItsHealth(t *testing.T) {
	nothing := func(*Node) {}
	longSilence := func(n *Node) { time.Sleep(n.lagLimit() + time.Second) }
	for _, c := range []struct {
		name    string
		leader  raft.ServerID
		happens func(*Node)
		status  string
		unready string // the checks that fail
		problem string // what it tells the others
	}{
		{"a follower", "n2", nothing, "ok", "", ""},
		{"a leader", "n1", nothing, "ok", "", ""},
		{"during an election", "", nothing, "no_leader", "", ""},
		{"long without a leader", "", longSilence, "no_leader", "lag", health.Behind},
		{"long without a read index", "n2", longSilence, "recovering", "lag", health.Behind},
		{"just started", "n2", func(n *Node) { n.lag.startMeters() }, "recovering", "lag", health.Behind},
		{"replaying", "n2", func(n *Node) { n.replayer.markNotRecovered(errUnknownCommit) }, "recovering", "caught up", health.Recovering},
		{"its key is not listed", "n2", func(n *Node) { n.keyRegistrar.keyRegistered.Store(false) }, "ok", "node key", ""},
		{"stopping", "n1", func(n *Node) { n.life.beginStop() }, "stopping", "accepting", health.Stopping},
		{"removed", "", func(n *Node) { n.removal.set("n2 says so") }, "removed", "in the cluster", health.Barred},
		{"another history", "n2", func(n *Node) { n.divergence.set(identity.Divergence{Index: 1}) }, "diverged", "digest", health.Barred},
		{"a leader that commits nothing", "n1", func(n *Node) {
			longSilence(n)
			n.lag.reads.Obtained(time.Now(), 0)
		}, "ok", "", health.CannotCommit},
		{"cut off from another voter", "n2", func(n *Node) {
			n.links.voters["n3"] = voterLink{failing: true}
			for range 3 {
				n.links.faults.Note("n3", true, time.Now().Add(-time.Minute), time.Now())
			}
		}, "ok", "", health.CannotReach + "n3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				n := soundMember(t, c.leader)
				c.happens(n)
				readiness := n.Ready(t.Context())
				var failed []string
				for _, check := range readiness.Checks {
					if !check.OK {
						failed = append(failed, check.Name)
					}
				}
				if got := strings.Join(failed, ", "); got != c.unready || readiness.Ready != (got == "") {
					t.Errorf("ready is %v and these checks fail: %q, want %q", readiness.Ready, got, c.unready)
				}
				if got := n.Health().Status; got != c.status {
					t.Errorf("the status is %q, want %q", got, c.status)
				}
				if got := n.lag.selfReport().Problem; got != c.problem {
					t.Errorf("it reports %q, want %q", got, c.problem)
				}
			})
		})
	}
}
