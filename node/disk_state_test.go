package node

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// changeFiles changes the contents of files and keeps what else they are: snapshots
// share some with the state.
func changeFiles(t *testing.T, paths []string, change func([]byte) []byte) {
	t.Helper()
	changed := 0
	for _, path := range paths {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		was := bytes.Clone(content)
		content = change(content)
		if bytes.Equal(content, was) {
			continue
		}
		changed++
		file, err := os.OpenFile(path, os.O_WRONLY, 0) // without emptying it, since a node may have it mapped
		if err != nil {
			t.Fatal(err)
		}
		_, err = file.Write(content)
		if err := errors.Join(err, file.Truncate(int64(len(content))), file.Close()); err != nil {
			t.Fatal(err)
		}
	}
	if changed == 0 {
		t.Fatalf("none of %v was changed", paths)
	}
}

func globbed(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("%s: %v, %v", pattern, paths, err)
	}
	return paths
}

func half(content []byte) []byte { return content[:len(content)/2] }

// A member whose state alone is damaged keeps its vote, wherever the state comes from:
// the others elect a leader that needs it.
func TestADamagedStateDoesNotCostTheVote(t *testing.T) {
	suite.SlowRace(t)
	for name, damage := range map[string]func(t *testing.T, state string){
		"the state": func(t *testing.T, state string) {
			for _, path := range globbed(t, filepath.Join(state, "db-*", "*.sst")) {
				content, err := os.ReadFile(path)
				if err == nil { // a snapshot may have the same file
					err = os.Remove(path)
				}
				if err == nil {
					err = os.WriteFile(path, half(content), 0o600)
				}
				if err != nil {
					t.Fatal(err)
				}
			}
		},
		"the state and the snapshots": func(t *testing.T, state string) {
			changeFiles(t, globbed(t, filepath.Join(state, "db-*", "*.sst")), half)
		},
		"no snapshots": func(t *testing.T, state string) {
			if err := os.RemoveAll(filepath.Join(state, "snapshots")); err != nil {
				t.Fatal(err)
			}
		},
		"no state": func(t *testing.T, state string) {
			for _, path := range globbed(t, filepath.Join(state, "db-*")) {
				if err := os.RemoveAll(path); err != nil {
					t.Fatal(err)
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.TrailingLogs = 5 })
				var hashes []assertion.Hash
				more := func() {
					for range 10 {
						hashes = append(hashes, write(t, c.leader(), len(hashes), 10)...)
					}
					c.waitEqual()
				}
				more()
				for _, n := range c.nodes {
					if err := n.snapshots.takeSnapshot(t.Context()); err != nil {
						t.Fatal(err)
					}
				}
				more()
				damaged := c.number(c.follower())
				member := c.nodes[damaged].member
				for i := range c.nodes {
					c.halt(i)
				}
				damage(t, c.configs[damaged].statePath())
				other := (damaged + 1) % 3
				c.start(damaged)
				c.start(other)
				for c.nodes[damaged].Err() != nil || c.nodes[damaged].storage.fsm.Incomplete() != nil {
					<-c.nodes[damaged].Failure()
					if err := c.nodes[damaged].Err(); !errors.Is(err, ErrStartOver) {
						t.Fatal(err)
					}
					c.halt(damaged)
					c.start(damaged)
				}
				c.leader() // two rounds of an election can outlast the write's time
				hashes = append(hashes, write(t, c.nodes[other], len(hashes), 10)...)
				waitFor(t, func() bool { return c.nodes[damaged].Ready(t.Context()).Ready })
				mustHold(t, c.nodes[damaged], cluster.Consistency{Level: cluster.Linearizable}, hashes)
				if got := c.nodes[damaged].member; got != member {
					t.Errorf("the member %s has become %s", member, got)
				}
			})
		})
	}
}

