package suite

import (
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/costs"
)

// NoRace marks a test that is too slow for the race detector, which makes it ten times as slow. It is for
// tests that are about sizes or many inputs, and not about goroutines.
func NoRace(t testing.TB, why Reason) {
	t.Helper()
	if costs.Race {
		t.Skipf("%s, so it runs only without the race detector", why)
	}
}

// SlowRace marks a test that needs the race detector, but takes ten seconds or more under it.
// `make test-race` leaves it to `make test-race-rest`.
func SlowRace(t testing.TB) {
	t.Helper()
	if costs.Race && testing.Short() {
		t.Skip(Slow.RunBy("test-race-rest"))
	}
}
