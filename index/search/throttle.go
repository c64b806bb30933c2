package search

import (
	"context"
	"runtime"

	"github.com/stemedb/stemedb/internal/pace"
)

// maxLanes bounds the goroutines that index a backlog, each of which holds a batch in memory.
const maxLanes = 4

// NoteRead tells the index of a client's read, so that indexing can give way to it.
func (x *Index) NoteRead() { x.reads.Add(1) }

// activity grows with each read of a client and with each new claim.
func (x *Index) activity(ctx context.Context) uint64 { return x.reads.Load() + x.storedClaims(ctx) }

func (x *Index) newThrottle(ctx context.Context, urgent func() bool) *pace.Throttle {
	return &pace.Throttle{Activity: func() uint64 { return x.activity(ctx) }, Awaited: urgent}
}

// laneCount decides, round by round, how many goroutines index a backlog.
type laneCount struct {
	looked bool
	seen   uint64 // the activity before the last round
}

// next gives a backlog all processors if a search waits for it, or if clients have left the node
// alone during the last round.
func (l *laneCount) next(activity uint64, awaited bool) int {
	alone := l.looked && activity < l.seen+fewClaims
	if l.looked, l.seen = true, activity; alone || awaited {
		return min(runtime.GOMAXPROCS(0), maxLanes)
	}
	return 1
}
