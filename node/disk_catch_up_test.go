package node

import (
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

func firstEntry(t *testing.T, n *Node) uint64 {
	t.Helper()
	first, _, err := n.storage.logs.Bounds()
	if err != nil {
		t.Fatal(err)
	}
	return first
}

// writeAndSnapshot writes some log entries, and lets raft remove what it can.
func writeAndSnapshot(t *testing.T, n *Node, from int) {
	t.Helper()
	for i := range 5 {
		write(t, n, from+i, 1)
	}
	if err := n.snapshots.takeSnapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestTheLogIsKeptWhileASnapshotIsOnItsWay(t *testing.T) {
	for name, end := range map[string]func(*Node, *testDisk, *catchup.Snapshot){
		"until the follower has caught up": func(n *Node, _ *testDisk, snapshot *catchup.Snapshot) {
			n.followers.EndSnapshot("slow", snapshot, nil)
			n.followers.Appended("slow", &raft.AppendEntriesRequest{PrevLogEntry: n.raft.LastIndex()}, &raft.AppendEntriesResponse{Success: true}, nil)
		},
		"until the disk is about to run low": func(_ *Node, d *testDisk, _ *catchup.Snapshot) { d.free.Store(2*minFree - 1) },
	} {
		t.Run(name, func(t *testing.T) {
			logtest.EachKind(t, func(t *testing.T, kind string) {
				sim.Run(t, func(t *testing.T) {
					disk := new(testDisk)
					disk.free.Store(10 * minFree)
					n := startCluster(t, 1, func(_ int, cfg *Config) {
						cfg.LogStore, cfg.TrailingLogs, cfg.SnapshotInterval, cfg.disk, cfg.MinFreeDisk = kind, 1, time.Hour, disk, minFree
					}).nodes[0]
					writeAndSnapshot(t, n, 0)
					sent := n.raft.LastIndex()
					snapshot := n.followers.BeginSnapshot("slow", &raft.InstallSnapshotRequest{LastLogIndex: sent}, strings.NewReader(""), time.Now())
					writeAndSnapshot(t, n, 10)
					writeAndSnapshot(t, n, 20)
					if first := firstEntry(t, n); first != sent {
						t.Fatalf("the log begins with entry %d, and the snapshot on its way ends with %d", first, sent)
					}
					end(n, disk, snapshot)
					waitFor(t, func() bool { return firstEntry(t, n) == n.raft.LastIndex() })
				})
			})
		})
	}
}

// Raft could not go on after the snapshot once it has taken another, since its last entry is not in the log.
func TestNoSnapshotIsTakenWhileAFollowerNeedsTheNewest(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		n := startCluster(t, 1, func(_ int, cfg *Config) {
			cfg.TrailingLogs, cfg.SnapshotThreshold, cfg.SnapshotInterval = 0, 1, time.Hour
		}).nodes[0]
		writeAndSnapshot(t, n, 0)
		sent, _, _ := n.storage.newestSnapshot()
		snapshot := n.followers.BeginSnapshot("slow", &raft.InstallSnapshotRequest{LastLogIndex: sent}, strings.NewReader(""), time.Now())
		write(t, n, 10, 1)
		for _, needed := range []bool{true, false} {
			if err := n.snapshots.snapshotIfDue(); err != nil {
				t.Fatal(err)
			}
			if newest, _, _ := n.storage.newestSnapshot(); (newest == sent) != needed {
				t.Errorf("needed: %t; the newest snapshot is %d, and %d was sent", needed, newest, sent)
			}
			n.followers.EndSnapshot("slow", snapshot, io.ErrUnexpectedEOF)
		}
	})
}

