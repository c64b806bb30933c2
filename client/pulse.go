package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"time"
)

// pulse ends a try when no byte of the request or of the answer has moved for a time,
// so that neither a large batch on a slow line nor a long answer is cut off.
type pulse struct {
	// alive, if it is not nil, asks whether a silent node is still running, and so still working.
	alive  func(context.Context) bool
	cancel context.CancelCauseFunc
	ctx    context.Context //nolint:containedctx // it lives as long as the try
	left   bool

	mu    sync.Mutex
	most  time.Duration
	timer *time.Timer
	// silentSince is when the wait for the next byte began. It is zero while nobody waits.
	silentSince time.Time
}

// listen begins a try; its requests take the context that is returned.
func listen(ctx context.Context, most time.Duration, alive func(context.Context) bool) (context.Context, *pulse) {
	p := &pulse{most: most, alive: alive}
	p.ctx, p.cancel = context.WithCancelCause(ctx)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.silentSince, p.timer = time.Now(), time.AfterFunc(p.interval(), p.expire)
	return p.ctx, p
}

// interval is the silence after which the pulse acts. If it asks the node, that takes the other half.
func (p *pulse) interval() time.Duration {
	if p.alive != nil {
		return p.most / 2
	}
	return p.most
}

// beat begins the wait for the next byte.
func (p *pulse) beat() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.silentSince = time.Now()
	p.timer.Reset(p.interval())
}

// rest ends the wait.
func (p *pulse) rest() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.silentSince = time.Time{}
	p.timer.Stop()
}

// expire ends the try, unless the node shows that it is running or a byte moves meanwhile.
func (p *pulse) expire() {
	p.mu.Lock()
	since, interval := p.silentSince, p.interval()
	p.mu.Unlock()
	working := false
	if p.alive != nil && time.Since(since) < longestWork {
		ctx, cancel := context.WithTimeout(p.ctx, interval)
		working = p.alive(ctx)
		cancel()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case since.IsZero() || !p.silentSince.Equal(since):
	case working:
		p.timer.Reset(interval)
	default:
		p.cancel(fmt.Errorf("nothing came for %s: %w", time.Since(since).Round(time.Millisecond), os.ErrDeadlineExceeded))
	}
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
	p.rest()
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
	b.pulse.beat()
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

// leave hands an answer over that is read as it comes, and may be silent for some time. What the
// try holds is freed when it is closed.
func (p *pulse) leave(body io.ReadCloser, most time.Duration) io.ReadCloser {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.left, p.most = true, most
	return &handedOver{body, p}
}

// handedOver is read at the caller's pace, so only the time inside Read counts as silence.
type handedOver struct {
	io.ReadCloser
	pulse *pulse
}

// Read implements io.Reader.
func (h *handedOver) Read(p []byte) (int, error) {
	h.pulse.beat()
	n, err := h.ReadCloser.Read(p)
	h.pulse.rest()
	if err != nil && !errors.Is(err, io.EOF) {
		err = h.pulse.why(err)
	}
	return n, err
}

// Close implements io.Closer.
func (h *handedOver) Close() error {
	defer h.pulse.cancel(nil)
	return h.ReadCloser.Close()
}
