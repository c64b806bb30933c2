package sim

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/internal/load/pace"
)

// aftermath is how long the clock runs on after a test, for goroutines that nobody waits for, such as
// the probes of memberlist.
const aftermath = time.Minute

// hideLoad keeps the load of the real machine from slowing simulated nodes. All gauges share a reading
// until their clock has passed its time, and simulated clocks, which begin in the year 2000, never reach
// that of a reading from outside a bubble.
var hideLoad = sync.OnceFunc(func() { pace.NewGauge() })

// Run runs a test in simulated time. Neither t nor a test around it may be parallel. The test cannot
// have subtests, so a table calls Run in each of its own.
func Run(t *testing.T, test func(t *testing.T)) {
	t.Helper()
	RunWithLimit(t, longestComputation, test)
}

// RunWithLimit is Run with another limit on the CPU time that the test may use while the clock stands still.
// A test with little data finds a busy loop sooner with a low one.
func RunWithLimit(t *testing.T, limit time.Duration, test func(t *testing.T)) {
	t.Helper()
	t.Setenv("SIMULATED_TEST", t.Name()) // nothing reads it, but Setenv refuses parallel tests
	hideLoad()

	// Few goroutines can run at any simulated moment, so more processors would mostly wake each other.
	processors := runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(processors)

	emptyPools()
	defer emptyPools()

	dog := startWatchdog(t.Name(), limit)
	defer dog.stop()

	synctest.Test(t, func(t *testing.T) {
		stopTicking := dog.tickInBubble()
		t.Cleanup(func() { // the first cleanup runs last
			time.Sleep(aftermath)
			stopTicking()
		})
		test(t)
	})
}

// emptyPools drops what every sync.Pool holds, which takes two collections.
func emptyPools() {
	runtime.GC()
	runtime.GC()
}
