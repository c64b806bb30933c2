package costs

import (
	"strings"
	"sync/atomic"
	"testing"
)

func TestGrowthInAnyUnitFails(t *testing.T) {
	small := Work{KeysRead: 100, Allocations: 1000, Bytes: 100_000}
	for want, large := range map[string]Work{
		"":            {KeysRead: 150, Allocations: 1500, Bytes: 150_000},
		"keys read":   {KeysRead: 200, Allocations: 1000, Bytes: 100_000},
		"allocations": {KeysRead: 100, Allocations: 2000, Bytes: 100_000},
		"bytes":       {KeysRead: 100, Allocations: 1000, Bytes: 200_000},
	} {
		got := &verdict{TB: t}
		CheckGrowth(got, "a read", small, large)
		if failure := strings.Join(got.errors, ""); (failure == "") != (want == "") || !strings.Contains(failure, want) {
			t.Errorf("%v: %q, want a failure about %q", large, failure, want)
		}
	}
}

func TestMeasureLeavesOutTheFirstCall(t *testing.T) {
	var keys atomic.Int64
	var kept [][]byte
	got := Measure(&keys, func() {
		if kept == nil {
			keys.Add(1000)
		}
		keys.Add(7)
		kept = append(kept, make([]byte, 1<<20))
	})
	if got[KeysRead] != 7 || got[Allocations] < 1 || got[Bytes] < 1<<20 {
		t.Errorf("the work is %v", got)
	}
}
