package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

// openData opens the state and the log of a node that is down.
func (c *testCluster) openData(i int) (state *fsm.FSM, logs *raftlog.Store, closeBoth func()) {
	c.t.Helper()
	cfg := &c.configs[i]
	state, err := fsm.Open(cfg.statePath(), cfg.Offline().State)
	if err != nil {
		c.t.Fatal(err)
	}
	if logs, err = raftlog.Open(cfg.DataDir, cfg.logOptions("")); err != nil {
		c.t.Fatal(err)
	}
	return state, logs, func() {
		if err := errors.Join(logs.Close(), state.Close()); err != nil {
			c.t.Error(err)
		}
	}
}

// pretend makes a node that is down hold an entry at the end of its log and in its state
// that no other node has, as if it had been acknowledged and the others had lost it. It
// returns the claim in it.
func (c *testCluster) pretend(i, number int) assertion.Hash {
	c.t.Helper()
	state, logs, closeBoth := c.openData(i)
	defer closeBoth()
	record, err := assertion.AppendEntry(nil, claimtest.Claim(number))
	if err != nil {
		c.t.Fatal(err)
	}
	var last raft.Log
	at, err := logs.LastIndex()
	if err == nil {
		err = logs.GetLog(at, &last)
	}
	if err != nil {
		c.t.Fatal(err)
	}
	entries := []*raft.Log{{Index: at + 1, Term: last.Term, Data: fsm.EncodeWrite(state.Format(), uint64(time.Now().Unix()), [][]byte{record})}}
	if err := logs.StoreLogs(entries); err != nil {
		c.t.Fatal(err)
	}
	if err := raftlog.Each(logs, state.AppliedIndex()+1, func(entry *raft.Log) error {
		return state.ApplyBatch([]*raft.Log{entry})[0].(*fsm.Response).Err
	}); err != nil {
		c.t.Fatal(err)
	}
	return claimtest.Claim(number).ContentHash()
}

// mustBeRebuilt waits until a node wants to start over, which it does with the data of
// the others. What it had is set aside.
func (c *testCluster) mustBeRebuilt(i int, only assertion.Hash) {
	c.t.Helper()
	n := c.nodes[i]
	select {
	case <-n.Failure():
	case <-time.After(30 * time.Second):
		c.t.Fatalf("%s goes on: %v, %+v", n.id, n.divergence.err(), n.Ready(c.t.Context()))
	}
	if err := n.Err(); !errors.Is(err, ErrStartOver) || !errors.Is(err, cluster.ErrDiverged) {
		c.t.Fatalf("%s ended with %v", n.id, err)
	}
	if _, err := n.Read(c.t.Context(), cluster.Consistency{Level: cluster.Local}); !errors.Is(err, cluster.ErrDiverged) {
		c.t.Errorf("%s answers with the history that only it has: %v", n.id, err)
	}
	ctx, cancel := context.WithTimeout(c.t.Context(), 10*time.Second)
	defer cancel()
	if err := n.Stop(ctx); err != nil {
		c.t.Fatal(err)
	}
	c.start(i)
	folders, err := identity.Asides(c.configs[i].DataDir)
	if err != nil || len(folders) != 1 {
		c.t.Fatalf("set aside are %v, %v", folders, err)
	}
	aside := Config{DataDir: filepath.Join(c.configs[i].DataDir, folders[0])}
	if reason, err := os.ReadFile(filepath.Join(aside.DataDir, "REASON")); err != nil || !strings.Contains(string(reason), "entry") {
		c.t.Errorf("the reason is %q, %v", reason, err)
	}
	if err := recovery.Read(aside.Offline(), func(view *index.View) error { _, err := view.Get(only); return err }); err != nil {
		c.t.Errorf("what only %s had is lost: %v", n.id, err)
	}
}

// A node whose applied entries the cluster does not have notices it by their term, at the
// first entry that is to be cut.
func TestAHistoryThatWasCutIsNoticedByTerm(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		hashes := write(t, c.leader(), 0, 20)
		c.waitEqual()
		odd := c.number(c.leader())
		c.halt(odd)
		hashes = append(hashes, write(t, c.up()[0], 100, 5)...) // of a new leader
		only := c.pretend(odd, 900)
		c.start(odd)
		c.mustBeRebuilt(odd, only)
		c.waitReady()
		c.waitEqual()
		mustHold(t, c.nodes[odd], cluster.Consistency{}, hashes)
	})
}

