package pace

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestWorkGivesWayToClientsOnABusyNodeButNotToItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var activity uint64
		var th Throttle
		for _, phase := range []struct {
			name                          string
			active, busy, awaited, paused bool
		}{
			{name: "busy without clients", busy: true},
			{name: "clients, and processors to spare", active: true},
			{name: "busy with clients", active: true, busy: true, paused: true},
			{name: "less busy since it pauses", active: true, paused: true},
			{name: "a request waits", active: true, busy: true, awaited: true},
			{name: "the clients have gone", busy: true},
		} {
			th.Busy, th.Awaited = func() bool { return phase.busy }, func() bool { return phase.awaited }
			th.Activity = func() uint64 {
				if phase.active {
					activity += activeClaims
				}
				return activity
			}
			steps := 0
			for range 2 { // the first second lets it notice the change
				th.Pacer.Paused, steps = 0, 0
				for began := time.Now(); time.Since(began) < time.Second; time.Sleep(time.Millisecond) {
					if err := th.Step(t.Context()); err != nil {
						t.Fatal(err)
					}
					steps++
				}
			}
			if paused := th.Pacer.Paused > 0; paused != phase.paused || steps < 100 {
				t.Errorf("%s: paused for %v of a second, and made %d steps", phase.name, th.Pacer.Paused, steps)
			}
		}
	})
}

func TestWorkThatAsksSeldomSeesAtOnceThatTheClientsHaveGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var activity uint64
		th := Throttle{Activity: func() uint64 { return activity }, Busy: func() bool { return true }}
		for i, step := range []struct {
			claims uint64
			want   bool
		}{{5000, false}, {5000, true}, {0, false}, {3 * activeClaims, false}, {20 * activeClaims, true}} {
			activity += step.claims
			if got := th.GivesWay(); got != step.want {
				t.Errorf("step %d: after %d claims in two seconds, it gives way: %t", i, step.claims, got)
			}
			time.Sleep(2 * time.Second)
		}
	})
}
