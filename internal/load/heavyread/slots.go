package heavyread

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// A Pool has slotsPerRunner slots for each read that may run at once, and at least minSlots.
	minSlots, slotsPerRunner = 16, 4
	// timedPerRunner bounds a sender's reads that have a time limit. With more, each would get so few time slices
	// that none might finish.
	timedPerRunner = 2
	// maxSlotWait is how long a read waits for a slot.
	maxSlotWait = 750 * time.Millisecond
)

// Pool hands out the slots, the time slices and the memory of one node. It is safe for concurrent use.
type Pool struct {
	processors, maxRunning, slots int
	// budget is how many decoded bytes all heavy reads may hold.
	budget int64

	mu      sync.Mutex
	senders map[string]*sender
	// slotQueue has the reads that wait for a slot, and runQueue those that wait for a time slice. Both are in the
	// order of arrival.
	slotQueue, runQueue []*slot
	// taken counts the slots in use, running the time slices in use, and slicesGiven all time slices so far.
	taken, running int
	slicesGiven    uint64
	// reserved is the part of the budget that is in use.
	reserved int64
}

// sender counts what one sender has. reads includes those in the slot queue.
type sender struct {
	name                         string
	reads, slots, timed, running int
	// last is the number of its newest time slice.
	last uint64
}

// slot is one heavy read. The Pool's lock guards it.
type slot struct {
	of    *sender
	timed bool
	// admitted is closed when it leaves the slot queue with a slot.
	admitted chan struct{}
	// crowded says that other reads had slots then.
	crowded bool
	// scheduled is closed when its time slice comes. It is nil unless the read is in the run queue.
	scheduled chan struct{}
	// timeSlice is the number of the time slice that it has, or 0. It may be read without the lock.
	timeSlice atomic.Uint64
	ends      *time.Timer
	// held is the bytes that its Meters have reported, and reserved its part of the Pool's budget.
	held, reserved int64
}

// NewPool returns the Pool of a node with so many processors and bytes of memory.
func NewPool(processors int, memory int64) *Pool {
	maxRunning := max(processors-1, 1)
	return &Pool{processors: processors, maxRunning: maxRunning, slots: max(minSlots, slotsPerRunner*maxRunning),
		budget: max(minBudget, memory/memoryParts), senders: map[string]*sender{}}
}

// InUse reports whether a heavy read has a slot.
func (p *Pool) InUse() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.taken > 0
}

// enter waits for a slot.
func (p *Pool) enter(ctx context.Context, name string, timed bool) (*slot, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.senders[name] == nil {
		p.senders[name] = &sender{name: name}
	}
	x := &slot{of: p.senders[name], timed: timed, admitted: make(chan struct{})}
	x.of.reads++
	p.slotQueue = append(p.slotQueue, x)
	p.admit()
	p.mu.Unlock()
	select {
	case <-x.admitted:
	case <-time.After(maxSlotWait):
	case <-ctx.Done():
	}
	p.mu.Lock()
	if !remove(&p.slotQueue, x) {
		return x, nil
	}
	p.forget(x.of)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	detail := fmt.Sprintf("this node is answering %d heavy reads, %d of them for %s, and had no place for another", p.taken, x.of.slots, name)
	return nil, refusal(detail, "wait for Retry-After, send fewer heavy reads at once, or ask another node")
}

// admit hands out the free slots, first to the senders that have fewest.
func (p *Pool) admit() {
	for {
		var next *slot
		for _, x := range p.slotQueue {
			fits := x.of.slots < p.slots-p.taken && (!x.timed || x.of.timed < timedPerRunner*p.maxRunning)
			if fits && (next == nil || x.of.slots < next.of.slots) {
				next = x
			}
		}
		if !remove(&p.slotQueue, next) {
			return
		}
		next.crowded = p.taken > 0
		p.count(next, 1)
		close(next.admitted)
	}
}

func (p *Pool) leave(x *slot) {
	p.mu.Lock()
	defer p.mu.Unlock()
	remove(&p.runQueue, x)
	p.endTimeSlice(x)
	p.release(x)
	p.count(x, -1)
	p.forget(x.of)
	p.admit()
}

func (p *Pool) count(x *slot, n int) {
	p.taken += n
	x.of.slots += n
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

// remove reports whether a list had the slot.
func remove(list *[]*slot, x *slot) bool {
	i := slices.Index(*list, x)
	if i >= 0 {
		*list = slices.Delete(*list, i, i+1)
	}
	return i >= 0
}
