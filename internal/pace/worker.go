package pace

import (
	"context"
	"time"
)

const (
	// workSlice is how long a worker runs between two pauses, and so how long it keeps a request from a processor.
	workSlice = 500 * time.Microsecond
	// longestCharge bounds what one slice costs. A worker that took longer has mostly been waiting, for
	// the disk or for work, and the others must not pay for that.
	longestCharge = 10 * time.Millisecond
)

// Worker is one piece of background work. It belongs to one goroutine.
type Worker struct {
	// Paused is the sum of its pauses so far.
	Paused time.Duration

	budget  *Budget
	rank    Rank
	awaited func() bool
	began   time.Time // the current slice
}

// Worker begins a piece of work. awaited, unless it is nil, reports whether a request is waiting for
// that very work, which then runs at full speed.
func (b *Budget) Worker(rank Rank, awaited func() bool) *Worker {
	return &Worker{budget: b, rank: rank, awaited: awaited, began: time.Now()}
}

// Step is called between two small pieces of work, and is cheap enough for an inner loop. It pauses
// briefly if that is due, and returns the error of a context that has ended.
func (w *Worker) Step(ctx context.Context) error {
	worked := time.Since(w.began)
	if w.budget == nil || worked < workSlice {
		return ctx.Err()
	}
	pause := w.budget.charge(w.rank, min(worked, longestCharge), w.awaited != nil && w.awaited())
	if pause > 0 {
		before := time.Now()
		time.Sleep(pause)
		w.Paused += time.Since(before)
	}
	w.began = time.Now()
	return ctx.Err()
}
