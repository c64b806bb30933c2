package httpapi

import "testing"

func TestWatchesLeaveConnectionsForOtherRequests(t *testing.T) {
	for connections, want := range map[int]int{1: 1, 330: 165, DefaultMaxConnections: maxWatches} {
		if got := watchesFor(connections); got != want {
			t.Errorf("%d connections allow %d watches, want %d", connections, got, want)
		}
	}
}
