package search

import (
	"context"
	"time"

	"github.com/stemedb/stemedb/internal/pace"
)

// Clients are active if they read or write at least activeClaims in a throttleWindow.
const (
	throttleWindow = 100 * time.Millisecond
	activeClaims   = 10
	// calmWindows without them end the throttling: large writes arrive far apart.
	calmWindows = 3
)

// NoteRead tells the index of a client's read, so that indexing can give way to it.
func (x *Index) NoteRead() { x.reads.Add(1) }

// throttle cuts the indexing of a backlog into small slices, from when it finds the machine
// busy with clients until they have gone.
type throttle struct {
	activity     func() uint64 // grows with each read and each new claim
	busy, urgent func() bool

	pacer    pace.Pacer
	lookedAt time.Time
	seen     uint64
	left     int // windows until the throttling ends
}

func (f *follower) newThrottle(ctx context.Context) *throttle {
	return &throttle{
		activity: func() uint64 { return f.reads.Load() + f.storedClaims(ctx) },
		busy:     new(pace.Gauge).Busy,
		urgent:   func() bool { return !f.at.Built || f.awaited() },
	}
}

// step is called between two documents. It returns the error of a context that has ended.
func (t *throttle) step(ctx context.Context) error {
	if t.urgent() {
		return ctx.Err()
	}
	if time.Since(t.lookedAt) >= throttleWindow {
		t.look()
	}
	if t.left == 0 {
		return ctx.Err()
	}
	return t.pacer.Step(ctx)
}

func (t *throttle) look() {
	activity, busy := t.activity(), t.busy()
	if active := !t.lookedAt.IsZero() && activity >= t.seen+activeClaims; active && (busy || t.left > 0) {
		t.left = calmWindows
	} else {
		t.left = max(0, t.left-1)
	}
	t.lookedAt, t.seen = time.Now(), activity
}
