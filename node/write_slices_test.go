package node

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

func TestARevocationLetsOthersWriteAndANewLeaderFinishesIt(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		var slices atomic.Int32
		var dying atomic.Pointer[Node]
		c := startCluster(t, 3, func(_ int, cfg *Config) {
			id := cfg.NodeID
			cfg.beforeAppend = func() error {
				if n := dying.Load(); n != nil && n.id == id && n.storage.fsm.Jobs() > 0 && slices.Add(1) > 1 {
					return errors.New("the leader loses its disk after the first slice")
				}
				return nil
			}
		})
		const claims, inWrite = 1100, 100 // three slices
		for from := 0; from < claims; from += inWrite {
			write(t, c.leader(), from, inWrite)
		}
		leader, follower := c.leader(), c.follower()
		dying.Store(leader)
		revocation := &assertion.Revocation{AgentID: claimtest.Agent(0), Timestamp: 1, After: &assertion.LogPoint{}}
		revoked, err := leader.Write(t.Context(), cluster.Caller{}, &assertion.Admitted{Entry: revocation, Admission: assertion.Admission{Authority: "ops"}})
		if err != nil || revoked.Results[0].Outcome != cluster.Created {
			t.Fatalf("%+v, %v", revoked, err)
		}
		waitFor(t, func() bool { return slices.Load() > 1 })
		c.halt(c.number(leader))

		other := claimtest.ClaimBy(claimtest.Key("other"), 0)
		waitFor(t, func() bool {
			_, err := follower.Write(t.Context(), cluster.Caller{}, other)
			return err == nil
		})
		waitFor(t, func() bool { return c.up()[0].storage.fsm.Jobs()+c.up()[1].storage.fsm.Jobs() == 0 })
		c.waitEqual()
		view, err := follower.Read(t.Context(), cluster.Consistency{})
		if err != nil {
			t.Fatal(err)
		}
		defer view.Close()
		counting, _, _, err := view.Claims(assertion.Filter{}, claims, 2*claims)
		if err != nil || len(counting) != 1 || counting[0].Hash != other.ContentHash() {
			t.Errorf("%d claims count (%v), want only that of the other writer", len(counting), err)
		}
		if entries := view.Applied().Index - revoked.Index; entries < 3 {
			t.Errorf("the recount took %d log entries, want one for each slice", entries)
		}
	})
}
