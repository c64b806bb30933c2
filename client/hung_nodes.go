package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync/atomic"
	"time"
)

// A node that hangs, such as one whose process is paused, takes connections and
// requests and never answers. From outside it looks like one that is slow: each
// try gets only a part of the time that the caller has left, and the next one goes to
// another node.
const (
	// longestSilence is how long a node may be silent in one try at most. A node ends a
	// request by itself 5 s after the longer of its write-timeout and read-timeout: after
	// 15 s unless that is set otherwise.
	longestSilence = 30 * time.Second
	// slowSilence is that for a request that reads the whole database.
	slowSilence = 24 * time.Hour
	// shortestSilence is how long it may be in any case. While a new leader is elected
	// sound nodes keep requests waiting for about a second, and a busy one takes half a
	// second for its slowest answers: with less, sound nodes would be left.
	shortestSilence = time.Second
	// hungFor is how long a node that hung is passed over while there are others. It is
	// less than the default attempts ride out, so that they come back to a node that was
	// paused for a moment, should the others fail.
	hungFor = 5 * time.Second
)

// patience is how long the next try of a request may be silent. What is left is shared
// equally by as many tries as it takes to meet a sound node while the cluster has its
// majority: two with three nodes, three with five. More shares would cut off more slow
// answers, and only help where most nodes hang. A node that is known to hang needs no
// share: where one of three does, the next gets all that is left.
func (c *Client) patience(ctx context.Context, k call) time.Duration {
	if k.slow {
		return slowSilence
	}
	left := longestSilence
	if end, bounded := ctx.Deadline(); bounded {
		left = min(left, time.Until(end))
	}
	if k.once || c.attempts == 1 {
		return left // no other try follows
	}
	tries := len(c.endpoints)/2 + 1
	if known := c.hangs.count(); known < tries { // else it is the network, and says nothing of the nodes
		tries -= known
	}
	return max(left/time.Duration(tries), shortestSilence)
}

// learn remembers what a try has shown of a node. One that hung is not the first that
// the next request asks, also where no time is left for another try of this one.
func (c *Client) learn(at int, err error) {
	switch {
	case err == nil:
		c.preferred.Store(uint32(at))
		c.hangs.forget(at)
	case hung(err):
		c.hangs.note(at)
		c.preferred.CompareAndSwap(uint32(at), uint32(c.hangs.after(at)))
	case !errors.Is(err, ErrUnreachable):
		c.hangs.forget(at)
	}
}

// hung tells whether a node was silent until a time-out.
func hung(err error) bool {
	var late interface{ Timeout() bool }
	return errors.Is(err, ErrUnreachable) && errors.As(err, &late) && late.Timeout()
}

// hangs remembers which endpoints hung, and until when they are passed over.
type hangs struct {
	since time.Time // the times are counted from here, by a clock that nobody sets
	until []atomic.Int64
}

func newHangs(endpoints int) hangs {
	return hangs{since: time.Now(), until: make([]atomic.Int64, endpoints)}
}

func (h *hangs) note(at int)       { h.until[at].Store(int64(time.Since(h.since) + hungFor)) }
func (h *hangs) forget(at int)     { h.until[at].Store(0) }
func (h *hangs) known(at int) bool { return h.until[at].Load() > int64(time.Since(h.since)) }

func (h *hangs) count() (n int) {
	for at := range h.until {
		if h.known(at) {
			n++
		}
	}
	return n
}

// after is the endpoint that follows one in the round; those that hung are passed over
// unless all did.
func (h *hangs) after(at int) int {
	for step := 1; step <= len(h.until); step++ {
		if next := (at + step) % len(h.until); !h.known(next) {
			return next
		}
	}
	return (at + 1) % len(h.until)
}

// pulse ends a try when no byte of the request or of the answer has moved for a time,
// so that neither a large batch on a slow line nor a long answer is cut off.
type pulse struct {
	most   time.Duration
	timer  *time.Timer
	cancel context.CancelCauseFunc
	ctx    context.Context //nolint:containedctx // it lives as long as the try
	left   bool
}

// listen begins a try; its requests take the context that is returned.
func listen(ctx context.Context, most time.Duration) (context.Context, *pulse) {
	p := &pulse{most: most}
	p.ctx, p.cancel = context.WithCancelCause(ctx)
	p.timer = time.AfterFunc(most, func() {
		p.cancel(fmt.Errorf("nothing came for %s: %w", most.Round(time.Millisecond), os.ErrDeadlineExceeded))
	})
	return p.ctx, p
}

// why is the error of a try: the silence if that has ended it.
func (p *pulse) why(err error) error {
	if cause := context.Cause(p.ctx); errors.Is(cause, os.ErrDeadlineExceeded) {
		return cause
	}
	return err
}

// end frees what the try holds.
func (p *pulse) end() {
	p.timer.Stop()
	if !p.left {
		p.cancel(nil)
	}
}

// beating is a body each read of which is a sign of life.
type beating struct {
	io.ReadCloser
	pulse *pulse
}

// Read implements io.Reader.
func (b beating) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.pulse.timer.Reset(b.pulse.most)
	return n, err
}

func (p *pulse) of(body io.ReadCloser) io.ReadCloser { return beating{body, p} }

// smallBody is what the network takes at once, so that watching it says nothing.
const smallBody = 4 << 10

// ofRequest watches the body of a request, also where the transport sends it again. net/http sends
// the headers ahead of a body that is watched, which wakes the node twice.
func (p *pulse) ofRequest(r *http.Request) {
	if r.ContentLength <= smallBody {
		return
	}
	again := r.GetBody
	r.Body = p.of(r.Body)
	r.GetBody = func() (io.ReadCloser, error) {
		body, err := again()
		return p.of(body), err
	}
}

// leave hands an answer over that is read as it comes, at the caller's pace: what the
// try holds is freed when it is closed.
func (p *pulse) leave(body io.ReadCloser) io.ReadCloser {
	p.left = true
	return &handedOver{body, p.cancel}
}

type handedOver struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

// Close implements io.Closer.
func (h *handedOver) Close() error {
	defer h.cancel(nil)
	return h.ReadCloser.Close()
}
