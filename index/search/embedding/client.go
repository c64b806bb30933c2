package embedding

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
)

// State is how the service last behaved.
type State string

// The states.
const (
	OK State = "ok"
	// Waiting means that it has not answered yet, or not in time for a query.
	Waiting      State = "waiting"
	RateLimited  State = "rate_limited"
	Unauthorized State = "unauthorized"
	Unreachable  State = "unreachable"
	Failing      State = "failing"
)

// States lists them all.
var States = []State{OK, Waiting, RateLimited, Unauthorized, Unreachable, Failing}

// A failed request is sent again after a pause that doubles from firstPause to lastPause.
// After so many attempts it does not look like a passing fault.
const (
	attempts   = 3
	firstPause = 100 * time.Millisecond
	lastPause  = 30 * time.Second
)

// Client talks to one service. It is safe for concurrent use.
type Client struct {
	service Service
	log     *slog.Logger

	// lifetime ends the queries that outlive their callers; each of them holds a place in detached.
	lifetime context.Context
	stop     context.CancelFunc
	detached chan struct{}
	queries  sync.WaitGroup

	seen atomic.Bool // see Offered
	// firstSeen is closed when seen is set.
	firstSeen chan struct{}

	mu        sync.Mutex
	state     State
	failures  uint64
	notBefore time.Time // by Retry-After
	model     Fingerprint
	modelSeen time.Time
}

// NewClient sends nothing yet. Close it when done.
func NewClient(service Service, log *slog.Logger) *Client {
	c := &Client{service: service, log: log, state: Waiting, detached: make(chan struct{}, maxDetached), firstSeen: make(chan struct{})}
	c.lifetime, c.stop = context.WithCancel(context.Background())
	return c
}

// Close ends all queries and waits for them.
func (c *Client) Close() {
	c.mu.Lock()
	c.stop()
	c.mu.Unlock()
	c.queries.Wait()
}

// Offered reports whether there is a service, or has been one since NewClient.
func (c *Client) Offered() bool {
	if !c.seen.Load() && c.service.address() != "" && !c.seen.Swap(true) {
		close(c.firstSeen)
	}
	return c.seen.Load()
}

// Status returns the state of the service, and how many requests have failed.
func (c *Client) Status() (State, uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state, c.failures
}

// request embeds texts in one attempt, and notes what that shows of the service.
func (c *Client) request(ctx context.Context, texts ...string) ([][]float32, *failure) {
	c.mu.Lock()
	wait := time.Until(c.notBefore)
	c.mu.Unlock()
	if wait > 0 {
		return nil, &failure{error: fmt.Errorf("the embedding service has asked for a pause, of which %s are left", wait.Round(time.Millisecond)), retryAfter: wait}
	}
	vectors, failed := c.service.post(ctx, texts)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case failed == nil:
		c.state = OK
		if len(vectors[0]) != len(c.model) {
			c.model = nil
		}
	case !errors.Is(ctx.Err(), context.Canceled): // or else it was not the service's doing
		c.state = failed.state
		c.failures++
		if until := time.Now().Add(failed.retryAfter); until.After(c.notBefore) {
			c.notBefore = until
		}
		if failed.state != RateLimited { // it may come back with another model
			c.model = nil
		}
	}
	return vectors, failed
}

// mustWait says that the service wants time, and has no objection to the request.
func (f *failure) mustWait() bool { return f.state == RateLimited || f.retryAfter > 0 }

// pause logs a failure and waits until the next attempt is due. Those before it are counted in attempt.
func (c *Client) pause(ctx context.Context, failed *failure, attempt int) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	d := max(min(firstPause<<min(attempt, 16), lastPause), failed.retryAfter)
	c.log.Warn("a request to the embedding service failed", "error", failed.Error(), "retry_in", d.String())
	if c.service.URL == "" && c.service.address() == "" {
		return c.AwaitService(ctx)
	}
	return timing.Sleep(ctx, d)
}

// AwaitService returns once the service has an address. It sends and logs nothing.
func (c *Client) AwaitService(ctx context.Context) error {
	// Most embedded nodes never get a service, so this looks rarely. A search looks too, and ends the wait.
	for ctx.Err() == nil && !c.Offered() {
		select {
		case <-c.firstSeen:
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
	}
	for range timing.NowAndTicks(ctx, firstPause) {
		if c.service.address() != "" {
			break
		}
	}
	return ctx.Err()
}
