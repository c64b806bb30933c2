package node

import (
	"context"
	"sync"
	"time"
)

// routeRetry is the pause before something is tried again at the leader when no
// news of one comes; raft gives none when a follower learns of an old leader anew.
const routeRetry = 20 * time.Millisecond

// awaitLeaderChange waits for news of the leader on a channel of leaderWatch.changed,
// at most for routeRetry. It reports whether ctx goes on.
func awaitLeaderChange(ctx context.Context, changed <-chan struct{}) bool {
	select {
	case <-changed:
		return true
	case <-time.After(routeRetry):
		return true
	case <-ctx.Done():
		return false
	}
}

// broadcast wakes every waiter each time something changed.
type broadcast struct {
	mu sync.Mutex
	ch chan struct{}
}

func newBroadcast() *broadcast { return &broadcast{ch: make(chan struct{})} }

// changed returns a channel that closes at the next notify. Take it before
// looking at the state, so that no change is missed.
func (b *broadcast) changed() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.ch
}

func (b *broadcast) notify() {
	b.mu.Lock()
	defer b.mu.Unlock()
	close(b.ch)
	b.ch = make(chan struct{})
}
