package node

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
	"github.com/stemedb/stemedb/transport"
)

func TestAPromiseHoldsUntilItsProposerHasFoundedNothing(t *testing.T) {
	disk, err := raftlog.Open(t.TempDir(), raftlog.Options{Kind: raftlog.Bolt})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	now := time.Unix(1000, 0)
	open := func() *bootstrapPromise {
		p := new(bootstrapPromise)
		if err := p.load(disk, now); err != nil {
			t.Fatal(err)
		}
		return p
	}
	p := open()
	give := func(to string, want bool) {
		t.Helper()
		if holder, ok, err := p.give(to, now); ok != want || err != nil {
			t.Errorf("promised to %q, asked by %s: %v, %v", holder, to, ok, err)
		}
	}
	give("a", true)
	give("a", true)
	give("b", false)
	p = open() // the process was killed
	give("b", false)
	hears := func(of string, founded bool) {
		t.Helper()
		if err := p.expire([]peer{{HelloResponse: transport.HelloResponse{NodeID: of, HasState: founded}}}, now); err != nil {
			t.Fatal(err)
		}
	}
	hears("a", false) // it may be about to found
	give("b", false)
	now = now.Add(promiseTTL + 1)
	hears("b", false)
	hears("a", true)
	give("b", false) // however long ago: a has founded a cluster with this node
	hears("a", false)
	give("b", true)
	if err := p.release("a"); err != nil {
		t.Fatal(err)
	}
	give("c", false)
	if err := p.release("b"); err != nil {
		t.Fatal(err)
	}
	p = open()
	if p.promisedTo() != "" {
		t.Errorf("a released promise to %q is still on disk", p.promisedTo())
	}
}

// A node whose data was set aside knows that there was a cluster: an empty one in its
// place would answer that nothing was ever written.
func TestANodeWithoutItsDataFoundsNoOtherCluster(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		write(t, c.leader(), 0, 1)
		c.halt(0)
		if err := (&partialDataError{reason: "for the test"}).setAside(&c.configs[0]); err != nil {
			t.Fatal(err)
		}
		c.start(0)
		n := c.nodes[0]
		if err := n.founder.bootstrap(nil, nil); err == nil || n.consensus.hasState() {
			t.Errorf("it has founded a cluster: %v", err)
		}
		// While it founds one, the others must not take that for a cluster of older versions.
		n.founder.founding.Store(true)
		if hello, err := n.rpc.Hello(t.Context(), transport.HelloRequest{}); err != nil || !hello.HasState {
			t.Errorf("while it founds a cluster it says %+v, %v", hello, err)
		}
	})
}

// A proposer that comes back without its data does not inherit what was promised to the
// member that it was: that one may have founded a cluster with the others.
func TestAPromiseIsMadeToAMemberAndNotToItsName(t *testing.T) {
	disk, err := raftlog.Open(t.TempDir(), raftlog.Options{Kind: raftlog.Bolt})
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	now := time.Unix(1000, 0)
	p := new(bootstrapPromise)
	if err := p.load(disk, now); err != nil {
		t.Fatal(err)
	}
	if _, ok, err := p.give("a~1", now, "c~3"); !ok || err != nil {
		t.Fatal(ok, err)
	}
	if err := p.load(disk, now); err != nil { // the process was killed
		t.Fatal(err)
	}
	now = now.Add(promiseTTL + 1)
	said := func(name, id string, founded bool) peer {
		return peer{HelloResponse: transport.HelloResponse{NodeID: name, MemberID: id, HasState: founded}}
	}
	successor := said("a", "a~2", false)
	for _, peers := range [][]peer{{successor}, {successor, said("c", "c~3", true)}, {successor, said("c", "c~4", false)}} {
		if err := p.expire(peers, now); err != nil {
			t.Fatal(err)
		}
		if holder, ok, err := p.give("a~2", now); ok || err != nil || holder != "a~1" {
			t.Errorf("it promises itself to the successor among %+v: %v, %v", peers, ok, err)
		}
	}
	if err := p.expire([]peer{successor, said("c", "c~3", false)}, now); err != nil {
		t.Fatal(err)
	}
	if _, ok, err := p.give("a~2", now); !ok || err != nil {
		t.Errorf("nobody has anything of a first cluster, and the promise holds: %v", err)
	}
}

// The promise reaches the others with the proposer's id.
func TestANodeIsPromisedToTheMemberThatAsks(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		founder := c.nodes[0].member
		for _, n := range c.nodes {
			if to := n.promised.promisedTo(); to != founder {
				t.Errorf("%s is promised to %q, want %s", n.id, to, founder)
			}
		}
	})
}

// waitForObstacle waits until a node says what keeps it out of a cluster.
func (c *testCluster) waitForObstacle(i int, text string) {
	c.t.Helper()
	wait.For(c.t, fmt.Sprintf("node %d says %q", i, text), func() bool {
		return strings.Contains(c.nodes[i].Ready(c.t.Context()).Checks[0].Detail, text)
	})
}