func TestAFollowerWithoutRoomIsSentNoSnapshotUntilItHasSome(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		disks := testDisks{new(testDisk), new(testDisk), new(testDisk)}
		c := startCluster(t, 3, func(i int, cfg *Config) {
			disks[i].free.Store(1 << 30)
			cfg.TrailingLogs, cfg.SnapshotInterval, cfg.disk, cfg.MinFreeDisk = 1, time.Hour, disks[i], minFree
		})
		leader, away := c.leader(), c.number(c.follower())
		c.halt(away)
		writeAndSnapshot(t, leader, 0)
		hashes := write(t, leader, 10, 10)
		waitFor(t, func() bool {
			return leader.snapshots.takeSnapshot(t.Context()) == nil && firstEntry(t, leader) == leader.raft.LastIndex()
		})
		disks[away].free.Store(minFree + 10)
		c.start(away)
		waitFor(t, func() bool {
			transfers := leader.keptLog.Transfers()
			return len(transfers) == 1 && transfers[0].Member == c.nodes[away].id && strings.Contains(transfers[0].Problem, catchup.ErrNoRoom.Error())
		})

		// A leader of version 0.4 does not ask first.
		meta, stream := newestSnapshot(t, leader)
		defer stream.Close()
		request := &raft.InstallSnapshotRequest{Term: leader.raft.CurrentTerm(), LastLogIndex: meta.Index, LastLogTerm: meta.Term, Size: meta.Size}
		answer := make(chan raft.RPCResponse, 1)
		if !c.nodes[away].snapshotGuard.interceptRPC(raft.RPC{Command: request, Reader: stream, RespChan: answer}) {
			t.Fatal("the follower takes a snapshot for which it has no room")
		}
		if err := (<-answer).Error; !errors.Is(err, catchup.ErrNoRoom) {
			t.Errorf("the follower answers %v", err)
		}

		disks[away].free.Store(1 << 30)
		c.waitEqual()
		mustHold(t, c.nodes[away], cluster.Consistency{Level: cluster.Local}, hashes)
		waitFor(t, func() bool { return len(leader.keptLog.Transfers()) == 0 })
	})
}

func TestAPurgeEndsATransferAndKeepsNoLogForIt(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		n := startCluster(t, 1, func(_ int, cfg *Config) { cfg.TrailingLogs, cfg.SnapshotInterval = 1, time.Hour }).nodes[0]
		erased := write(t, n, 100, 1)
		writeAndSnapshot(t, n, 0)
		meta, stream := newestSnapshot(t, n)
		defer stream.Close()
		snapshot := n.followers.BeginSnapshot("slow", &raft.InstallSnapshotRequest{LastLogIndex: meta.Index, Size: meta.Size}, stream, time.Now())
		result, err := n.Write(t.Context(), cluster.Caller{}, &assertion.Erasure{ID: "erasure", Reason: "on request", Claims: erased})
		if err != nil {
			t.Fatal(err)
		}
		waitFor(t, func() bool {
			_, err := snapshot.Read(make([]byte, 1))
			return errors.Is(err, catchup.ErrAborted) && strings.Contains(err.Error(), "erased content")
		})
		stream.Close() // as raft does
		waitFor(t, func() bool { return n.storage.fsm.Purged() && firstEntry(t, n) > result.Index })
	})
}

func TestHandOversToAnAbsentVoterDoNotStopWrites(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, absent := c.leader(), c.follower()
		c.halt(c.number(absent))
		waitFor(t, func() bool { return !leader.peers.answersHeartbeats(absent.member) })
		for i := range 3 {
			write(t, leader, i, 1)
			if _, err := leader.handover.transfer(t.Context(), MemberRequest{NodeID: absent.id, Force: true}); !errors.Is(err, cluster.ErrMembership) {
				t.Fatalf("attempt %d ended with %v", i, err)
			}
		}
		write(t, leader, 10, 1)
	})
}

func TestALogThatWasCutGivesAFillingDiskItsSpaceBack(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		const minimum = 16 << 20
		disk := new(testDisk)
		disk.free.Store(10 * minimum)
		c := startCluster(t, 1, func(_ int, cfg *Config) {
			cfg.LogStore, cfg.TrailingLogs, cfg.SnapshotInterval, cfg.disk, cfg.MinFreeDisk = raftlog.Bolt, 1, time.Hour, disk, minimum
		})
		n, size := c.nodes[0], func() int64 {
			file, err := os.Stat(logtest.Files(t, c.configs[0].DataDir)[0])
			if err != nil {
				t.Fatal(err)
			}
			return file.Size()
		}

		var hashes []assertion.Hash
		for size() < 4<<20 {
			hashes = append(hashes, write(t, n, len(hashes), 100)...)
		}
		writeAndSnapshot(t, n, len(hashes))
		time.Sleep(3 * nearlyFullInterval) // of simulated time
		if size() < 4<<20 {
			t.Error("the log was copied although the disk has room for it")
		}

		disk.free.Store(minimum - 1)
		waitFor(t, func() bool { return size() < 1<<20 })

		disk.free.Store(10 * minimum)
		c.halt(0)
		c.start(0)
		c.waitReady()
		mustHold(t, c.leader(), cluster.Consistency{}, hashes)
	})
}
