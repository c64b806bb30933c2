package convergence

import (
	"sort"
	"sync"
	"time"
)

// timelineLength is how many batches a timeline remembers. A busy node takes seconds to apply as many, and the
// leader asks about a commit within a report interval.
const timelineLength = 4096

// batch is some log entries that a node has applied together. Its times count from the stopwatch's start.
type batch struct {
	last         uint64 // log index
	began, ended time.Duration
}

// timeline remembers when this node applied its latest batches. Every write passes it, so it has its own lock
// and allocates nothing.
type timeline struct {
	mu      sync.Mutex
	ring    [timelineLength]batch
	count   int    // batches noted
	newest  uint64 // the last index of the newest one
	dropped uint64 // the last index of the newest one that has been overwritten
}

// note adds a batch, unless it brings nothing new.
func (t *timeline) note(b batch) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if b.last <= t.newest {
		return
	}

	slot := &t.ring[t.count%timelineLength]
	t.dropped = slot.last
	t.newest = b.last
	t.count++
	*slot = b
}

// find returns the batch with which the node reached a log index. forgotten says that this was too long ago.
func (t *timeline) find(index uint64) (b batch, applied, forgotten bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if index > t.newest {
		return batch{}, false, false
	}
	if index <= t.dropped {
		return batch{}, true, true
	}

	oldest := max(t.count-timelineLength, 0)
	nth := func(n int) batch { return t.ring[(oldest+n)%timelineLength] }
	return nth(sort.Search(t.count-oldest, func(n int) bool { return nth(n).last >= index })), true, false
}
