package search

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestIndexingGivesWayOnlyToWritesOnABusyMachine(t *testing.T) {
	for name, c := range map[string]struct {
		busy    bool
		writes  int // one in each batchInterval
		awaited uint64
		want    time.Duration
	}{
		"spare processors":  {false, 5, 0, batchInterval},
		"no writes":         {true, 0, 0, batchInterval},
		"a burst of writes": {true, 5, 0, 6 * batchInterval},
		"endless writes":    {true, 100, 0, longestYield},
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
			time.Sleep(batchInterval / 2)
			for range c.writes {
				s.write()
				time.Sleep(batchInterval)
			}
			if got := <-rested; got != c.want {
				t.Errorf("%s: rested for %v, want %v", name, got, c.want)
			}
		})
	}
}
