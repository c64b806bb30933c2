package node

import (
	"slices"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/ballast"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// The clock is simulated, so only the link takes time. Whatever is sent twice, or leaves the link idle, adds to that.
func TestAFollowerCatchesUpAtTheSpeedOfItsLink(t *testing.T) {
	const lacking, rate = 2_000_000, 125_000

	for name, bySnapshot := range map[string]bool{"by the log": false, "by a snapshot": true} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.TrailingLogs, cfg.SnapshotInterval = 1, time.Hour })
				leader, away := c.leader(), c.number(c.follower())
				c.halt(away)

				last := writeBallast(t, leader, lacking)
				size := int64(lacking)
				if bySnapshot {
					waitFor(t, func() bool {
						return leader.snapshots.takeSnapshot(t.Context()) == nil && firstEntry(t, leader) == leader.raft.LastIndex()
					})
					meta, stream := newestSnapshot(t, leader)
					defer stream.Close()
					size = meta.Size
				}

				link := sim.Link{Rate: rate, Delay: 50 * time.Millisecond}
				here, there := c.configs[c.number(leader)].Network.(*sim.Host), c.configs[away].Network.(*sim.Host)
				c.network.SetLink(here, there, link)
				c.network.SetLink(there, here, link)

				began, needed := time.Now(), time.Duration(size)*time.Second/rate
				c.start(away)
				for c.nodes[away].storage.fsm.AppliedIndex() < last {
					if time.Since(began) > needed*6/5 {
						t.Fatalf("the follower has not caught up after %v, and the link carries its %d bytes in %v", time.Since(began), size, needed)
					}
					time.Sleep(100 * time.Millisecond)
				}
			})
		})
	}
}

// writeBallast stores about so many bytes in several log entries, and returns the index of the last.
func writeBallast(t *testing.T, n *Node, bytes int64) uint64 {
	t.Helper()
	claims, err := ballast.Claims("ballast", bytes, claimtest.Key("ballast"))
	if err != nil {
		t.Fatal(err)
	}

	for batch := range slices.Chunk(claims, 10) {
		entries := make([]assertion.Entry, len(batch))
		for i, claim := range batch {
			entries[i] = claim
		}

		if _, err := n.Write(t.Context(), cluster.Caller{RequestID: "test"}, entries...); err != nil {
			t.Fatal(err)
		}
	}
	return n.raft.LastIndex()
}
