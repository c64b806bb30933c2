package costs

import (
	"math"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
)

// Unit is what a cost is counted in.
type Unit string

// The units.
const (
	Allocations Unit = "allocations" // objects on the heap
	Bytes       Unit = "bytes"       // on the heap, live or not
	KeysRead    Unit = "keys read"   // of the index, hidden ones included
	BytesRead   Unit = "bytes read"  // of those keys and their values
	BytesSent   Unit = "bytes sent"  // in a response
	ClaimsRead  Unit = "claims read" // to make the documents of search
	KeysWritten Unit = "keys written"
	Batches     Unit = "batches" // commits of the index
	Entries     Unit = "log entries"
	Syncs       Unit = "syncs" // waits for a disk
)

// slack is the part of a budget that a cost may vary by for no reason of ours, as
// with a release of Go.
func (u Unit) slack() float64 {
	switch u {
	case Allocations:
		return 0.02
	case Bytes:
		return 0.05
	}
	return 0
}

// slacken is how far below its budget, as a part of it, a cost may lie.
const slacken = 0.25

// Budget is what an operation may cost at most, in one unit.
type Budget struct {
	Operation string
	Unit      Unit
	Limit     float64
}

// fitting is the budget that a cost should have: whole, unless the cost is a share
// and small. Allocations that are a whole number are the same at every call, and
// have no slack, so that one more is noticed.
func fitting(measured float64, u Unit) float64 {
	limit := measured * (1 + u.slack())
	switch {
	case measured == math.Trunc(measured) && u == Allocations:
		return measured
	case measured == math.Trunc(measured):
		return math.Floor(limit)
	case measured < 100:
		return math.Ceil(limit*10) / 10
	}
	return math.Ceil(limit)
}

// budgetedGo is the version of Go for which the budgets of memory hold. The standard library of another allocates differently.
const budgetedGo = "go1.27"

// Check fails the test if what an operation has cost exceeds its budget, or lies so
// far below it that the budget no longer constrains it.
func Check(t testing.TB, operation string, u Unit, measured float64) {
	t.Helper()
	if (u == Allocations || u == Bytes) && !strings.HasPrefix(runtime.Version(), budgetedGo) {
		t.Logf("%s: %.6g %s, which have a budget only with %s", operation, measured, u, budgetedGo)
		return
	}

	for _, b := range budgets() {
		if b.Operation == operation && b.Unit == u {
			b.check(t, measured)
			return
		}
	}
	t.Errorf("tests/testkit/costs/budgets.go has no row for the %s of %q, which are %.6g: add one of %v", u, operation, measured, fitting(measured, u))
}

func (b Budget) check(t testing.TB, measured float64) {
	t.Helper()
	t.Logf("cost: %-52s %10.6g %-12s of %8.6g", b.Operation, measured, b.Unit, b.Limit)
	switch {
	case measured > b.Limit:
		t.Errorf("%s: %.6g %s, the budget is %.6g: find what made it dearer; if that is worth its price, raise the budget in tests/testkit/costs/budgets.go to %v",
			b.Operation, measured, b.Unit, b.Limit, fitting(measured, b.Unit))
	case measured < b.Limit*(1-slacken):
		t.Errorf("%s: %.6g %s, far below the budget of %.6g: keep the gain, lower the budget in tests/testkit/costs/budgets.go to %v",
			b.Operation, measured, b.Unit, b.Limit, fitting(measured, b.Unit))
	}
}

// Allocated counts the allocations of the whole process during one call of f.
func Allocated(f func()) float64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return float64(after.Mallocs - before.Mallocs)
}

// Rounds is how often CheckMemory counts: what else allocates in the process
// meanwhile is not in all of them.
const Rounds = 5

// CheckMemory checks the allocations and bytes of an operation. A call of f is of so
// many operations; it is called calls+1 times in each of the Rounds.
func CheckMemory(t testing.TB, operation string, calls, operations int, f func()) {
	t.Helper()
	if Race {
		t.Skip("the race detector allocates too, so this budget is only checked without it")
	}
	allocations, bytes := memory(calls, f)
	// The runtime allocates now and then by itself, which must not break a budget that is met exactly.
	allocations = math.Floor(allocations*10+1e-6) / 10
	Check(t, operation, Allocations, allocations/float64(operations))
	Check(t, operation, Bytes, bytes/float64(operations))
}

// keepPools makes whatever a call puts into a sync.Pool available to the next call. It stops the
// collector, which empties pools, and leaves one processor, because each has pools of its own.
func keepPools() (restore func()) {
	processors, percent := runtime.GOMAXPROCS(1), debug.SetGCPercent(-1)
	return func() {
		debug.SetGCPercent(percent)
		runtime.GOMAXPROCS(processors)
	}
}

// memory counts the allocations and bytes of one call of f, with pools filled.
func memory(calls int, f func()) (allocations, bytes float64) {
	defer keepPools()()
	allocations, bytes = math.Inf(1), math.Inf(1)
	for range Rounds {
		runtime.GC()
		f()
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for range calls {
			f()
		}
		runtime.ReadMemStats(&after)
		allocations = min(allocations, float64(after.Mallocs-before.Mallocs)/float64(calls))
		bytes = min(bytes, float64(after.TotalAlloc-before.TotalAlloc)/float64(calls))
	}
	return allocations, bytes
}
