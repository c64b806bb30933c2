package search

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestIndexingGivesWayOnlyToWritesOnABusyMachine(t *testing.T) {
	for name, c := range map[string]struct {
		busy    bool
		writes  int // five in each second
		awaited uint64
		want    time.Duration
	}{
		"spare processors":  {false, 25, 0, batchInterval},
		"no writes":         {true, 0, 0, quietFor},
		"a burst of writes": {true, 25, 0, 5*time.Second + quietFor},
		"endless writes":    {true, 500, 0, longestYield},
		"a reader waits":    {true, 5, 1, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newStore(t)
			x, rested := &Index{store: s, wanted: c.awaited}, make(chan time.Duration)
			go func() {
				began := time.Now()
				x.yield(t.Context(), began.Add(batchInterval), func() bool { return c.busy })
				rested <- time.Since(began)
			}()
			time.Sleep(150 * time.Millisecond)
			for range c.writes {
				s.write()
				time.Sleep(200 * time.Millisecond)
			}
			if got := <-rested; got != c.want {
				t.Errorf("%s: rested for %v, want %v", name, got, c.want)
			}
		})
	}
}
