package syncspeed

import (
	"slices"
	"sync"
	"time"
)

const (
	// A Meter looks at the last few syncs of each kind, as long as they are recent.
	meterSyncs  = 5
	meterMemory = 10 * time.Second
)

// Kind is what was synced.
type Kind int

// Appends show what writes wait for. Probes go on when nothing is written.
const (
	Append Kind = iota
	Probe
	kinds
)

// Meter measures the syncs of one node. The zero value is ready, and safe for concurrent use.
type Meter struct {
	mu     sync.Mutex
	recent [kinds][]sample
}

type sample struct {
	took  time.Duration
	ended time.Time
}

// Note records a sync that has ended.
func (m *Meter) Note(kind Kind, began, ended time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.recent[kind]) == meterSyncs {
		m.recent[kind] = slices.Delete(m.recent[kind], 0, 1)
	}
	m.recent[kind] = append(m.recent[kind], sample{ended.Sub(began), ended})
}

// Typical is the median of the recent syncs of the slower kind, or 0 if too few are known.
func (m *Meter) Typical(now time.Time) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return max(median(m.recent[Append], now), median(m.recent[Probe], now))
}

// median takes the lower of two middle values, so that a single sync never decides it.
func median(samples []sample, now time.Time) time.Duration {
	var times []time.Duration
	for _, s := range samples {
		if now.Sub(s.ended) <= meterMemory {
			times = append(times, s.took)
		}
	}
	if len(times) < 2 {
		return 0
	}
	slices.Sort(times)
	return max(times[(len(times)-1)/2], time.Microsecond)
}
