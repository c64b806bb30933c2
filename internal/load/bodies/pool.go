package bodies

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

// pool shares a number of bytes among senders.
type pool struct {
	size     int64
	patience time.Duration

	mu    sync.Mutex
	taken int64
	held  map[string]int64 // by sender
	queue []*share         // in the order of arrival
}

// share is the memory that one request waits for or holds.
type share struct {
	sender  string
	bytes   int64
	granted chan struct{}
}

func newPool(size int64, patience time.Duration) *pool {
	return &pool{size: size, patience: patience, held: map[string]int64{}}
}

// take waits for a number of bytes, and returns the function that gives them back.
func (p *pool) take(ctx context.Context, sender string, bytes int64) (release func(), err error) {
	s := &share{sender: sender, bytes: min(bytes, p.size), granted: make(chan struct{})}
	p.mu.Lock()
	p.queue = append(p.queue, s)
	p.grant()
	p.mu.Unlock()

	select {
	case <-s.granted:
	case <-time.After(p.patience):
	case <-ctx.Done():
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	position := slices.Index(p.queue, s)
	if position < 0 {
		return sync.OnceFunc(func() { p.giveBack(s) }), nil
	}
	p.queue = slices.Delete(p.queue, position, position+1)
	p.grant() // those behind it may fit
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return nil, &fault.Error{
		Code:   v1.CodeOverloaded,
		Detail: fmt.Sprintf("other large requests use %d of the %d MiB that this node has for them", p.taken>>20, p.size>>20),
		Fix:    "wait for Retry-After, send smaller requests or fewer at once, or ask another node",
	}
}

// grant serves the queue from its front, and stops at the first request that does not fit. It
// passes over senders that have their part already, because they only wait for themselves.
func (p *pool) grant() {
	var passed []string
	for i := 0; i < len(p.queue); {
		s, free := p.queue[i], p.size-p.taken
		held := p.held[s.sender]
		switch {
		case slices.Contains(passed, s.sender):
			i++
		case held > 0 && (held >= free || s.bytes > free):
			passed = append(passed, s.sender)
			i++
		case s.bytes > free:
			return
		default:
			p.taken += s.bytes
			p.held[s.sender] += s.bytes
			p.queue = slices.Delete(p.queue, i, i+1)
			close(s.granted)
		}
	}
}

func (p *pool) giveBack(s *share) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.taken -= s.bytes
	p.held[s.sender] -= s.bytes
	if p.held[s.sender] == 0 {
		delete(p.held, s.sender)
	}
	p.grant()
}