// Where the terms are the same, as when two nodes led in one, the states tell.
func TestAHistoryThatWasCutIsNoticedByItsDigest(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		write(t, c.leader(), 0, 20)
		c.waitEqual()
		odd := c.number(c.follower())
		c.halt(odd)
		hashes := write(t, c.leader(), 100, 1)
		only := c.pretend(odd, 900)
		c.start(odd)
		c.mustBeRebuilt(odd, only)
		c.waitReady()
		c.waitEqual()
		mustHold(t, c.nodes[odd], cluster.Consistency{}, hashes)
	})
}

// Where the others are no majority without it, it neither answers nor gives up what it
// has: it says who has what, and waits.
func TestAHistoryThatWasCutIsKeptUntilAMajorityHasAnother(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		write(t, c.leader(), 0, 20)
		c.waitEqual()
		odd := c.number(c.leader())
		c.halt(odd)
		other := c.leader()
		write(t, other, 100, 5)
		c.waitEqual()
		missing := c.number(c.follower())
		c.halt(missing)
		only := c.pretend(odd, 900)
		c.start(odd)
		n := c.nodes[odd]
		waitFor(t, func() bool { // not before the two agree on a leader
			h := n.divergence.err()
			return h != nil && strings.Contains(h.Error(), "these do: "+other.id+".")
		})
		if _, err := n.Read(t.Context(), cluster.Consistency{Level: cluster.Local}); !errors.Is(err, cluster.ErrDiverged) {
			t.Errorf("a read: %v", err)
		}
		if _, err := n.Write(t.Context(), cluster.Caller{}, claimtest.Claim(901)); !errors.Is(err, cluster.ErrDiverged) {
			t.Errorf("a write: %v", err)
		}
		if r := n.Ready(t.Context()); r.Ready || n.Health().Status != "diverged" || n.consensus.leads() {
			t.Errorf("%+v, %+v", r, n.Health())
		}
		c.start(missing)
		c.mustBeRebuilt(odd, only)
		c.waitReady()
		c.waitEqual()
	})
}

// A leader that has another state than the others is told to stop. If the next leader
// says that nothing is wrong, it serves again.
func TestALeaderWithAnotherHistoryHandsOver(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		hashes := write(t, c.leader(), 0, 20)
		c.waitEqual()
		n := c.leader()
		last := n.consensus.lastLogPosition()
		n.divergence.markDiverged(identity.Divergence{Index: last.Index, Term: last.Term, Reason: "somebody says so"})
		waitFor(t, func() bool {
			leader := c.leaderOrNil()
			return leader != nil && leader != n && n.divergence.err() == nil
		})
		c.waitReady()
		mustHold(t, n, cluster.Consistency{}, hashes)
	})
}

// Of two voters neither is a majority: an operator says which of them counts.
func TestOfTwoHistoriesAnOperatorChooses(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 2, nil)
		write(t, c.leader(), 0, 20)
		c.waitEqual()
		c.halt(0)
		c.halt(1)
		only := []assertion.Hash{c.pretend(0, 900), c.pretend(1, 901)}
		c.start(0)
		c.start(1)
		waitFor(t, func() bool { return c.leaderOrNil() != nil })
		odd := c.number(c.follower())
		waitFor(t, func() bool {
			err := c.nodes[odd].divergence.err()
			return err != nil && strings.Contains(err.Error(), "these do: "+c.leader().id+".")
		})
		change(t, c.leader(), transport.ActionDemote, c.nodes[odd].id)
		c.mustBeRebuilt(odd, only[odd])
		waitFor(t, func() bool { // the leader has not heard of it at first
			_, err := c.leader().ChangeMembers(t.Context(), MemberRequest{Action: transport.ActionPromote, NodeID: c.nodes[odd].id})
			return err == nil
		})
		c.waitReady()
		c.waitEqual()
		mustHold(t, c.nodes[odd], cluster.Consistency{Level: cluster.Local}, only[1-odd:2-odd])
	})
}
