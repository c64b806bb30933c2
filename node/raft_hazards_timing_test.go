package node

import (
	"errors"
	"path/filepath"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// Both followers' main loops wait for their disks for longer than the lease. The leader stays, since the
// transports answer its heartbeats, and the write is committed once the disks are done.
func TestSlowFollowersDoNotCostTheLeaderItsLease(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		const lease = 2 * time.Second
		var stalls [3]atomic.Bool
		released := make(chan struct{})
		release := sync.OnceFunc(func() { close(released) })
		defer release()
		c := startCluster(t, 3, func(i int, cfg *Config) {
			cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLease = lease, lease, lease
			cfg.beforeAppend = func() error {
				if stalls[i].Load() {
					<-released
				}
				return nil
			}
		})
		leader, follower := c.leader(), c.follower()
		term := leader.raft.CurrentTerm()
		for i, n := range c.nodes {
			stalls[i].Store(n != leader)
		}
		written := make(chan error, 1)
		go func() {
			_, err := leader.Write(t.Context(), cluster.Caller{}, claimtest.Claim(1))
			written <- err
		}()
		waitFor(t, func() bool {
			return !leader.consensus.leads() || follower.raftNet.LastHeartbeat().Sub(follower.raft.LastContact()) > lease+lease/4
		})
		release()
		if err := <-written; err != nil || !leader.consensus.leads() || leader.raft.CurrentTerm() != term {
			t.Errorf("the write: %v; the leader of term %d is a %v in term %d", err, term, leader.raft.State(), leader.raft.CurrentTerm())
		}
	})
}

func TestALateOrderToStandForElectionDeposesNoLeader(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, earlier := c.leader(), c.follower()
		order := &raft.TimeoutNowRequest{RPCHeader: headerOf(earlier)}
		err := earlier.raftNet.TimeoutNow(raft.ServerID(leader.member), raft.ServerAddress(leader.address), order, new(raft.TimeoutNowResponse))
		if err == nil || !leader.consensus.leads() {
			t.Errorf("the order was answered with %v, and the leader is a %v", err, leader.raft.State())
		}
	})
}

// A leader ends with an entry that nobody else has, and with a damaged state. It comes back, takes
// a snapshot of its successor and keeps its log. The first append after the snapshot ends long
// before that entry, and carries a commit index beyond it.
func TestARebuiltNodeAppliesNoEntryThatWasNeverCommitted(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.TrailingLogs = 4 })
		var hashes []assertion.Hash
		more := func(entries int) {
			for range entries {
				hashes = append(hashes, write(t, c.leader(), len(hashes), 1)...)
			}
			c.waitEqual()
		}
		more(10)
		for _, n := range c.nodes {
			if err := n.snapshots.takeSnapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		more(raft.DefaultConfig().MaxAppendEntries + 10)
		old := c.deposeWith(1)
		for _, tables := range []string{"db-*/*.sst", "snapshots/*/*.sst"} {
			changeFiles(t, globbed(t, filepath.Join(c.configs[old].statePath(), tables)), half)
		}
		more(3)
		c.catchUp(old)
		mustAllHold(c, hashes)
	})
}

func headerOf(n *Node) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.member), Addr: []byte(n.address)}
}

// Raft would take a second member that asks from the first one's address for the same candidate.
func TestAVoteIsGivenOnceInATerm(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		c.waitEqual()
		first, second, voter := c.nodes[0], c.nodes[1], c.nodes[2]
		own := voter.consensus.lastLogPosition()
		request := raft.RequestVoteRequest{RPCHeader: headerOf(first), Term: own.Term + 10, LastLogIndex: own.Index + 100, LastLogTerm: own.Term, LeadershipTransfer: true}
		for _, candidate := range []*Node{first, second} {
			request.ID = []byte(candidate.member)
			var vote raft.RequestVoteResponse
			err := candidate.raftNet.RequestVote(raft.ServerID(voter.member), raft.ServerAddress(voter.address), &request, &vote)
			if vote.Granted != (candidate == first) {
				t.Errorf("%s asks for the vote: %+v, %v", candidate.id, vote, err)
			}
		}
	})
}

