package pace

import "time"

const (
	// free is how long work goes on without a pause, so that small jobs are not delayed.
	free = 20 * time.Millisecond
	// slice is how long it goes on between two pauses after that.
	slice            = time.Millisecond
	pause, longPause = 7 * slice, 15 * slice
)

// Pacer limits a long loop to about an eighth of a processor, or a sixteenth while they are full. The zero value is ready.
type Pacer struct {
	next time.Time
}

// Step pauses if that is due.
func (p *Pacer) Step(full bool) {
	now := time.Now()
	if p.next.IsZero() {
		p.next = now.Add(free)
	}
	if now.Before(p.next) {
		return
	}

	if full {
		time.Sleep(longPause)
	} else {
		time.Sleep(pause)
	}
	p.next = time.Now().Add(slice)
}
