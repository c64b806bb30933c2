package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// testCluster is a set of nodes in this process, on a network in memory and real disks. Tests run it in
// simulated time (sim.Run).
type testCluster struct {
	t       testing.TB
	network *sim.Network
	configs []Config
	nodes   []*Node // nil where the node is down
}

// newCluster has room for a number of nodes, which have no settings yet.
func newCluster(t testing.TB, size int) *testCluster {
	t.Helper()
	return &testCluster{t: t, network: sim.NewNetwork(), nodes: make([]*Node, size)}
}

// startCluster starts a new cluster of the given size and waits until every
// node is ready. tweak, if not nil, changes each node's settings.
func startCluster(t testing.TB, size int, tweak func(i int, c *Config)) *testCluster {
	t.Helper()
	c := newCluster(t, size)
	for i := range size {
		c.configs = append(c.configs, c.config(i, size, tweak))
	}
	for i := range c.configs {
		for j := range c.configs {
			if i != j {
				c.configs[i].Join = append(c.configs[i].Join, c.configs[j].ClusterAddr)
			}
		}
		c.start(i)
	}
	t.Cleanup(c.stop)
	c.waitReady()
	return c
}

func (c *testCluster) config(i, expect int, tweak func(int, *Config)) Config {
	c.t.Helper()
	cfg := DefaultConfig()
	cfg.NodeID = fmt.Sprintf("n%d", i)
	cfg.DataDir = filepath.Join(c.t.TempDir(), cfg.NodeID)
	c.putOnNewHost(&cfg, cfg.NodeID)
	cfg.BootstrapExpect = expect
	// A leader outlasts the short stalls that tests cause on purpose.
	cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLease = 2*time.Second, 2*time.Second, 2*time.Second
	cfg.Stabilization = 200 * time.Millisecond
	cfg.CommitInterval = 25 * time.Millisecond // an idle cluster takes less processor time than with the default
	cfg.SyncInterval = 100 * time.Millisecond
	cfg.TrustInterval = 50 * time.Millisecond
	cfg.TruthInterval = time.Hour // tests that learn say so
	// Each start reads a whole segment and clears the slots of a cache, however little a test stores.
	cfg.LogSegmentBytes, cfg.CacheBytes = 1<<20, 8<<20
	cfg.Logger = slog.New(slog.NewTextHandler(testLog{c.t}, &slog.HandlerOptions{Level: slog.LevelWarn})).With("test", c.t.Name())
	if tweak != nil {
		tweak(i, &cfg)
	}
	return cfg
}

// putOnNewHost lets a node listen on a new host, and be called by its name.
func (c *testCluster) putOnNewHost(cfg *Config, name string) {
	host := c.network.AddHost(name)
	cfg.Network = host
	cfg.AdvertiseHost = name
	cfg.ClusterAddr = net.JoinHostPort(name, "18182")
	cfg.GossipAddr = net.JoinHostPort(host.Address().String(), "18183")
}

// testLog writes log lines only in verbose runs.
type testLog struct{ t testing.TB }

func (l testLog) Write(p []byte) (int, error) {
	if testing.Verbose() {
		return os.Stderr.Write(p)
	}
	return len(p), nil
}

func (c *testCluster) start(i int) {
	c.t.Helper()
	n, err := Start(c.t.Context(), c.configs[i])
	if err != nil {
		c.t.Fatalf("start node %d: %v", i, err)
	}
	c.nodes[i] = n
}

// halt stops a node without handing over anything, as near to a crash as a
// process can do to itself.
func (c *testCluster) halt(i int) {
	c.t.Helper()
	n := c.nodes[i]
	c.nodes[i] = nil
	n.stopOnce.Do(func() {
		n.life.stopping.Store(true)
		n.raft.Shutdown()
		if err := n.close(); err != nil {
			c.t.Logf("halt node %d: %v", i, err)
		}
	})
}

func (c *testCluster) stop() {
	var wg sync.WaitGroup
	for i, n := range c.nodes {
		if n != nil {
			wg.Go(func() {
				ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
				defer cancel()
				if err := n.Stop(ctx); err != nil {
					c.t.Errorf("stop node %d: %v", i, err)
				}
			})
		}
	}
	wg.Wait()
}