// A follower's log begins right after its snapshot, and the leader repeats appends from before
// that, because the answers were lost.
func TestAppendsThatASnapshotCoversCanBeRepeated(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.TrailingLogs = 0 })
		leader, follower := c.leader(), c.follower()
		write(t, leader, 0, 1)
		c.waitEqual()
		if err := follower.snapshots.takeSnapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
		_, snapshot := follower.consensus.logAndSnapshotPositions()
		write(t, leader, 1, 1)
		c.waitEqual()
		entries := make([]*raft.Log, snapshot.Index+2)
		for i := range entries[1:] {
			entries[i+1] = new(raft.Log)
			if err := leader.storage.logs.GetLog(uint64(i+1), entries[i+1]); err != nil {
				t.Fatal(err)
			}
		}
		again := &raft.InstallSnapshotRequest{Term: snapshot.Term, LastLogIndex: snapshot.Index, LastLogTerm: snapshot.Term}
		if verdict := follower.snapshotGuard.judgeInstall(again); verdict != haveIt {
			t.Errorf("the leader sends the same snapshot, and the verdict is %d", verdict)
		}
		at := snapshot.Index
		for name, test := range map[string]struct {
			previous logPosition
			entries  []*raft.Log
			want     bool
		}{
			"right after the snapshot":  {snapshot, entries[at+1:], true},
			"across the snapshot's end": {logPosition{}, entries[1:], true},
			"before the snapshot's end": {logPosition{}, entries[1:at], true},
			"after another entry":       {logPosition{snapshot.Term + 1, at}, entries[at+1:], false},
			"with another history":      {logPosition{snapshot.Term + 1, at - 1}, nil, false},
		} {
			request := &raft.AppendEntriesRequest{RPCHeader: headerOf(leader), Term: snapshot.Term, PrevLogEntry: test.previous.Index, PrevLogTerm: test.previous.Term, Entries: test.entries}
			var response raft.AppendEntriesResponse
			err := leader.raftNet.NetworkTransport.AppendEntries(raft.ServerID(follower.member), raft.ServerAddress(follower.member+"@"+follower.address), request, &response)
			if err != nil || response.Success != test.want {
				t.Errorf("an append %s: %+v, %v", name, response, err)
			}
		}
	})
}

// The entry that a leader with another history would replace is the first of the log.
func TestAServedEntryRightAfterTheSnapshotIsNotCut(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, func(_ int, cfg *Config) { cfg.TrailingLogs = 0 })
		n := c.leader()
		if err := n.snapshots.takeSnapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
		write(t, n, 0, 1)
		_, snapshot := n.consensus.logAndSnapshotPositions()
		if err := n.raftLog.DeleteRange(snapshot.Index+1, n.raft.LastIndex()+10); !errors.Is(err, cluster.ErrDiverged) {
			t.Errorf("removing the served entries: %v", err)
		}
	})
}

// A deposed leader has a long tail that was never committed, and its successor has only a
// snapshot for it, which ends within that tail.
func TestASnapshotThatEndsWithinAnUncommittedTailIsFollowedByAppends(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.TrailingLogs = 0 })
		hashes := write(t, c.leader(), 0, 5)
		c.waitEqual()
		old := c.deposeWith(20)
		hashes = append(hashes, write(t, c.leader(), 5, 5)...)
		c.waitEqual()
		for _, n := range c.up() {
			if err := n.snapshots.takeSnapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		hashes = append(hashes, write(t, c.leader(), 10, 5)...)
		c.catchUp(old)
		mustAllHold(c, hashes)
	})
}

