package transport

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// An append with more entries or bytes than these is a batch already, or catches up.
	fewEntries, fewBytes = 32, 32 << 10
	// hurryFor is how long nothing is gathered after a follower has asked the leader for a client.
	hurryFor = time.Second
)

// appendPace lets followers take a stream of small entries in batches, while all writes and
// linearizable reads go to the leader. Storing or applying ten such entries at once costs little
// more than one. It only delays what a follower learns, which is always safe in Raft.
type appendPace struct {
	commitIndex func() uint64
	window      time.Duration

	mu                   sync.Mutex
	announced            uint64
	announcedAt, hurried time.Time
}

func (p *appendPace) hurry(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hurried = now
}

// announce returns the commit index to send with a new entry. It moves once in a window. When
// the stream ends, raft sends the last one in an empty append.
func (p *appendPace) announce(now time.Time) uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now.Sub(p.announcedAt) >= p.window || now.Sub(p.hurried) < hurryFor {
		p.announced, p.announcedAt = p.commitIndex(), now
	}
	return p.announced
}

// restAfter returns how long to send a follower nothing after it has acknowledged entries. It
// rests only if the others have committed them without it, so it is back within a window when
// one of those stalls.
func (p *appendPace) restAfter(entries []*raft.Log, now time.Time) time.Duration {
	size := sizeOf(entries...)
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(entries) > fewEntries || size > fewBytes || now.Sub(p.hurried) < hurryFor || p.commitIndex() < entries[len(entries)-1].Index {
		return 0
	}
	return p.window
}
