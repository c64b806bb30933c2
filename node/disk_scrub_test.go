package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// A leader whose snapshot is damaged, and whose state is not, takes another one for the
// node that needs it.
func TestADamagedSnapshotIsReplaced(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.TrailingLogs = 5 })
		hashes := write(t, c.leader(), 0, 10)
		behind := c.number(c.follower())
		c.halt(behind)
		for range 20 {
			hashes = append(hashes, write(t, c.leader(), len(hashes), 10)...)
		}
		for _, n := range c.up() {
			if err := n.snapshots.takeSnapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
			for _, path := range globbed(t, filepath.Join(n.cfg.statePath(), "snapshots", "*", "*.sst")) {
				content, err := os.ReadFile(path)
				if err == nil { // the state has the same file
					err = os.Remove(path)
				}
				if err == nil {
					clear(content[:len(content)/2])
					err = os.WriteFile(path, content, 0o600)
				}
				if err != nil {
					t.Fatal(err)
				}
			}
		}
		c.start(behind)
		c.waitReady()
		c.waitEqual()
		mustHold(t, c.nodes[behind], cluster.Consistency{Level: cluster.Linearizable}, hashes)
		if testutil.ToFloat64(c.leader().metrics.damages.WithLabelValues(damagedSnapshot)) == 0 {
			t.Error("the damage was not counted")
		}
	})
}

// The look at everything that a node takes now and then finds what nobody reads.
func TestAScrubFindsWhatNobodyReads(t *testing.T) {
	for part, damage := range map[string]func(t *testing.T, cfg *Config){
		damagedLog: func(t *testing.T, cfg *Config) {
			changeFiles(t, logtest.Files(t, cfg.DataDir), flipAfter("subject-", 0))
		},
		damagedState: func(t *testing.T, cfg *Config) {
			changeFiles(t, globbed(t, filepath.Join(cfg.statePath(), "db-*", "*.sst")), func(content []byte) []byte {
				clear(content[len(content)/4 : len(content)/2])
				return content
			})
		},
	} {
		t.Run(part, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				c := startCluster(t, 3, nil)
				var hashes []assertion.Hash
				for range 5 {
					hashes = append(hashes, write(t, c.leader(), len(hashes), 20)...)
				}
				c.waitEqual()
				i := c.number(c.follower())
				n := c.nodes[i]
				if err := n.storage.fsm.FlushAhead(0); err != nil {
					t.Fatal(err)
				}
				if err := n.scrubber.scrubOnce(t.Context(), 0); err != nil {
					t.Fatalf("before any damage: %v", err)
				}
				damage(t, &c.configs[i])
				if err := n.scrubber.scrubOnce(t.Context(), 0); err == nil {
					t.Fatal("the damage is not noticed")
				}
				<-n.Failure()
				if !errors.Is(n.Err(), ErrStartOver) {
					t.Fatalf("the node ends with %v", n.Err())
				}
				c.halt(i)
				c.start(i)
				c.waitReady()
				c.waitEqual()
				mustHold(t, c.nodes[i], cluster.Consistency{Level: cluster.Linearizable}, hashes)
				if testutil.ToFloat64(c.nodes[i].metrics.damages.WithLabelValues(part)) == 0 {
					t.Error("the damage was not counted")
				}
			})
		})
	}
}
