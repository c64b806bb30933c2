package client

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// The Python and TypeScript SDKs have the same rules.
const (
	// widestWindow is how many requests a client sends to one node at once.
	widestWindow = 256
	// narrowestAfterSilence is how far requests that time out can narrow a window. With fewer under way, the cause
	// is not this client's load, but its deadline or a slow read.
	narrowestAfterSilence = 8
	// manyTimeouts is how many requests must time out within a second to narrow a window. Busy clients of healthy
	// nodes have a few too.
	manyTimeouts = 8
	// A narrowed window widens by one for every ten requests that are served. It also widens by one each second, so
	// that neither a slow request nor a window of zero holds the others back for long.
	widthPerServed = 0.1
	// newestFirstTime is how long the newest calls go first after one that had to wait has got no answer.
	newestFirstTime = time.Second
	// outlastTime is how much earlier than a call that has given up another must have come, to count as more
	// patient. Calls with the same patience give up in no exact order.
	outlastTime = 500 * time.Millisecond
)

// window limits the requests that a client has under way at one node. It narrows while the node refuses them as
// overloaded, or is too busy even for that, so that the excess waits here, where it costs the node nothing.
//
// Calls go in their order, so that none starves. Once they run out of time, the newest go first. The oldest would
// hang up before their answers came, and each would cost the node a new connection. But a call that outlasts a
// much later one has more time, as a bulk load beside a flood has, and keeps its place at the front.
type window struct {
	mu               sync.Mutex
	narrowed         float64 // by how many requests, as of widenedAt
	widenedAt        time.Time
	busy             int
	waiting          list.List // of *waiter, the oldest first
	newestFirstUntil time.Time
	// lastToGiveUp is the latest arrival of a waiter that has run out of time.
	lastToGiveUp time.Time
	timeouts     int // in the second from countedFrom on
	countedFrom  time.Time
}

type waiter struct {
	since  time.Time
	chosen chan struct{}
}

// send makes an attempt once the window has room for it. If that takes longer than patience, it counts as refused.
func (w *window) send(ctx context.Context, endpoint string, patience time.Duration, attempt func() error) (err error) {
	admitted, waited := w.enter(ctx, patience)
	if !admitted {
		return notSent(ctx, endpoint)
	}

	defer func() { w.leave(err, waited) }()
	return attempt()
}

func (w *window) enter(ctx context.Context, patience time.Duration) (admitted, waited bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.admit()
	if w.room() > 0 {
		w.busy++
		return true, false
	}

	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()

	self := &waiter{since: time.Now(), chosen: make(chan struct{}, 1)}
	entry := w.waiting.PushBack(self)
	untilRoom := time.Duration(w.waiting.Len()) * time.Second // even if no request ends
	for ctx.Err() == nil {
		w.mu.Unlock()
		select {
		case <-self.chosen:
			w.mu.Lock()
			return true, true
		case <-ctx.Done():
		case <-time.After(untilRoom):
		}
		w.mu.Lock()
		w.admit()
	}

	if len(self.chosen) > 0 { // too late
		w.busy--
	}
	w.waiting.Remove(entry)
	if self.since.After(w.lastToGiveUp) {
		w.lastToGiveUp = self.since
	}
	w.newestFirstUntil = time.Now().Add(newestFirstTime)
	w.admit()
	return false, true
}

// leave takes the result of an attempt.
func (w *window) leave(err error, waited bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.busy--
	w.widenWithTime()

	refusal, refused := errors.AsType[*Error](err)
	switch {
	case wasServed(err):
		w.narrowed = max(w.narrowed-widthPerServed, 0)
	case refused && isNodeOverloaded(refusal):
		w.narrow(0)
	case hung(err):
		w.noteTimeout()
	}

	if err != nil && !refused && waited {
		w.newestFirstUntil = time.Now().Add(newestFirstTime)
	}
	w.admit()
}

