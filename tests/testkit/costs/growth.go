package costs

import (
	"math"
	"runtime"
	"sync/atomic"
	"testing"
)

// Work is what an operation has cost in each unit.
type Work map[Unit]float64

// Measure returns the least that a call of f costs, once a first call has filled pools and caches. f adds the
// keys that it reads to a counter.
func Measure(keys *atomic.Int64, f func()) Work {
	const calls = 3
	defer keepPools()()
	least := Work{KeysRead: math.Inf(1), Allocations: math.Inf(1), Bytes: math.Inf(1)}
	f()
	for range calls {
		var before, after runtime.MemStats
		keys.Store(0)
		runtime.ReadMemStats(&before)
		f()
		runtime.ReadMemStats(&after)
		least[KeysRead] = min(least[KeysRead], float64(keys.Load()))
		least[Allocations] = min(least[Allocations], float64(after.Mallocs-before.Mallocs))
		least[Bytes] = min(least[Bytes], float64(after.TotalAlloc-before.TotalAlloc))
	}
	return least
}

// mostAfterGrowth is what an operation may cost on a larger database. That leaves room for bisections, longer
// names and deeper trees, and is far below the tenfold cost of a scan.
func mostAfterGrowth(small float64, u Unit) float64 {
	const factor = 1.5
	switch u {
	case Allocations:
		return factor*small + 100
	case Bytes:
		return factor*small + 32<<10
	}
	return factor*small + 16
}

// CheckGrowth fails the test if an operation costs clearly more on a database that is ten times as large.
func CheckGrowth(t testing.TB, operation string, small, large Work) {
	t.Helper()
	t.Logf("cost: %-84s %5.0f → %5.0f keys read, %6.0f → %6.0f allocations, %7.0f → %7.0f bytes", operation,
		small[KeysRead], large[KeysRead], small[Allocations], large[Allocations], small[Bytes], large[Bytes])
	if u, grown := grownUnit(small, large); grown {
		t.Errorf("%s: %.0f %s, but %.0f on a database ten times as large: read only what the answer needs, or declare why it has to go through everything",
			operation, small[u], u, large[u])
	}
}

// MeasureAgainIfGrown measures an operation on both databases. Memory can only be counted for the whole
// process, in which many reads may make the store compact its files. And a page of the table sometimes reads
// one batch of rows more. Such things come and go, while a real growth stays, so both costs are
// measured again for a while if the second is too high.
func MeasureAgainIfGrown(onSmall, onLarge func() Work) (small, large Work) {
	const attempts = 30
	for range attempts {
		small = onSmall()
		large = onLarge()
		if _, grown := grownUnit(small, large); !grown {
			break
		}
	}
	return small, large
}

// grownUnit returns the first unit in which an operation costs too much on the larger database.
func grownUnit(small, large Work) (unit Unit, grown bool) {
	for _, u := range []Unit{KeysRead, Allocations, Bytes} {
		if large[u] > mostAfterGrowth(small[u], u) {
			return u, true
		}
	}
	return unit, false
}
