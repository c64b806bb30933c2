package simulation

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/wait"
	"github.com/stemedb/stemedb/transport"
)

// member is a node with its host.
type member struct {
	*node.Node

	host *sim.Host
}

// testCluster is a cluster in a bubble.
type testCluster struct {
	network *sim.Network
	dir     string
	join    []string
	log     io.Writer
	members []member // by Role once the cluster has started, followed by those that were added

	mu           sync.Mutex
	claims       int // how many have been made
	acknowledged []assertion.Hash
}

// startCluster starts a new cluster, and waits until it is ready. It ends with the test.
func startCluster(t *testing.T, s State, log io.Writer) *testCluster {
	t.Helper()
	c := &testCluster{network: sim.NewNetwork(), dir: t.TempDir(), log: log}
	t.Cleanup(func() { c.stop(t) })
	for i := range s.Nodes {
		c.join = append(c.join, fmt.Sprintf("node%d", i+1))
	}
	for _, name := range c.join {
		c.add(t, name)
	}
	wait.For(t, "the cluster is ready", func() bool { return c.ready(t.Context()) })
	leader := slices.IndexFunc(c.members, func(m member) bool { return m.Health().Leader == m.ID() })
	c.members = slices.Concat(c.members[leader:], c.members[:leader])
	if s.Replica {
		replica := c.add(t, replicaName)
		wait.For(t, "the replica is ready", func() bool { return replica.Ready(t.Context()).Ready })
	}
	return c
}

const replicaName = "replica"

// add starts a node on a new host.
func (c *testCluster) add(t *testing.T, name string) member {
	t.Helper()
	host := c.network.AddHost(name)
	cfg := settings(host, c.join, filepath.Join(c.dir, name), c.log)
	cfg.NonVoter = name == replicaName
	n, err := node.Start(t.Context(), cfg)
	if err != nil {
		t.Fatalf("start %s: %v", name, err)
	}
	added := member{Node: n, host: host}
	c.members = append(c.members, added)
	return added
}

// remove asks the majority to remove the last voter outside it, until that is done or ctx ends.
func (c *testCluster) remove(ctx context.Context, s State) {
	outside := Role(s.Nodes - 1)
	for slices.Contains(s.Majority, outside) {
		outside--
	}
	c.repeat(ctx, s.Majority[:1], func(ctx context.Context, n *node.Node) error {
		_, err := n.ChangeMembers(ctx, node.MemberRequest{Action: transport.ActionRemove, NodeID: c.members[outside].ID()})
		return err
	})
}

// settings are those of a node under Compose, with all the default timeouts. Only what costs real time or
// memory differs.
func settings(host *sim.Host, join []string, dir string, log io.Writer) node.Config {
	cfg := node.DefaultConfig()
	cfg.NodeID = host.Name()
	cfg.DataDir = dir
	cfg.Network = host
	cfg.AdvertiseHost = host.Name()
	cfg.ClusterAddr = "0.0.0.0:18182"
	cfg.GossipAddr = "0.0.0.0:18183"
	cfg.Join = join
	cfg.BootstrapExpect = len(join)
	cfg.NoFsync = true
	cfg.MinFreeDisk = 0
	cfg.CacheBytes = 4 << 20
	cfg.MemTableBytes = 4 << 20
	cfg.Logger = slog.New(slog.DiscardHandler)
	if log != nil {
		cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
	}
	return cfg
}

// ready reports whether all nodes are ready voters with one leader and the newest cluster version.
func (c *testCluster) ready(ctx context.Context) bool {
	leader := c.members[0].Health().Leader
	for _, m := range c.members {
		health := m.Health()
		votes := health.Role == "leader" || health.Role == "follower"
		format := m.Cluster().Format
		if !m.Ready(ctx).Ready || !votes || health.Leader != leader || format.Current != format.Possible {
			return false
		}
	}
	return leader != ""
}

// enter lets the faults of a state begin, and ends all others.
func (c *testCluster) enter(s State) {
	for _, d := range directions(s.Nodes) {
		c.network.SetLink(c.members[d.From].host, c.members[d.To].host, s.Links[d])
	}
	for r := range Role(s.Nodes) {
		c.members[r].host.SetResolver(s.Resolvers[r])
	}
}

// end makes a node look to the others as if its process had ended.
func (c *testCluster) end(r Role) {
	for _, d := range directions(len(c.members)) {
		if d.From == r || d.To == r {
			c.network.SetLink(c.members[d.From].host, c.members[d.To].host, cuts[0])
		}
	}
}

// roles lists all nodes.
func (c *testCluster) roles() (all []Role) {
	for r := range Role(len(c.members)) {
		all = append(all, r)
	}
	return all
}

// stop cuts all links first, so that no node spends time on handing its work over.
func (c *testCluster) stop(t *testing.T) {
	for _, d := range directions(len(c.members)) {
		c.network.SetLink(c.members[d.From].host, c.members[d.To].host, sim.Link{New: sim.Refuse, Open: sim.Reset})
	}
	var stopping sync.WaitGroup
	for _, m := range c.members {
		stopping.Go(func() {
			if err := m.Stop(context.WithoutCancel(t.Context())); err != nil {
				t.Errorf("stop %s: %v", m.ID(), err)
			}
		})
	}
	stopping.Wait()
}
