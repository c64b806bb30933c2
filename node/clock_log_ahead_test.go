package node

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// knows reports whether a node finds a claim in the state that was known at a time.
func knows(t *testing.T, n *Node, at uint64, claim assertion.Hash) (bool, error) {
	t.Helper()
	view, err := n.Read(t.Context(), cluster.Consistency{KnownAt: &at})
	if err != nil {
		return false, err
	}
	defer view.Close()

	_, err = view.Get(claim)
	return err == nil, nil
}

func mustRefuseAfter(t *testing.T, n *Node, sound uint64) {
	t.Helper()
	for _, want := range []cluster.Consistency{{KnownAt: new(sound + 1)}, {KnownAt: new(n.LogTime())}, {Since: sound + 1}} {
		view, err := n.Read(t.Context(), want)
		if err == nil {
			view.Close()
		}
		if !errors.Is(err, cluster.ErrLogAhead) || !strings.Contains(err.Error(), fmt.Sprintf("(%d)", sound)) {
			t.Errorf("%s: %v, want a refusal that names %d", n.id, err, sound)
		}
	}
}

func TestRecentTimesAreRefusedWhileTheLogIsAhead(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, skews := startSkewed(t, 0)
		time.Sleep(5 * time.Second)
		first := write(t, c.nodes[0], 0, 1)[0]
		sound := c.nodes[0].clock.committedAt()

		time.Sleep(5 * time.Second)
		skews[0].Store(int64(time.Minute))
		write(t, c.nodes[0], 1, 1)
		skews[0].Store(0)
		later := write(t, c.nodes[0], 2, 1)[0]

		var last raft.Log
		if err := c.nodes[0].storage.logs.GetLog(c.nodes[0].raft.LastIndex(), &last); err != nil {
			t.Fatal(err)
		}
		if own, err := fsm.CommitTime(&last, 0); err != nil || own > uint64(time.Now().Unix()) {
			t.Errorf("the command is dated %d (%v), after its leader's clock", own, err)
		}

		for range 2 {
			mustRefuseAfter(t, c.nodes[0], sound)
			if known, err := knows(t, c.nodes[0], sound, first); !known {
				t.Errorf("the last sound commit is not known at its time: %v", err)
			}
			c.halt(0)
			c.start(0)
			c.leader()
		}

		time.Sleep(time.Minute)
		if known, err := knows(t, c.nodes[0], uint64(time.Now().Unix()), later); !known {
			t.Errorf("real time has caught up, and the later write is not known: %v", err)
		}
		if since := c.nodes[0].clock.logAheadSince.Load(); since != 0 {
			t.Errorf("the log still counts as ahead since %d", since)
		}
	})
}

// Its commits then have the times that pass after the correction.
func TestNoCommitBecomesSoundAfterClocksWereAheadForLong(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, skews := startSkewed(t, 40*time.Second, 40*time.Second, 40*time.Second)
		for i := range 25 {
			write(t, c.leader(), i, 1)
			time.Sleep(2 * time.Second)
		}
		for i := range skews {
			skews[i].Store(0)
		}
		time.Sleep(5 * time.Second)
		later := write(t, c.leader(), 100, 1)[0]

		time.Sleep(15 * time.Second)
		c.halt(0)
		c.start(0)
		c.leader()
		for _, n := range c.up() {
			if _, err := knows(t, n, uint64(time.Now().Unix())-10, later); !errors.Is(err, cluster.ErrLogAhead) {
				t.Errorf("%s: %v, want ErrLogAhead", n.id, err)
			}
		}

		time.Sleep(time.Minute)
		for _, n := range c.up() {
			if since, err := n.storage.logs.GetUint64([]byte(raftlog.KeyLogAhead)); since != 0 || err != nil {
				t.Errorf("%s: real time has caught up, and %d is still stored (%v)", n.id, since, err)
			}
		}
	})
}

func TestAStateThatIsBehindDoesNotEndTheLogBeingAhead(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, _ := startSkewed(t, 0)
		clock := &c.nodes[0].clock
		found := clock.committedAt() + 1
		clock.logAheadSince.Store(found)

		clock.watchLogTime()
		if since := clock.logAheadSince.Load(); since != found {
			t.Errorf("the log is ahead since %d, want %d", since, found)
		}
	})
}

func TestClocksThatAreNotFarOffNeverPutTheLogAhead(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, skews := startSkewed(t, 0, 0, 0)
		leader := slices.Index(c.nodes, c.leader())
		skews[leader].Store(int64(6 * time.Second))
		skews[(leader+1)%3].Store(int64(-6 * time.Second))
		time.Sleep(3 * clockInterval)

		before := write(t, c.leader(), 0, 1)[0]
		at := c.leader().clock.committedAt()
		time.Sleep(2 * time.Second)
		write(t, c.leader(), 1, 1)

		for _, n := range c.up() {
			if known, err := knows(t, n, at, before); !known {
				t.Errorf("%s does not know a write at its time: %v", n.id, err)
			}
		}
	})
}

func TestTheLogMayBeAheadByTenSeconds(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, _ := startSkewed(t, 0)
		now := uint64(time.Now().Unix())
		for logTime, want := range map[uint64][2]uint64{now - 5: {0, 0}, now + 10: {10, 0}, now + 11: {11, now}} {
			if seconds, soundUntil := c.nodes[0].clock.logAhead(logTime); [2]uint64{seconds, soundUntil} != want {
				t.Errorf("%d at %d: %d s ahead and sound until %d, want %v", logTime, now, seconds, soundUntil, want)
			}
		}
	})
}
