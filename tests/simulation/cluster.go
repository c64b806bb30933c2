package simulation

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// member is a node with its host.
type member struct {
	*node.Node

	host *sim.Host
}

// testCluster is a cluster in a bubble.
type testCluster struct {
	network *sim.Network
	members []member // by Role, once the cluster has started
	claims  int      // how many have been made
}

// startCluster starts a new cluster, and waits until it is ready. It ends with the test.
func startCluster(t *testing.T, size int, log io.Writer) *testCluster {
	t.Helper()
	c := &testCluster{network: sim.NewNetwork()}
	var hosts []*sim.Host
	var names []string
	for i := range size {
		names = append(names, fmt.Sprintf("node%d", i+1))
		hosts = append(hosts, c.network.AddHost(names[i]))
	}
	for _, host := range hosts {
		n, err := node.Start(t.Context(), settings(host, names, t.TempDir(), log))
		if err != nil {
			c.stop(t)
			t.Fatalf("start %s: %v", host.Name(), err)
		}
		c.members = append(c.members, member{Node: n, host: host})
	}
	t.Cleanup(func() { c.stop(t) })
	wait.For(t, "the cluster is ready", func() bool { return c.ready(t.Context()) })
	leader := slices.IndexFunc(c.members, func(m member) bool { return m.Health().Leader == m.ID() })
	c.members = slices.Concat(c.members[leader:], c.members[:leader])
	return c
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

// ready reports whether all nodes are ready voters with one leader and the newest command format.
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

// enter lets the faults of a state begin.
func (c *testCluster) enter(s State) {
	for d, link := range s.Links {
		c.network.SetLink(c.members[d.From].host, c.members[d.To].host, link)
	}
	for r, fault := range s.Resolvers {
		c.members[r].host.SetResolver(fault)
	}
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
