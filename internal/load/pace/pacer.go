package pace

import (
	"context"
	"time"
)

const (
	// free is how long work goes on without a pause, so that small jobs are not delayed.
	free = 20 * time.Millisecond
	// slice is how long it goes on between two pauses after that.
	slice = time.Millisecond
	pause = 7 * slice
)

// Pacer limits a long loop to about an eighth of a processor. The zero value is ready.
type Pacer struct {
	// Paused is the sum of the pauses so far.
	Paused time.Duration
	next   time.Time
}

// Step pauses if that is due. It returns the error of a context that has ended by then.
func (p *Pacer) Step(ctx context.Context) error {
	now := time.Now()
	if p.next.IsZero() {
		p.next = now.Add(free)
	}
	if now.Before(p.next) {
		return nil
	}
	time.Sleep(pause)
	p.Paused += time.Since(now)
	p.next = time.Now().Add(slice)
	return ctx.Err()
}
