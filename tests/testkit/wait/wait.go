// Package wait is how tests wait: for a condition, never for a time to pass.
package wait

import (
	"testing"
	"time"
)

// patience bounds every wait. It is long because test machines are slow; a test
// that passes does not use it up.
const patience = 90 * time.Second

// For polls a condition until it holds. If it never does, the test fails and says
// what it waited for.
func For(t testing.TB, what string, condition func() bool) {
	t.Helper()
	began := time.Now()
	for !condition() {
		waited := time.Since(began)
		if waited > patience {
			t.Fatalf("waited %v in vain: %s", patience, what)
		}
		// Often at first, because some states pass. Later less often, because most conditions send requests.
		time.Sleep(min(max(waited/20, time.Millisecond), 50*time.Millisecond))
	}
}
