package pace

import (
	"context"
	"time"
)

const (
	// workSlice is how long a worker runs between two pauses, and so how long it keeps a request from a processor.
	workSlice = 500 * time.Microsecond
	// longestCharge bounds what one slice costs. A worker that took longer has mostly been waiting for
	// the disk. One that took LookEvery has been without work, and pays for an ordinary slice.
	longestCharge = 10 * time.Millisecond
	// longestNap is how long a pause goes on at most once a request waits for the work.
	longestNap = 20 * time.Millisecond
)

// Worker is one piece of background work. It belongs to one goroutine.
type Worker struct {
	// Paused is the sum of its pauses so far.
	Paused time.Duration

	budget  *Budget
	rank    Rank
	awaited func() bool
	owes    bool
	began   time.Time // the current slice, or the next one if a pause is owed
}

// Worker begins a piece of work. awaited, unless it is nil, reports whether a request is waiting for
// that very work, which then runs at full speed.
func (b *Budget) Worker(rank Rank, awaited func() bool) *Worker {
	return &Worker{budget: b, rank: rank, awaited: awaited, began: time.Now()}
}

// Step is called between two small pieces of work, and is cheap enough for an inner loop. It pauses
// briefly if that is due, and returns the error of a context that has ended.
func (w *Worker) Step(ctx context.Context) error {
	w.endSlice()
	w.Rest()
	return ctx.Err()
}

// StepUntil is Step for work that holds what requests need, and has to let go of that at a deadline.
// It reports whether the work may go on. If not, the caller lets go and then calls Rest.
func (w *Worker) StepUntil(ctx context.Context, deadline time.Time) bool {
	w.endSlice()
	if w.began.After(deadline) {
		return false
	}
	w.Rest()
	return ctx.Err() == nil && time.Now().Before(deadline)
}

// Rest takes the pause that the worker owes, until a request waits for it.
func (w *Worker) Rest() {
	if !w.owes {
		return
	}

	before := time.Now()
	for time.Now().Before(w.began) && !w.isAwaited() {
		time.Sleep(min(time.Until(w.began), longestNap))
	}

	w.began, w.owes = time.Now(), false
	w.Paused += w.began.Sub(before)
}

func (w *Worker) isAwaited() bool { return w.awaited != nil && w.awaited() }

// endSlice pays for the current slice if that is long enough.
func (w *Worker) endSlice() {
	worked := time.Since(w.began)
	if w.budget == nil || worked < workSlice {
		return
	}
	if worked >= LookEvery {
		worked = workSlice
	}
	pause := w.budget.charge(w.rank, min(worked, longestCharge), w.isAwaited())
	w.began, w.owes = time.Now().Add(max(pause, 0)), pause > 0
}
