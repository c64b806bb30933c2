package node

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// crashed halts all nodes of a cluster and leaves the state of the first as a kill does:
// with less than is in its log.
func crashed(t *testing.T) (c *testCluster, hashes []assertion.Hash) {
	t.Helper()
	c = startCluster(t, 3, nil)
	hashes = write(t, c.leader(), 0, 5)
	c.waitEqual()
	c.halt(0)
	state, flushed := c.configs[0].statePath(), t.TempDir()
	if err := os.CopyFS(flushed, os.DirFS(state)); err != nil {
		t.Fatal(err)
	}
	c.start(0)
	c.waitReady()
	hashes = append(hashes, write(t, c.leader(), 5, 200)...)
	c.waitEqual()
	for i := range c.nodes {
		c.halt(i)
	}
	if err := errors.Join(os.RemoveAll(state), os.CopyFS(state, os.DirFS(flushed))); err != nil {
		t.Fatal(err)
	}
	return c, hashes
}

// answersNothing checks that a node refuses reads of every level, and says everywhere why.
func (c *testCluster) answersNothing(i int, why string) {
	c.t.Helper()
	n := c.nodes[i]
	for _, level := range []cluster.Level{cluster.Linearizable, cluster.Bounded, cluster.Local} {
		if _, err := n.Read(c.t.Context(), cluster.Consistency{Level: level}); !errors.Is(err, cluster.ErrRecovering) || !strings.Contains(err.Error(), why) {
			c.t.Errorf("a %v read: %v, want ErrRecovering", level, err)
		}
	}
	if h := n.Health(); h.Status != "recovering" {
		c.t.Errorf("the node calls itself %s", h.Status)
	}
	said := n.Cluster().Recovering
	ready := n.Ready(c.t.Context())
	if !strings.Contains(said, why) || !slices.Contains(ready.Checks, Check{Name: "caught up", Detail: said}) || ready.Ready {
		c.t.Errorf("its view of the cluster says %q, its readiness %+v", said, ready)
	}
}

func TestAKilledNodeServesWhatItServedWithoutALeader(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, hashes := crashed(t)
		c.start(0)
		waitFor(t, func() bool {
			view, err := c.nodes[0].Read(t.Context(), cluster.Consistency{Level: cluster.Local})
			if err == nil {
				return view.Close() == nil
			}
			if !errors.Is(err, cluster.ErrRecovering) {
				t.Fatal(err)
			}
			return false
		})
		mustHold(t, c.nodes[0], cluster.Consistency{Level: cluster.Local}, hashes)
		c.start(1)
		c.start(2)
		c.waitReady()
		mustAllHold(c, hashes)
	})
}

// What a killed node had served is in its log alone until it is applied again. A leader with
// another history neither cuts it off nor replaces it by a snapshot.
func TestAKilledNodeKeepsWhatItServedBeforeItIsApplied(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, _ := crashed(t)
		m, err := newMetrics(nil)
		if err != nil {
			t.Fatal(err)
		}
		cfg := c.configs[0]
		cfg.Now = time.Now
		n, err := begin(t.Context(), cfg, m) // it replays nothing yet
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := n.close(); err != nil {
				t.Error(err)
			}
		}()
		applied, last := n.storage.fsm.AppliedIndex(), n.consensus.lastLogPosition()
		if applied+2 > last.Index {
			t.Fatalf("%d is applied, and the log ends at %v", applied, last)
		}
		other := &raft.InstallSnapshotRequest{Term: last.Term + 1, LastLogIndex: last.Index + 5, LastLogTerm: last.Term + 1}
		if verdict := n.snapshotGuard.judgeInstall(other); verdict != tooOld {
			t.Errorf("the verdict on a snapshot that may have another history is %d", verdict)
		}
		if err := n.raftLog.DeleteRange(applied+2, last.Index); !errors.Is(err, cluster.ErrDiverged) {
			t.Errorf("entries that it had served are cut off: %v", err)
		}
	})
}

func TestANodeThatCannotKnowWhatItServedWaitsForALeader(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, hashes := crashed(t)
		if err := os.Remove(filepath.Join(c.configs[0].DataDir, "committed")); err != nil {
			t.Fatal(err)
		}
		c.start(0)
		n := c.nodes[0]
		if _, err := n.Read(t.Context(), cluster.Consistency{Level: cluster.Local}); !errors.Is(err, cluster.ErrRecovering) {
			t.Errorf("a read without a leader: %v, want ErrRecovering", err)
		}
		if _, err := n.Signers(new(assertion.Assertion)); !errors.Is(err, cluster.ErrRecovering) {
			t.Errorf("the signers without a leader: %v, want ErrRecovering", err)
		}
		if h := n.Health(); h.Status != "recovering" {
			t.Errorf("the node calls itself %s", h.Status)
		}
		c.start(1)
		c.start(2)
		c.waitReady()
		mustHold(t, n, cluster.Consistency{Level: cluster.Local}, hashes)
		c.waitEqual()
	})
}

// An earlier version goes on with the log and leaves the file committed as it is: what that
// says is too little afterwards.
func TestANodeThatAnEarlierVersionServedWaitsForALeader(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.LogStore = raftlog.Bolt })
		hashes := write(t, c.leader(), 0, 5)
		c.waitEqual()
		c.halt(0)
		state, before := c.configs[0].statePath(), t.TempDir()
		was, err := os.ReadFile(filepath.Join(c.configs[0].DataDir, "committed"))
		if err := errors.Join(err, os.CopyFS(before, os.DirFS(state))); err != nil {
			t.Fatal(err)
		}
		c.start(0)
		c.waitReady()
		hashes = append(hashes, write(t, c.leader(), 5, 10)...)
		c.waitEqual()
		for i := range c.nodes {
			c.halt(i)
		}
		logs, err := raftboltdb.New(raftboltdb.Options{Path: filepath.Join(c.configs[0].DataDir, "raft.db"), MsgpackUseNewTimeFormat: true})
		if err != nil {
			t.Fatal(err)
		}
		const boot = 16 // bytes before the index
		err = raftlog.Each(logs, binary.BigEndian.Uint64(was[boot:])+1, func(entry *raft.Log) error {
			entry.Extensions = nil // that version writes no checksum
			return logs.StoreLog(entry)
		})
		if err := errors.Join(err, logs.Close(), os.WriteFile(filepath.Join(c.configs[0].DataDir, "committed"), was, 0o600), os.RemoveAll(state), os.CopyFS(state, os.DirFS(before))); err != nil {
			t.Fatal(err)
		}
		c.start(0)
		waitFor(t, c.nodes[0].gate.hasAskedPeers)
		if err := c.nodes[0].replayer.recovering(); !errors.Is(err, errUnknownCommit) {
			t.Errorf("without a leader it is recovering: %v", err)
		}
		c.start(1)
		c.start(2)
		c.waitReady()
		mustHold(t, c.nodes[0], cluster.Consistency{Level: cluster.Local}, hashes)
	})
}
