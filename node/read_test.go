package node

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// What was known at a time does not change when more becomes known, also in a
// cluster where nothing is written between; a time that has not come is refused.
func TestKnownAtIsFinal(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		write(t, c.leader(), 0, 5)
		then := uint64(time.Now().Unix())
		count := func(n *Node) int {
			t.Helper()
			view, err := n.Read(t.Context(), cluster.Consistency{Level: cluster.Local, KnownAt: &then})
			if err != nil {
				t.Fatal(err)
			}
			defer view.Close()
			if view.Applied().CommittedAt <= then {
				t.Fatalf("the log's time is %d, the read's %d", view.Applied().CommittedAt, then)
			}
			return counted(t, view)
		}
		before := count(c.follower()) // waits until the second is over, and moves the log's time on
		write(t, c.leader(), 5, 5)
		for _, n := range c.up() {
			if after := count(n); after != before || before != 5 {
				t.Errorf("%s: %d claims, then %d", n.id, before, after)
			}
		}
		future := then + 3600
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		if _, err := c.leader().Read(ctx, cluster.Consistency{KnownAt: &future}); !errors.Is(err, cluster.ErrFutureState) {
			t.Errorf("a read of the future: %v", err)
		}
	})
}

func counted(t *testing.T, view *index.View) (n int) {
	t.Helper()
	it := view.Scan(assertion.Filter{})
	for it.Next() {
		n++
	}
	if err := it.Close(); err != nil {
		t.Fatal(err)
	}
	return n
}

func TestOnlyContentWaitsForAnErasureThatTheNodeLacks(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		n := startCluster(t, 1, nil).leader()
		wait.For(t, "the node has caught up", n.replayer.hasCaughtUp)
		n.replayer.heardErasure.Store(1_000_000)
		ctx, cancel := context.WithCancel(t.Context())
		cancel() // so whatever waits fails

		if _, err := n.Read(ctx, cluster.Consistency{Level: cluster.Local}); !errors.Is(err, cluster.ErrMinIndex) {
			t.Errorf("a local read: %v", err)
		}
		view, err := n.ReadAccess(ctx)
		if err != nil {
			t.Fatal(err)
		}
		view.Close()
	})
}
