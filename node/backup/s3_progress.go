package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	// s3Stall is how long a request may go without moving a byte.
	s3Stall = 30 * time.Second
	// s3SlowestRate, in bytes a second, is the pace at which an upload is assumed to move once it has
	// been handed to the kernel, where its progress cannot be seen.
	s3SlowestRate = 32 << 10
	// s3Outage is how long a bucket that has just worked may fail before a transfer is given up, and
	// s3Pause is the pause between two attempts.
	s3Outage = 2 * time.Minute
	s3Pause  = time.Second
)

var errStalled = fmt.Errorf("no byte has moved for %v", s3Stall)

// stallGuard ends requests that stop making progress, and puts no other limit on their time.
type stallGuard struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (g stallGuard) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(r.Context())
	stall := time.AfterFunc(s3Stall, func() { cancel(errStalled) })
	end := func() {
		stall.Stop()
		cancel(nil)
	}
	r = r.WithContext(ctx)
	sending, sentAll := context.WithCancel(ctx)
	defer sentAll()
	hasBody := r.Body != nil && r.Body != http.NoBody
	if hasBody {
		sent := 0
		r.Body = &watchedBody{ReadCloser: r.Body, ctx: ctx, closed: sentAll, moved: func(bytes int) {
			sent += bytes
			stall.Reset(s3Stall + time.Duration(sent)*time.Second/s3SlowestRate)
		}}
	}
	response, err := g.next.RoundTrip(r)
	if err != nil {
		err = orStall(ctx, err)
		end()
		return nil, err
	}
	if hasBody && response.StatusCode/100 == 3 {
		<-sending.Done() // after a redirect the client closes the body, which is not safe while the transport uses it
	}

	stall.Reset(s3Stall)
	response.Body = &watchedBody{ReadCloser: response.Body, ctx: ctx, moved: func(int) { stall.Reset(s3Stall) }, closed: end}
	return response, nil
}

// orStall names a stall as the reason of an error, if it is.
func orStall(ctx context.Context, err error) error {
	if err != nil && !errors.Is(err, io.EOF) && errors.Is(context.Cause(ctx), errStalled) {
		return errStalled
	}
	return err
}

// watchedBody reports the bytes that are read from the body of a request or an answer.
type watchedBody struct {
	io.ReadCloser

	ctx    context.Context
	moved  func(bytes int)
	closed func() // may be nil
}

// Read implements io.Reader.
func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if n > 0 && b.ctx.Err() == nil {
		b.moved(n)
	}
	return n, orStall(b.ctx, err)
}

// Close implements io.Closer.
func (b *watchedBody) Close() error {
	if b.closed != nil {
		defer b.closed()
	}
	return b.ReadCloser.Close()
}

// outages lets a backup or a restore outlast a short failure of its bucket, instead of beginning
// again with its first file. A bucket that has not worked lately gets no such patience, so that a
// wrong endpoint is reported at once.
type outages struct {
	worked atomic.Pointer[time.Time]
}

// outlast repeats an attempt until it succeeds, fails for a lasting reason, or has made no progress
// for s3Outage. An attempt reports whether it has got further than those before it.
func (o *outages) outlast(ctx context.Context, attempt func() (advanced bool, err error)) error {
	var giveUp time.Time
	if worked := o.worked.Load(); worked != nil && time.Since(*worked) < s3Outage {
		giveUp = time.Now().Add(s3Outage)
	}
	for {
		advanced, err := attempt()
		if err == nil {
			o.worked.Store(new(time.Now()))
			return nil
		}
		if advanced {
			giveUp = time.Now().Add(s3Outage)
		}
		if !mayPass(err) || time.Now().After(giveUp) || timing.Sleep(ctx, s3Pause) != nil {
			return err
		}
	}
}

// mayPass reports whether an error is one of the network or of an overloaded store, and not a refusal.
func mayPass(err error) bool {
	refusal, answered := errors.AsType[minio.ErrorResponse](err)
	switch {
	case !answered, refusal.Code == "RequestTimeout":
		return true
	case refusal.Code == minio.NotImplemented:
		return false
	default:
		status := refusal.StatusCode
		return status >= http.StatusInternalServerError || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout
	}
}
