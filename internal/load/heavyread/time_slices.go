package heavyread

import (
	"cmp"
	"context"
	"slices"
	"time"
)

// timeSliceLength is how long a time slice lasts.
const timeSliceLength = 50 * time.Millisecond

// await returns when a read has a time slice. One whose context has ended keeps its position in the run queue,
// since its other goroutines may still wait.
func (p *Pool) await(ctx context.Context, x *slot) error {
	p.mu.Lock()
	if x.timeSlice.Load() != 0 {
		p.mu.Unlock()
		return nil
	}
	if x.scheduled == nil {
		x.scheduled, p.runQueue = make(chan struct{}), append(p.runQueue, x)
	}
	scheduled := x.scheduled
	p.schedule()
	p.mu.Unlock()
	select {
	case <-scheduled:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// schedule hands out the free time slices: to the sender that has fewest, and then to the one whose last is longest ago.
func (p *Pool) schedule() {
	for p.running < p.maxRunning && len(p.runQueue) > 0 {
		x := slices.MinFunc(p.runQueue, func(a, b *slot) int {
			return cmp.Or(cmp.Compare(a.of.running, b.of.running), cmp.Compare(a.of.last, b.of.last))
		})
		remove(&p.runQueue, x)
		p.running++
		p.slicesGiven++
		timeSlice := p.slicesGiven
		x.of.running, x.of.last = x.of.running+1, timeSlice
		x.timeSlice.Store(timeSlice)
		x.ends = time.AfterFunc(timeSliceLength, func() { p.giveUp(x, timeSlice) })
		close(x.scheduled)
		x.scheduled = nil
	}
}

// giveUp ends a time slice, unless it has ended already.
func (p *Pool) giveUp(x *slot, timeSlice uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if x.timeSlice.Load() == timeSlice {
		p.endTimeSlice(x)
	}
}

func (p *Pool) endTimeSlice(x *slot) {
	if x.timeSlice.Swap(0) != 0 {
		x.ends.Stop()
		p.running--
		x.of.running--
		p.schedule()
	}
}