// noteTimeout narrows the window if the node seems too busy even to refuse requests.
func (w *window) noteTimeout() {
	if time.Since(w.countedFrom) > time.Second {
		w.timeouts, w.countedFrom = 0, time.Now()
	}

	w.timeouts++
	if w.timeouts >= manyTimeouts && w.busy >= narrowestAfterSilence {
		w.narrow(narrowestAfterSilence)
	}
}

// narrow leaves room only for the requests that are under way, and for one fewer than before, but stops at the width least.
func (w *window) narrow(least float64) {
	toThoseUnderWay := float64(widestWindow - max(w.busy, 1))
	w.narrowed = max(w.narrowed, min(max(w.narrowed+1, toThoseUnderWay), widestWindow-least))
}

// admit lets as many waiting calls go as there is room for. The caller holds mu.
func (w *window) admit() {
	w.widenWithTime()
	for w.waiting.Len() > 0 && w.room() > 0 {
		next := w.waiting.Front()
		hasOutlasted := waiterOf(next).since.Add(outlastTime).Before(w.lastToGiveUp)
		if time.Now().Before(w.newestFirstUntil) && !hasOutlasted {
			next = w.waiting.Back()
		}

		w.busy++
		w.waiting.Remove(next)
		waiterOf(next).chosen <- struct{}{}
	}
}

func waiterOf(e *list.Element) *waiter {
	return e.Value.(*waiter) //nolint:forcetypeassert // the list holds nothing else
}

func (w *window) widenWithTime() {
	now := time.Now()
	w.narrowed = max(w.narrowed-now.Sub(w.widenedAt).Seconds(), 0)
	w.widenedAt = now
}

func (w *window) room() int { return int(widestWindow-w.narrowed) - w.busy }

// backlog is how many requests must end before a new call can go.
func (w *window) backlog() int {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.admit()
	return max(w.waiting.Len()+1-w.room(), 0)
}

// firstEndpoint is the preferred endpoint, unless a call would wait less for another one that does not hang.
func (c *Client) firstEndpoint() int {
	at := int(c.preferred.Load())
	best, least := at, c.windows[at].backlog()
	for step := 1; step < len(c.endpoints) && least > 0; step++ {
		at = c.hangs.after(at)
		if backlog := c.windows[at].backlog(); backlog < least {
			best, least = at, backlog
		}
	}
	return best
}

// sendThroughWindow makes one attempt at an endpoint. Slow calls need no room in its window, since they may take
// hours, and the node has a limit of its own for each kind.
func (c *Client) sendThroughWindow(ctx context.Context, at int, k call, out any) error {
	attempt := func() error {
		answered := c.explainSilence(ctx, c.endpoints[at])
		err := c.attempt(ctx, c.endpoints[at], k, out)
		answered()
		c.learn(at, err)
		return err
	}

	if k.slow {
		return attempt()
	}
	return c.windows[at].send(ctx, c.endpoints[at], c.patience(ctx, k), attempt)
}

// isNodeOverloaded is false for the refusal of a heavy read, which leaves the node room for other requests.
func isNodeOverloaded(refusal *Error) bool {
	heavy := refusal.HeavyRead || strings.Contains(refusal.Detail, v1.HeavyReads) // a node of 0.10 says it only in words
	return refusal.Code == v1.CodeOverloaded && !heavy
}

func notSent(ctx context.Context, endpoint string) error {
	refusal := &Error{Endpoint: endpoint, RetryAfter: time.Second, Problem: v1.Problem{
		Status: http.StatusServiceUnavailable, Code: v1.CodeOverloaded, Title: "The node has too much to do",
		Detail: endpoint + " has not kept up with this client's other requests, so this one was not sent",
		Fix:    "send fewer requests at once, or allow them more time",
	}}

	if ctx.Err() != nil {
		return fmt.Errorf("%w; stopped waiting: %w", refusal, ctx.Err())
	}
	return refusal
}