// A node is killed after it has stored a snapshot, and before it has emptied its log.
func TestALogThatASnapshotHasReplacedIsDroppedAtTheStart(t *testing.T) {
	for name, tail := range map[string]uint64{"it ends before the snapshot": 0, "it has other entries": 4} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				c := startCluster(t, 1, func(_ int, cfg *Config) {
					cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLease = 100*time.Millisecond, 100*time.Millisecond, 100*time.Millisecond
				})
				hashes := write(t, c.leader(), 0, 5)
				if err := c.leader().snapshots.takeSnapshot(t.Context()); err != nil {
					t.Fatal(err)
				}
				_, snapshot := c.leader().consensus.logAndSnapshotPositions()
				c.halt(0)
				logs, err := raftlog.Open(c.configs[0].DataDir, c.configs[0].logOptions(""))
				if err != nil {
					t.Fatal(err)
				}
				err = logs.DeleteRange(snapshot.Index-1, snapshot.Index+10)
				for i := range tail {
					err = errors.Join(err, logs.StoreLog(&raft.Log{Index: snapshot.Index - 1 + i, Term: snapshot.Term - 1, Type: raft.LogNoop}))
				}
				if err := errors.Join(err, logs.Close()); err != nil {
					t.Fatal(err)
				}
				c.start(0)
				if first, _, err := c.nodes[0].storage.logs.Bounds(); err != nil || first != 0 && first <= snapshot.Index {
					t.Fatalf("the log begins at %d (%v), and the snapshot ends at %d", first, err, snapshot.Index)
				}
				mustAllHold(c, append(hashes, write(t, c.leader(), 5, 5)...))
			})
		})
	}
}

// Raft's flag for a transfer cannot be left set from outside in a repeatable way, so the test sets it.
func TestALeaderThatIsStuckInATransferStartsOver(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.WriteTimeout = time.Second })
		leader, stuck := c.leader(), c.follower()
		flag := reflect.ValueOf(stuck.raft).Elem().FieldByName("leaderState").FieldByName("leadershipTransferInProgress")
		atomic.StoreInt32((*int32)(flag.Addr().UnsafePointer()), 1)
		waitFor(t, func() bool {
			if leader.consensus.leads() {
				_ = leader.raft.LeadershipTransferToServer(raft.ServerID(stuck.member), raft.ServerAddress(stuck.address)).Error()
			}
			return errors.Is(stuck.Err(), ErrStartOver)
		})
	})
}

// deposeWith ends the leader with entries that no other node has, and lets the others go on.
func (c *testCluster) deposeWith(uncommitted int) (old int) {
	c.t.Helper()
	leader := c.leader()
	old = c.number(leader)
	others := []int{(old + 1) % 3, (old + 2) % 3}
	for _, i := range others {
		_ = c.nodes[i].raft.Shutdown().Error()
	}
	record, err := assertion.AppendEntry(nil, claimtest.Claim(1000))
	if err != nil {
		c.t.Fatal(err)
	}
	last := leader.raft.LastIndex()
	var proposals sync.WaitGroup
	for range uncommitted {
		proposals.Go(func() {
			leader.raft.Apply(fsm.EncodeWrite(fsm.FormatVersion, leader.clock.unixNow(), [][]byte{record}), 0)
		})
	}
	proposals.Wait()
	waitFor(c.t, func() bool { return leader.raft.LastIndex() >= last+uint64(uncommitted) })
	for i := range c.nodes {
		c.halt(i)
	}
	for _, i := range others {
		c.start(i)
	}
	return old
}

// catchUp starts a node, and again whenever it starts over, until it has applied what the leader has.
func (c *testCluster) catchUp(i int) {
	c.t.Helper()
	c.start(i)
	waitFor(c.t, func() bool {
		n := c.nodes[i]
		if err := n.divergence.err(); err != nil {
			c.t.Fatal(err)
		}
		if errors.Is(n.Err(), ErrStartOver) {
			c.halt(i)
			c.start(i)
			return false
		}
		return n.storage.fsm.AppliedIndex() >= c.leader().storage.fsm.AppliedIndex() && n.Ready(c.t.Context()).Ready
	})
}
