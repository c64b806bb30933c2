package timing

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// Timeout is context.WithTimeout for work that hardly ever waits. It sets a timer only once somebody
// asks for the channel Done, or the time is over.
func Timeout(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	c := &lazyTimeout{parent: parent, deadline: time.Now().Add(d)}
	return c, c.cancel
}

type lazyTimeout struct {
	parent   context.Context
	deadline time.Time

	cancelled atomic.Bool
	starting  sync.Once
	started   atomic.Pointer[startedTimeout]
}

type startedTimeout struct {
	ctx    context.Context
	cancel context.CancelFunc
}

// start returns the ordinary context that this one stands for from now on.
func (c *lazyTimeout) start() context.Context {
	c.starting.Do(func() {
		ctx, cancel := context.WithDeadline(c.parent, c.deadline)
		c.started.Store(&startedTimeout{ctx, cancel})
	})
	started := c.started.Load()
	if c.cancelled.Load() {
		started.cancel()
	}
	return started.ctx
}

func (c *lazyTimeout) cancel() {
	c.cancelled.Store(true)
	if started := c.started.Load(); started != nil {
		started.cancel()
	}
}

// Deadline implements context.Context.
func (c *lazyTimeout) Deadline() (time.Time, bool) {
	if earlier, ok := c.parent.Deadline(); ok && earlier.Before(c.deadline) {
		return earlier, true
	}
	return c.deadline, true
}

// Done implements context.Context.
func (c *lazyTimeout) Done() <-chan struct{} { return c.start().Done() }

// Err implements context.Context.
func (c *lazyTimeout) Err() error {
	if c.started.Load() == nil && !c.cancelled.Load() && c.parent.Err() == nil && time.Now().Before(c.deadline) {
		return nil
	}
	return c.start().Err()
}

// Value implements context.Context. context.Cause finds the cause through it, once Err has started the timer.
func (c *lazyTimeout) Value(key any) any {
	if started := c.started.Load(); started != nil {
		return started.ctx.Value(key)
	}
	return c.parent.Value(key)
}