// Damage that a reader meets ends the node, and the next start builds the state anew.
func TestARunningNodeThatMeetsADamagedStateStartsOver(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		hashes := write(t, c.leader(), 0, 100)
		n := c.nodes[0]
		if err := n.storage.fsm.FlushAhead(0); err != nil {
			t.Fatal(err)
		}
		changeFiles(t, globbed(t, filepath.Join(c.configs[0].statePath(), "db-*", "*.sst")), func(content []byte) []byte {
			clear(content[:len(content)/2])
			return content
		})
		view, err := n.storage.fsm.View()
		for _, h := range hashes {
			if err == nil {
				_, err = view.Get(h)
			}
		}
		if view != nil {
			_ = view.Close()
		}
		if !errors.Is(err, index.ErrCorrupt) {
			t.Fatalf("the damage is not noticed: %v", err)
		}
		<-n.Failure()
		if !errors.Is(n.Err(), ErrStartOver) {
			t.Fatalf("the node ends with %v", n.Err())
		}
		c.halt(0)
		c.start(0)
		c.waitReady()
		mustHold(t, c.nodes[0], cluster.Consistency{Level: cluster.Linearizable}, hashes)
	})
}

// The small files beside the log and the state cost nothing but what they say.
func TestDamagedSmallFilesCostNothing(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		hashes := write(t, c.leader(), 0, 10)
		member := c.nodes[0].member
		cfg := &c.configs[0]
		cfg.NodeID = "" // the data tells it
		session := assertion.SessionRef{ExpiresAt: 1 << 40}
		if err := c.nodes[0].SignOut(t.Context(), "ada", session); err != nil {
			t.Fatal(err)
		}
		c.halt(0)
		small := []string{filepath.Join(cfg.DataDir, identity.FileName), cfg.keyPath(), filepath.Join(cfg.DataDir, "committed"), filepath.Join(cfg.DataDir, signOutsFile)}
		changeFiles(t, small, func(content []byte) []byte {
			for i := range content {
				content[i] ^= 0x95
			}
			return content
		})
		c.start(0)
		c.waitReady()
		c.halt(0)
		changeFiles(t, []string{filepath.Join(cfg.statePath(), "MEMBER")}, func(content []byte) []byte { clear(content); return content })
		c.start(0)
		c.waitReady()
		mustHold(t, c.nodes[0], cluster.Consistency{Level: cluster.Linearizable}, hashes)
		if ended, err := c.nodes[0].SignedOut("ada", session); !ended || err != nil {
			t.Errorf("a sign-out that was in the log is lost: %v", err)
		}
		if got := c.nodes[0]; got.member != member || got.id != "n0" {
			t.Errorf("the member %s has become %s of the node %s", member, got.member, got.id)
		}
	})
}

// The nodes of a cluster flush far from each other, and in the bounds that the
// index needs.
func TestNodesFlushAtDifferentTimes(t *testing.T) {
	const set = 64 << 20
	placed := func(name string) (size, first uint64) {
		if size, first = staggeredFlushSizes(set, name); size > set || size <= set*3/4 || first < set/16 || first >= set*3/16 {
			t.Errorf("%q: memtables of %d bytes, the first flush after %d", name, size, first)
		}
		return size, first
	}
	for _, name := range []string{"node%d", "stemedb-%d", "n%d", "%d", "db-%02d"} {
		for _, from := range []int{0, 1, 9, 98} {
			sizes, firsts := []uint64{}, []uint64{}
			for i := range 3 {
				size, first := placed(fmt.Sprintf(name, from+i))
				sizes, firsts = append(sizes, size), append(firsts, first)
			}
			// Three successive multiples of the golden ratio are 0.236 apart.
			for i := range sizes {
				for j := range i {
					if apart(sizes[i], sizes[j]) < set/4/5 || apart(firsts[i], firsts[j]) < set/8/5 {
						t.Errorf("%s from %d: memtables of %d bytes, first flushes after %d", name, from, sizes, firsts)
					}
				}
			}
		}
	}
	for _, name := range []string{"", "a", "a99999999999999999999999"} {
		placed(name)
	}
	same := map[uint64]bool{}
	for _, name := range []string{"alpha", "beta", "gamma"} {
		size, _ := placed(name)
		same[size] = true
	}
	if len(same) != 3 {
		t.Errorf("names without numbers: %v", same)
	}
}

func apart(a, b uint64) uint64 { return max(a, b) - min(a, b) }
