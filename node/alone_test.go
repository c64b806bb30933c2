package node

import (
	"strings"
	"testing"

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