// Three nodes have grown to five, so the settings of the first three name only each other.
func TestARestoreFoundsNoSecondCluster(t *testing.T) {
	suite.System(t, suite.Slow)
	const setAside = "set aside for a restore"
	for name, tc := range map[string]struct {
		restored int
		emptied  []int         // nodes with new disks; the others are set aside
		says     string        // what node 1 waits for
		late     time.Duration // when the restored node starts
	}{
		"the founders do not know the restored node": {restored: 4, says: setAside, late: 2 * silentJoinWait},
		"a node with a new disk proposes":            {restored: 4, emptied: []int{0}, says: setAside, late: 2 * silentJoinWait},
		"all others have new disks":                  {restored: 0, emptied: []int{1, 2, 3, 4}, says: "waiting for n0:18182", late: silentJoinWait / 2},
	} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				c := startCluster(t, 3, nil)
				write(t, c.leader(), 0, 2)
				c.add(nil)
				c.add(nil)
				c.waitReady()
				for i := range c.nodes {
					c.halt(i)
				}
				taken, err := recovery.Backup(t.Context(), c.configs[0].Offline(), backup.Folder(t.TempDir()), false)
				if err != nil {
					t.Fatal(err)
				}
				for i := range c.nodes {
					if slices.Contains(tc.emptied, i) {
						c.configs[i].DataDir = t.TempDir()
					} else if _, err := recovery.SetAside(c.configs[i].DataDir); err != nil {
						t.Fatal(err)
					}
					if i != tc.restored {
						c.start(i)
					}
				}
				time.Sleep(tc.late) // simulated, and enough for many attempts to found a cluster
				c.waitForObstacle(1, tc.says)

				restored, err := recovery.Restore(t.Context(), c.configs[tc.restored].Offline(), recovery.RestoreRequest{Path: taken.Path})
				if err != nil {
					t.Fatal(err)
				}
				c.start(tc.restored)
				c.waitReady()
				for _, n := range c.nodes {
					wait.For(t, n.id+" has the restored data, and no longer waits", func() bool {
						return n.ClusterID() == restored.ClusterID && n.Health().Assertions == 2 && recovery.CheckMayFound(n.cfg.DataDir) == nil
					})
				}
			})
		})
	}
}

// prepareFounders configures three founders whose join list also has the given addresses, and starts none.
func prepareFounders(t *testing.T, spare ...string) *testCluster {
	t.Helper()
	c := newCluster(t, 3)
	for i := range c.nodes {
		cfg := c.config(i, 3, nil)
		cfg.Join = append([]string{"n0", "n1", "n2"}, spare...)
		c.configs = append(c.configs, cfg)
	}
	t.Cleanup(c.stop)
	return c
}

func (c *testCluster) mustHaveNoCluster() {
	c.t.Helper()
	for _, n := range c.nodes {
		if n != nil && n.consensus.hasState() {
			c.t.Fatalf("%s belongs to a cluster", n.id)
		}
	}
}

func TestSpareJoinAddressesOnlyDelayTheFirstStart(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := prepareFounders(t, "idle", "unknown")
		c.network.AddHost("idle")
		c.start(0)
		time.Sleep(2 * silentJoinWait) // the wait begins only when the founders see each other
		c.start(1)
		c.start(2)

		time.Sleep(silentJoinWait - time.Second)
		c.mustHaveNoCluster()
		c.waitForObstacle(0, "waiting for idle:18182, unknown:18182")

		c.waitReady()
		write(t, c.leader(), 0, 1)
	})
}

func TestANodeThatHasHeardOfAClusterFoundsNoOther(t *testing.T) {
	suite.SlowRace(t)
	for name, witness := range map[string]int{"the proposer": 0, "another founder": 2} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				// Only n3 keeps its data. It has no majority, so nobody can join it.
				c := startCluster(t, 4, nil)
				for i := range c.nodes {
					c.halt(i)
				}
				for i := range 3 {
					c.configs[i].DataDir = t.TempDir()
					c.configs[i].BootstrapExpect = 3
				}
				c.start(3)
				c.start(witness)
				c.waitForObstacle(witness, "join through")
				c.halt(3)

				for i := range 3 {
					if i != witness {
						c.start(i)
					}
				}
				time.Sleep(2 * silentJoinWait)
				c.mustHaveNoCluster()
				c.waitForObstacle(0, "n3 at n3:18182 belonged to a cluster")

				c.configs[3].DataDir = t.TempDir()
				c.start(3)
				c.waitReady()
			})
		})
	}
}

func TestASingleFounderWaitsOnlyForARestore(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, func(_ int, cfg *Config) { cfg.Join = []string{"absent"} })
		c.halt(0)
		if _, err := recovery.SetAside(c.configs[0].DataDir); err != nil {
			t.Fatal(err)
		}
		c.start(0)
		marker := filepath.Join(c.configs[0].DataDir, "JOIN-ONLY")
		c.waitForObstacle(0, "delete "+marker)
		if err := os.Remove(marker); err != nil {
			t.Fatal(err)
		}
		c.waitReady()
	})
}

func TestWhichJoinAddressesAFounderWaitsFor(t *testing.T) {
	entries := [][]string{{"db1:1"}, {"[::9]:1"}, {"10.0.0.2:1", "10.0.0.3:1", "[::2]:1", "[::3]:1"}}
	for silent, want := range map[string]string{
		"":                   "",
		"not-in-join:1":      "",
		"db1:1 [::9]:1":      "[::9]:1 db1:1",
		"[::2]:1 [::3]:1":    "",
		"10.0.0.2:1":         "",
		"10.0.0.3:1 [::3]:1": "10.0.0.3:1 [::3]:1",
	} {
		complaints := map[string]string{}
		for address := range strings.FieldsSeq(silent) {
			complaints[address] = "refused"
		}
		if got := strings.Join(unanswered(entries, complaints), " "); got != want {
			t.Errorf("with %q silent, it waits for %q, want %q", silent, got, want)
		}
	}
}

func TestANodeThatWasSetAsideIgnoresALeftoverRestoreFrom(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		c.halt(0)
		if _, err := recovery.SetAside(c.configs[0].DataDir); err != nil {
			t.Fatal(err)
		}
		c.configs[0].RestoreFrom = t.TempDir()
		c.start(0)
		c.waitForObstacle(0, "set aside for a restore")
	})
}