func (c *testCluster) up() []*Node {
	var up []*Node
	for _, n := range c.nodes {
		if n != nil {
			up = append(up, n)
		}
	}
	return up
}

// waitReady waits until every running node is ready, they agree on a leader that
// has begun its term, and the cluster version is the newest.
func (c *testCluster) waitReady() {
	c.t.Helper()
	waitFor(c.t, func() bool {
		leader := c.leaderOrNil()
		if leader == nil || leader.consensus.appliedTerm.Load() != leader.raft.CurrentTerm() {
			return false
		}
		for _, n := range c.up() {
			self, member := n.consensus.server(n.member)
			if !n.Ready(c.t.Context()).Ready || n.Health().Leader != leader.id || !member || self.Suffrage != 0 {
				return false
			}
			if n.storage.fsm.Format() != fsm.FormatVersion {
				return false
			}
		}
		return true
	})
}

func (c *testCluster) leaderOrNil() *Node {
	for _, n := range c.up() {
		if n.consensus.leads() {
			return n
		}
	}
	return nil
}

func (c *testCluster) leader() *Node {
	c.t.Helper()
	var leader *Node
	waitFor(c.t, func() bool { leader = c.leaderOrNil(); return leader != nil })
	return leader
}

func (c *testCluster) follower() *Node {
	c.t.Helper()
	leader := c.leader()
	for _, n := range c.up() {
		if n != leader {
			return n
		}
	}
	c.t.Fatal("no follower is up")
	return nil
}

func (c *testCluster) number(n *Node) int {
	for i, other := range c.nodes {
		if other == n {
			return i
		}
	}
	return -1
}

// waitEqual waits until every running node has applied the same index and knows of
// no entry that is not committed, and returns the digest that they must share.
func (c *testCluster) waitEqual() assertion.Hash {
	c.t.Helper()
	type state struct {
		index, count uint64
		digest       assertion.Hash
	}
	var states []state
	waitFor(c.t, func() bool {
		states = states[:0]
		for _, n := range c.up() {
			at, digest, count := n.storage.fsm.Current()
			states = append(states, state{at, count, digest})
			if at != states[0].index || n.raft.CommitIndex() != n.raft.LastIndex() {
				return false
			}
		}
		return true
	})
	for i, s := range states {
		if s != states[0] {
			c.t.Fatalf("node %s holds %d claims with digest %s, the first node %d with %s", c.up()[i].id, s.count, s.digest, states[0].count, states[0].digest)
		}
	}
	return states[0].digest
}

// write stores claims i..i+count-1 through a node and returns their hashes.
func write(t testing.TB, n *Node, from, count int) []assertion.Hash {
	t.Helper()
	entries := make([]assertion.Entry, count)
	for i := range entries {
		entries[i] = claimtest.Claim(from + i)
	}
	// A write that meets a dying leader has an unknown outcome: it is repeated, as
	// a client does.
	result, err := n.Write(t.Context(), cluster.Caller{RequestID: "test"}, entries...)
	repeated := false
	for tries := 0; errors.Is(err, cluster.ErrOutcomeUnknown) && tries < 5; tries++ {
		repeated = true
		result, err = n.Write(t.Context(), cluster.Caller{RequestID: "test"}, entries...)
	}
	if err != nil {
		t.Fatalf("assert through %s: %v", n.id, err)
	}
	hashes := make([]assertion.Hash, count)
	for i, r := range result.Results {
		if r.Outcome != cluster.Created && (!repeated || r.Outcome != cluster.Exists) {
			t.Fatalf("claim %d: outcome %v, want created", from+i, r.Outcome)
		}
		hashes[i] = r.Hash
	}
	return hashes
}

// mustHold fails unless the node serves every claim at the given consistency.
func mustHold(t testing.TB, n *Node, c cluster.Consistency, hashes []assertion.Hash) {
	t.Helper()
	view, err := n.Read(t.Context(), c)
	if err != nil {
		t.Fatalf("read from %s: %v", n.id, err)
	}
	defer view.Close()
	for _, h := range hashes {
		if _, err := view.Get(h); err != nil {
			t.Fatalf("node %s, at index %d: claim %s: %v", n.id, view.Applied().Index, h, err)
		}
	}
}
