package node

import (
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

// recentSuccess is how long a success shows that the cluster works. It is about the time that a follower takes to miss its leader.
const recentSuccess = time.Second

// lastSuccess is when the cluster last served a queue of requests. It tells a queue that is too long from one that
// stands still, since the two need different remedies.
type lastSuccess struct {
	mu sync.Mutex
	at time.Time
}

// note takes the result of a step of the queue.
func (l *lastSuccess) note(err error) {
	if err != nil {
		return
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.at = time.Now()
}

// causeOfWait returns why a request that joined the queue at the given time is still in it: ErrOverloaded if others
// are being served, and otherwise ErrNoLeader.
func (l *lastSuccess) causeOfWait(joined time.Time) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.at.After(joined) && time.Since(l.at) < recentSuccess {
		return cluster.ErrOverloaded
	}
	return cluster.ErrNoLeader
}
