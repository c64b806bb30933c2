package node

import (
	"fmt"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// tanks is how many questions updateTanks writes to.
const tanks = 20

func mustStore(t *testing.T, n *Node, entries ...assertion.Entry) {
	t.Helper()
	if _, err := n.Write(t.Context(), cluster.Caller{}, entries...); err != nil {
		t.Fatal(err)
	}
}

// updateTanks restates each of the questions once a second. It must run in simulated time.
func updateTanks(t *testing.T, n *Node, seconds int) {
	t.Helper()
	for range seconds {
		var updates []assertion.Entry
		for i := range tanks {
			updates = append(updates, expirytest.Update(fmt.Sprint("tank/", i), 1, n.clock.unixNow()))
		}
		mustStore(t, n, updates...)
		time.Sleep(time.Second)
	}
}

func keepFor(t *testing.T, n *Node, seconds uint64) {
	t.Helper()
	mustStore(t, n, &assertion.Expiry{Seconds: seconds, Horizon: n.clock.unixNow() - seconds})
}

func expiryOf(t *testing.T, n *Node) expiry.State {
	t.Helper()
	view, err := n.storage.fsm.View()
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()
	return view.Expiry()
}

func TestExpiryGoesOnAfterAChangeOfLeaderAndARestart(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		keepFor(t, c.follower(), 10)
		updateTanks(t, c.leader(), 20)
		if expiryOf(t, c.leader()).Expired == 0 {
			t.Fatal("nothing has expired during the updates")
		}

		first := c.number(c.leader())
		c.halt(first)
		updateTanks(t, c.leader(), 10)
		c.start(first)
		c.waitReady()

		time.Sleep(30 * time.Second)
		c.waitEqual()
		for _, n := range c.up() {
			if _, _, count := n.storage.fsm.Current(); count != 2*tanks || expiryOf(t, n).Expired != 28*tanks {
				t.Errorf("%s holds %d claims, and its state is %+v", n.id, count, expiryOf(t, n))
			}
		}
	})
}

func TestClocksThatJumpAheadExpireNothingAtOnce(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c, ahead := startSkewed(t, 0)
		n := c.leader()
		keepFor(t, n, 100)
		updateTanks(t, n, 10)

		ahead[0].Store(int64(365 * 24 * time.Hour))
		time.Sleep(30 * time.Second)
		if state := expiryOf(t, n); state.Expired != 0 {
			t.Errorf("30 seconds after the jump, the state is %+v", state)
		}

		time.Sleep(60 * time.Second)
		if state := expiryOf(t, n); state.Expired != 8*tanks {
			t.Errorf("90 seconds after the jump, the state is %+v", state)
		}
	})
}

func TestExpiryReportsItsLagWhileItIsPaused(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		n := startCluster(t, 1, nil).leader()
		lag := func() float64 { return gathered(t, n)["stemedb_expiry_lag_seconds"] }
		keepFor(t, n, 10)
		mustStore(t, n, &assertion.Expiry{Pause: true})
		updateTanks(t, n, 5)

		time.Sleep(55 * time.Second)
		if got := lag(); got < 45 || got > 50 || expiryOf(t, n).Expired != 0 {
			t.Errorf("after a pause of a minute, the lag is %v and the state %+v", got, expiryOf(t, n))
		}

		keepFor(t, n, 10)
		waitFor(t, func() bool { return expiryOf(t, n).Expired == 3*tanks && lag() == 0 })
	})
}
