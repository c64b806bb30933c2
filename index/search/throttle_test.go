package search

import (
	"runtime"
	"testing"
)

func TestABacklogTakesAllProcessorsOnlyIfNobodyElseWantsThem(t *testing.T) {
	all := min(runtime.GOMAXPROCS(0), maxLanes)
	var lanes laneCount
	for _, round := range []struct {
		name     string
		activity uint64
		awaited  bool
		want     int
	}{
		{"nothing is known of clients yet", 0, false, 1},
		{"there are none", 1, false, all},
		{"clients read and write", 100, false, 1},
		{"one of them waits for the index", 200, true, all},
		{"they have gone", 200, false, all},
	} {
		if got := lanes.next(round.activity, round.awaited); got != round.want {
			t.Errorf("%s: %d lanes, want %d", round.name, got, round.want)
		}
	}
}
