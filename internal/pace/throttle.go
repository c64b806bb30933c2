package pace

import (
	"context"
	"time"
)

const (
	// Clients are active if they read or write at least activeClaims for each throttleWindow.
	throttleWindow = 100 * time.Millisecond
	activeClaims   = 10
	// calm is how long the throttling outlasts them, because large writes arrive far apart.
	calm = 3 * throttleWindow
)

// Throttle makes background work give way, from when it finds the node busy with clients until they
// have gone. Without clients the work runs at full speed, however busy it keeps the node itself.
// A Throttle belongs to one goroutine.
type Throttle struct {
	// Activity returns a count that grows with each read of a client and with each new claim.
	Activity func() uint64
	// Awaited, unless it is nil, reports whether a request is waiting for the work.
	Awaited func() bool
	// Busy reports whether the node has been busy since the last call. If it is nil, a Gauge says so.
	Busy func() bool
	// Pacer makes the pauses.
	Pacer Pacer

	seen               uint64
	lookedAt, activeAt time.Time
	yielding           bool
}

// GivesWay reports whether the work has to give way now. It is cheap enough for an inner loop.
func (t *Throttle) GivesWay() bool {
	if t.Awaited != nil && t.Awaited() {
		return false
	}
	if since := time.Since(t.lookedAt); since >= throttleWindow {
		t.look(since)
	}
	return t.yielding
}

// Step is called between two small pieces of work. It pauses if that is due, but always leaves the work
// the share of a Pacer. It returns the error of a context that has ended.
func (t *Throttle) Step(ctx context.Context) error {
	if t.GivesWay() {
		return t.Pacer.Step(ctx)
	}
	return ctx.Err()
}

func (t *Throttle) look(since time.Duration) {
	if t.Busy == nil {
		t.Busy = NewGauge().Busy
	}
	activity, busy, now := t.Activity(), t.Busy(), time.Now()
	active := !t.lookedAt.IsZero() && activity >= t.seen+activeClaims*uint64(since/throttleWindow)
	// Once the work gives way the node may be less busy, which is no reason to stop giving way.
	if active && (busy || t.yielding) {
		t.activeAt = now
	}
	t.lookedAt, t.seen, t.yielding = now, activity, now.Sub(t.activeAt) < calm
}
