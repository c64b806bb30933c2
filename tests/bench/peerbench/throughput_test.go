package peerbench

import (
	"maps"
	"testing"
)

func TestPuttingWorkOffRaisesOnlyTheRateOfABurst(t *testing.T) {
	for _, putOff := range []float64{1, 5, 8} {
		e := effort{records: 10_000, loadSeconds: 10 - putOff, catchUpSeconds: putOff, before: []float64{50, 1, 2}, after: []float64{51, 4, 4}}
		got := map[metric]float64{}
		note := func(m metric, value float64) { got[m] = value }
		e.reportRates(batchesOf100, note)
		e.reportCosts(batchesOf100, note)
		want := map[metric]float64{
			rateOf(batchesOf100): 1000, burstOf(batchesOf100): 10_000 / e.loadSeconds, busiestOf(batchesOf100): 300, costOf(batchesOf100): 600,
		}
		if !maps.Equal(got, want) {
			t.Errorf("with %g s put off: %v, want %v", putOff, got, want)
		}
	}
}
