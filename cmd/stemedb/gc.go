package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// Most of a large heap is the index's blocks and memtables, which the collector does not look
// into, so under a third of Go's default headroom is enough. A small heap would then be collected
// many times a second, and requests wait during each collection, so it gets up to leastGarbage.
const (
	leastGarbagePercent = 30
	mostGarbagePercent  = 300
	leastGarbage        = 256 << 20
)

// boundGarbage paces the collector for the rest of the process, unless GOGC is set.
var boundGarbage = sync.OnceFunc(func() {
	if os.Getenv("GOGC") == "" {
		paceCollector(0)
	}
})

// paceCollector fits the headroom to the live heap, now and after each collection.
func paceCollector(current int) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	percent := garbagePercent(live[0].Value.Uint64())
	if percent != current { // a change stops the world
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), paceCollector, percent)
}

func garbagePercent(live uint64) int {
	const step = 10
	return int(min(max(100*leastGarbage/max(live, 1)/step*step, leastGarbagePercent), mostGarbagePercent))
}
