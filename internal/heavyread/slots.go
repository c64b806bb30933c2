package heavyread

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

const (
	// A Pool has placesPerTurn places for each turn, and at least leastPlaces.
	leastPlaces, placesPerTurn = 16, 4
	// timedPerTurn bounds a sender's reads that have a time limit. With more, each would get so few turns
	// that none might finish.
	timedPerTurn = 2
	// patience is how long a read waits for a place.
	patience = 750 * time.Millisecond
)

// Pool has the places and the turns of one node. It is safe for concurrent use.
type Pool struct {
	processors, turns, places int

	mu      sync.Mutex
	senders map[string]*sender
	// queue waits for places, and line for turns, each in the order of arrival.
	queue, line []*place
	// taken counts the places in use, running the turns, and given all turns so far.
	taken, running int
	given          uint64
}

// sender counts what one sender has. reads includes those in the queue.
type sender struct {
	name                        string
	reads, places, timed, turns int
	// last is the number of its newest turn.
	last uint64
}

// place is one heavy read. The Pool's lock guards it.
type place struct {
	of    *sender
	timed bool
	// admitted is closed when it leaves the queue with a place.
	admitted chan struct{}
	// crowded says that other reads had places then.
	crowded bool
	// called is closed when its turn comes. It is nil unless the read is in the line.
	called chan struct{}
	// turn is the number of the turn that it has, or 0. It may be read without the lock.
	turn atomic.Uint64
	ends *time.Timer
}

// NewPool returns the Pool of a node with so many processors.
func NewPool(processors int) *Pool {
	turns := max(processors-1, 1)
	return &Pool{processors: processors, turns: turns, places: max(leastPlaces, placesPerTurn*turns), senders: map[string]*sender{}}
}

// InUse reports whether a heavy read has a place.
func (p *Pool) InUse() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.taken > 0
}

// enter waits for a place.
func (p *Pool) enter(ctx context.Context, name string, timed bool) (*place, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.senders[name] == nil {
		p.senders[name] = &sender{name: name}
	}
	x := &place{of: p.senders[name], timed: timed, admitted: make(chan struct{})}
	x.of.reads++
	p.queue = append(p.queue, x)
	p.admit()
	p.mu.Unlock()
	select {
	case <-x.admitted:
	case <-time.After(patience):
	case <-ctx.Done():
	}
	p.mu.Lock()
	if !remove(&p.queue, x) {
		return x, nil
	}
	p.forget(x.of)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return nil, &fault.Error{Code: v1.CodeOverloaded, Fix: "wait for Retry-After, send fewer heavy reads at once, or ask another node",
		Detail: fmt.Sprintf("this node is answering %d heavy reads, %d of them for %s, and had no place for another", p.taken, x.of.places, name)}
}

// admit hands out the free places, first to the senders that have fewest.
func (p *Pool) admit() {
	for {
		var next *place
		for _, x := range p.queue {
			fits := x.of.places < p.places-p.taken && (!x.timed || x.of.timed < timedPerTurn*p.turns)
			if fits && (next == nil || x.of.places < next.of.places) {
				next = x
			}
		}
		if !remove(&p.queue, next) {
			return
		}
		next.crowded = p.taken > 0
		p.count(next, 1)
		close(next.admitted)
	}
}

func (p *Pool) leave(x *place) {
	p.mu.Lock()
	defer p.mu.Unlock()
	remove(&p.line, x)
	p.endTurn(x)
	p.count(x, -1)
	p.forget(x.of)
	p.admit()
}

func (p *Pool) count(x *place, n int) {
	p.taken += n
	x.of.places += n
	if x.timed {
		x.of.timed += n
	}
}

// forget takes one read from a sender, which is dropped with its last.
func (p *Pool) forget(s *sender) {
	s.reads--
	if s.reads == 0 {
		delete(p.senders, s.name)
	}
}

// remove reports whether a list had the place.
func remove(list *[]*place, x *place) bool {
	i := slices.Index(*list, x)
	if i >= 0 {
		*list = slices.Delete(*list, i, i+1)
	}
	return i >= 0
}
