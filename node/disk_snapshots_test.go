package node

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The settings that count entries allow the whole log here; only its bytes make
// snapshots due.
func TestTheLogStaysWithinItsBytes(t *testing.T) {
	suite.SlowRace(t)
	logtest.EachKind(t, func(t *testing.T, kind string) {
		sim.Run(t, func(t *testing.T) {
			const bytes = 256 << 10
			c := startCluster(t, 1, func(_ int, cfg *Config) {
				cfg.LogStore, cfg.LogSegmentBytes = kind, 32<<10
				cfg.SnapshotInterval, cfg.LogBytes = 20*time.Millisecond, bytes
			})
			hashes := write(t, c.nodes[0], 0, 400)
			for i := 400; i < 3000; i += 100 {
				hashes = append(hashes, write(t, c.nodes[0], i, 100)...)
			}
			waitFor(t, func() bool {
				return logBytes(t, c.nodes[0]) <= bytes*3/2 // pages of the store's own weigh much in so small a log
			})
			if first, err := c.nodes[0].storage.logs.FirstIndex(); err != nil || first <= 1 {
				t.Errorf("the log begins at entry %d (%v): none was let go", first, err)
			}
			mustHold(t, c.nodes[0], cluster.Consistency{}, hashes)
		})
	})
}

func TestRemovalsAreUrgentOnlyWhileSomethingWaitsForThem(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		const minFree = 1 << 20
		disk := new(testDisk)
		disk.free.Store(100 * minFree)
		n := startCluster(t, 1, func(_ int, cfg *Config) {
			cfg.SnapshotInterval, cfg.disk, cfg.MinFreeDisk = time.Hour, disk, minFree
		}).nodes[0]

		done := n.storage.hurryRemovals()
		if !n.storage.removalUrgent() {
			t.Error("a caller waits, but removals are not urgent")
		}

		done()
		if n.storage.removalUrgent() {
			t.Error("nothing waits, but removals are urgent")
		}

		disk.free.Store(minFree * 3 / 2)
		waitFor(t, n.storage.removalUrgent)
	})
}

// logBytes is how much of its files a node's raft log uses.
func logBytes(t *testing.T, n *Node) (used float64) {
	t.Helper()
	metrics := prometheus.NewRegistry()
	metrics.MustRegister(n.storage.logs)
	families, err := metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		value := family.Metric[0]
		switch family.GetName() {
		case "stemedb_log_store_size_bytes":
			used += value.GetGauge().GetValue()
		case "stemedb_log_store_free_bytes":
			used -= value.GetGauge().GetValue()
		}
	}
	return used
}

func TestASnapshotIsInstalledOnlyIfItBringsSomething(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		n := c.nodes[0]
		write(t, n, 0, 10)
		write(t, n, 10, 10)
		applied, term := n.storage.fsm.AppliedIndex(), n.raft.CurrentTerm()
		for name, r := range map[string]struct {
			leader, index, term uint64
			want                installVerdict
		}{
			"newer than everything here":              {term, applied + 10, term, installIt},
			"its last entry is in the log":            {term, applied - 1, term, haveIt},
			"applied here, of another history":        {term, applied - 1, term + 1, tooOld},
			"just what is applied, but of other term": {term, applied, term + 1, installIt},
			"of a leader of the past, for raft":       {term - 1, applied - 1, term, installIt},
		} {
			got := n.snapshotGuard.judgeInstall(&raft.InstallSnapshotRequest{Term: r.leader, LastLogIndex: r.index, LastLogTerm: r.term})
			if got != r.want {
				t.Errorf("%s: verdict %d, want %d", name, got, r.want)
			}
		}
	})
}

// A snapshot that was long under way reaches a follower that has more by now.
func TestALateSnapshotUndoesNothing(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader := c.leader()
		hashes := write(t, leader, 0, 10)
		if err := leader.snapshots.takeSnapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
		old, stream := newestSnapshot(t, leader)
		defer stream.Close()
		hashes = append(hashes, write(t, leader, 10, 10)...)
		c.waitEqual()
		f := c.follower()
		applied := f.storage.fsm.AppliedIndex()
		if !sendSnapshot(t, leader, f, old, stream) {
			t.Error("the leader is not told that it can go on after the snapshot")
		}
		mustHold(t, f, cluster.Consistency{Level: cluster.Local, MinIndex: applied}, hashes)
		if last := f.raft.LastIndex(); last < applied {
			t.Errorf("the follower's log ends with entry %d, it had %d", last, applied)
		}
	})
}

// A follower whose log begins after the snapshot that it is sent cannot go on from
// there. The leader notices and takes a newer one.
func TestALeaderTakesANewerSnapshotForAFollowerThatHasMore(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.TrailingLogs, cfg.SnapshotInterval = 1, time.Hour })
		leader, f := c.leader(), c.follower()
		write(t, leader, 0, 10)
		if err := leader.snapshots.takeSnapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
		old, stream := newestSnapshot(t, leader)
		defer stream.Close()
		write(t, leader, 10, 10)
		c.waitEqual()
		if err := f.snapshots.takeSnapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
		applied := f.storage.fsm.AppliedIndex()
		if sendSnapshot(t, leader, f, old, stream) {
			t.Error("the leader is told that it can go on after the snapshot")
		}
		waitFor(t, func() bool {
			taken, err := leader.storage.fsm.SnapshotStore().List()
			return err == nil && taken[0].Index > old.Index
		})
		if now := f.storage.fsm.AppliedIndex(); now < applied {
			t.Errorf("the follower went back from entry %d to %d", applied, now)
		}
	})
}

func newestSnapshot(t *testing.T, of *Node) (*raft.SnapshotMeta, io.ReadCloser) {
	t.Helper()
	taken, err := of.storage.fsm.SnapshotStore().List()
	if err != nil || len(taken) == 0 {
		t.Fatalf("the snapshots are %v (%v)", taken, err)
	}
	meta, stream, err := of.storage.fsm.SnapshotStore().Open(taken[0].ID)
	if err != nil {
		t.Fatal(err)
	}
	return meta, stream
}

// sendSnapshot sends a snapshot as a leader does, and returns whether the follower says
// that the leader can go on after it.
func sendSnapshot(t *testing.T, leader, to *Node, s *raft.SnapshotMeta, stream io.Reader) bool {
	t.Helper()
	request := &raft.InstallSnapshotRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(leader.member), Addr: []byte(leader.address)},
		Term:      leader.raft.CurrentTerm(), SnapshotVersion: s.Version, LastLogIndex: s.Index, LastLogTerm: s.Term, Size: s.Size,
		Configuration: raft.EncodeConfiguration(s.Configuration), ConfigurationIndex: s.ConfigurationIndex,
	}
	var response raft.InstallSnapshotResponse
	if err := leader.snapshotGuard.InstallSnapshot(raft.ServerID(to.member), raft.ServerAddress(to.address), request, &response, stream); err != nil {
		t.Fatal(err)
	}
	return response.Success
}
