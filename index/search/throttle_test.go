package search

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestBacklogGivesWayToClientsOnABusyMachine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var activity uint64
		var th throttle
		for _, phase := range []struct {
			name                         string
			active, busy, urgent, paused bool
		}{
			{name: "busy without clients", busy: true},
			{name: "clients, and processors to spare", active: true},
			{name: "busy with clients", active: true, busy: true, paused: true},
			{name: "less busy since it pauses", active: true, paused: true},
			{name: "a search waits", active: true, busy: true, urgent: true},
			{name: "the clients have gone", busy: true},
		} {
			th.busy, th.urgent = func() bool { return phase.busy }, func() bool { return phase.urgent }
			th.activity = func() uint64 {
				if phase.active {
					activity += activeClaims
				}
				return activity
			}
			for range 2 { // the first second lets it notice the change
				th.pacer.Paused = 0
				for began := time.Now(); time.Since(began) < time.Second; time.Sleep(time.Millisecond) {
					if err := th.step(t.Context()); err != nil {
						t.Fatal(err)
					}
				}
			}
			if paused := th.pacer.Paused > 0; paused != phase.paused {
				t.Errorf("%s: paused for %v of a second", phase.name, th.pacer.Paused)
			}
		}
	})
}
