package node

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestANodeThatWasAloneGrowsIntoACluster(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		var ordinary Config
		c := startCluster(t, 1, func(_ int, cfg *Config) {
			ordinary = *cfg
			cfg.Alone, cfg.ClusterAddr, cfg.GossipAddr = true, "127.0.0.1:0", "127.0.0.1:0"
		})
		hashes := write(t, c.nodes[0], 0, 3)
		c.halt(0)
		c.configs[0] = ordinary
		c.start(0)
		wait.For(t, "the configuration has the node's new address", func() bool {
			return string(c.nodes[0].consensus.servers()[0].Address) == ordinary.ClusterAddr
		})
		second := c.add(nil)
		c.waitReady()
		mustHold(t, second, cluster.Consistency{}, hashes)

		c.halt(0)
		ordinary.Alone = true
		if _, err := Start(t.Context(), ordinary); err == nil || !strings.Contains(err.Error(), "a cluster of several nodes") {
			t.Errorf("alone with the data of a cluster: %v", err)
		}
	})
}

func TestOnlyAnIdleNodeThatIsAloneSlowsDown(t *testing.T) {
	for name, alone := range map[string]bool{"alone": true, "in a cluster": false} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				var looks atomic.Int64 // each report looks at the search index
				n := startCluster(t, 1, func(_ int, cfg *Config) {
					cfg.Alone = alone
					cfg.SyncInterval = 50 * time.Millisecond
					cfg.Searches = func(uint64) bool { return looks.Add(1) > 0 }
				}).leader()
				reportsIn := func(simulated time.Duration) int64 {
					looks.Store(0)
					time.Sleep(simulated)
					return looks.Load()
				}
				time.Sleep(3 * idleAfter)
				if got := reportsIn(5 * idleAfter); got == 0 || (got <= 6) != alone {
					t.Errorf("the idle node has made %d reports", got)
				}
				write(t, n, 0, 1)
				if got := reportsIn(time.Second); got < 19 {
					t.Errorf("in the second after a write, the node has made %d reports", got)
				}
			})
		})
	}
}

func TestANodeThatIsAloneWaitsForNoOtherLeader(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		const timeout = 5 * time.Second
		began := time.Now()
		c := startCluster(t, 1, func(_ int, cfg *Config) {
			cfg.Alone = true
			cfg.HeartbeatTimeout = timeout
			cfg.ElectionTimeout = timeout
		})
		c.halt(0)
		c.start(0)
		c.waitReady()
		if simulated := time.Since(began); simulated >= timeout {
			t.Errorf("two starts took %v", simulated)
		}
	})
}
