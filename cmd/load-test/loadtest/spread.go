package loadtest

import (
	"fmt"
	"slices"
)

// Spread is the range of a figure over the parts of a run.
type Spread struct {
	Least float64 `json:"least"`
	Most  float64 `json:"most"`
	Count int     `json:"count"`
	// Parts says what is counted: rounds or windows.
	Parts string `json:"parts"`
}

// String describes the spread, which may be nil.
func (s *Spread) String() string {
	if s == nil {
		return "measured once"
	}
	return fmt.Sprintf("%s to %s in %d %s", number(s.Least), number(s.Most), s.Count, s.Parts)
}

// spreadOf returns nil for fewer than two values.
func spreadOf(values []float64, parts string) *Spread {
	if len(values) < 2 {
		return nil
	}
	return &Spread{Least: slices.Min(values), Most: slices.Max(values), Count: len(values), Parts: parts}
}

// ratioSpread compares the two latencies within each round.
func ratioSpread(more, less []float64) *Spread {
	var ratios []float64
	for i := range min(len(more), len(less)) {
		ratios = append(ratios, more[i]/less[i])
	}
	return spreadOf(ratios, "rounds")
}

// p99Spread leaves out the windows in which no operation ended, since they have no p99.
func (m *Measurement) p99Spread() *Spread {
	var p99s []float64
	for _, w := range m.Series {
		if w.P99 > 0 {
			p99s = append(p99s, w.P99)
		}
	}
	return spreadOf(p99s, "windows")
}

func (m *Measurement) rateSpread() *Spread {
	var rates []float64
	for _, w := range m.Series {
		rates = append(rates, w.PerSecond)
	}
	return spreadOf(rates, "windows")
}
