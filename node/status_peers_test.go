package node

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestReadinessNamesWhatKeepsANodeFromItsPeers(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := newCluster(t, 2)
		for i := range c.nodes {
			c.configs = append(c.configs, c.config(i, 2, func(i int, cfg *Config) { cfg.GossipKey = bytes.Repeat([]byte{byte(i)}, 16) }))
		}
		t.Cleanup(c.stop)
		peer := c.configs[1].ClusterAddr
		c.configs[0].Join, c.configs[1].Join = []string{peer}, []string{c.configs[0].ClusterAddr}
		c.start(0)
		var r Readiness
		says := func(words ...string) {
			t.Helper()
			wait.For(t, fmt.Sprintf("the first check says %q", words), func() bool {
				r = c.nodes[0].Ready(t.Context())
				for _, word := range words {
					if !strings.Contains(r.Checks[0].Detail, word) {
						return false
					}
				}
				return true
			})
		}
		says(peer, "connection refused", "1 of the 2 nodes")
		if r.Checks[0].OK || strings.Contains(fmt.Sprint(r), "by itself") {
			t.Errorf("a node that reaches nobody: %+v", r)
		}

		c.start(1)
		says(c.configs[1].GossipAddr, "another gossip key")
		if strings.Contains(r.Checks[0].Detail, "cannot reach") {
			t.Errorf("the peer answers by now: %+v", r)
		}
	})
}

func TestAnObstacleDoesNotMakeANodeUnready(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		c.halt(0)
		c.configs[0].Join = []string{c.config(1, 0, nil).ClusterAddr}
		c.start(0)
		wait.For(t, "the node is ready and names the address", func() bool {
			r := c.nodes[0].Ready(t.Context())
			return r.Ready && strings.Contains(r.Checks[0].Detail, c.configs[0].Join[0])
		})
	})
}
