package node

import (
	"context"
	"sync"
	"time"
)

// idleAfter is how long nothing must have happened until a node is idle, and the longest pause of its loops then.
const idleAfter = 2 * time.Second

// idleWatch slows down the loops of a node that is Alone while nothing happens. No other node waits for its
// reports, and waking up is most of what an idle process costs. Other nodes have none, and never wait.
type idleWatch struct {
	state interface {
		AppliedIndex() uint64
		WaitApplied(ctx context.Context, index uint64) error
	}
	// busy reports whether there is work that goes on without new log entries.
	busy func() bool

	mu       sync.Mutex
	applied  uint64
	activeAt time.Time
}

// wait returns at once unless the node is idle, and otherwise when an entry is applied or the pause ends.
func (w *idleWatch) wait(ctx context.Context) {
	if w == nil {
		return
	}
	applied, quiet := w.observe()
	if quiet < idleAfter {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, idleAfter-quiet%idleAfter) // so that all loops wake together
	defer cancel()
	_ = w.state.WaitApplied(ctx, applied+1) // the caller's loop goes on in any case
}

// observe returns the applied index, and for how long nothing has happened.
func (w *idleWatch) observe() (applied uint64, quiet time.Duration) {
	busy := w.busy()
	w.mu.Lock()
	defer w.mu.Unlock()
	applied = w.state.AppliedIndex()
	if busy || applied != w.applied {
		w.applied = applied
		w.activeAt = time.Now()
	}
	return applied, time.Since(w.activeAt)
}
