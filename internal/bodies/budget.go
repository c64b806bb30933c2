package bodies

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"runtime/debug"
	"time"
)

const (
	// usualSize is the budget of a node that has 1.5 GiB of memory or more.
	usualSize = 384 << 20
	// patience is how long a request waits for each part of the budget.
	patience = 3 * time.Second
	// freeBytes is how much of a body may arrive outside the budget. A promised length
	// alone therefore costs no more than this.
	freeBytes = 64 << 10
	// freeCost is the estimate up to which a request is answered outside the budget.
	freeCost = 128 << 10
	// costPerByte and costPerValue estimate what decoding and answering a body take. They cover the
	// live memory of the largest requests of every route, which tests/clustertest sends.
	costPerByte, costPerValue = 8, 400
)

// Budget is the memory that bodies share. It is safe for concurrent use.
type Budget struct {
	arriving, answering *pool
}

// New returns a Budget of a number of bytes.
func New(size int64) *Budget {
	return &Budget{arriving: newPool(size/3, patience), answering: newPool(size-size/3, patience)}
}

// ForProcess returns the usual Budget, or one of a quarter of Go's memory limit if that is less.
func ForProcess() *Budget { return New(min(usualSize, debug.SetMemoryLimit(-1)/4)) }

// Sender is who sends a body.
type Sender interface{ SenderName() string }

// Named is a Sender whose name is known already.
type Named string

// SenderName implements Sender.
func (n Named) SenderName() string { return string(n) }

// Body is the body of a request.
type Body struct {
	// Reader must fail beyond the Limit, as that of http.MaxBytesReader does.
	Reader io.Reader
	// Length is what the request has announced, or negative if it has not.
	Length, Limit int64
	// Sender is asked for its name only if the body is large.
	Sender Sender
	// Records says that the body is a batch of records, which take memory in proportion to their
	// bytes. In other JSON, each value may take hundreds of bytes.
	Records bool
}

// Read reads a body into an empty buffer, and reserves the memory for answering it until release
// is called. The error is that of the reader or the context, or a *fault.Error with the code
// overloaded. Nothing stays reserved after an error.
func (b *Budget) Read(ctx context.Context, into *bytes.Buffer, body Body) (release func(), err error) {
	into.Grow(int(min(max(body.Length, 0), freeBytes)) + bytes.MinRead)
	first := body.Reader
	if body.Length < 0 || body.Length > freeBytes {
		first = io.LimitReader(first, freeBytes)
	}
	n, err := into.ReadFrom(first)
	if err != nil {
		return nil, err
	}
	if n == freeBytes {
		arrived, err := b.readRest(ctx, into, body)
		if err != nil {
			return nil, err
		}
		defer arrived()
	}
	cost := costOf(into.Bytes(), body.Records)
	if cost <= freeCost {
		return func() {}, nil
	}
	return b.answering.take(ctx, body.Sender.SenderName(), cost)
}

// ReadRequest is Read for a request whose body is text of at most limit bytes. For a longer one,
// the error is an *http.MaxBytesError.
func (b *Budget) ReadRequest(w http.ResponseWriter, r *http.Request, into *bytes.Buffer, limit int64, sender string) (release func(), err error) {
	return b.Read(r.Context(), into, Body{
		Reader: http.MaxBytesReader(w, r.Body, limit), Length: min(r.ContentLength, limit), Limit: limit,
		Sender: Named(sender),
	})
}

// readRest reads what follows the free bytes. The memory for it stays reserved until release is called.
func (b *Budget) readRest(ctx context.Context, into *bytes.Buffer, body Body) (release func(), err error) {
	size := body.Length
	if size < 0 {
		size = 2 * body.Limit // the buffer grows by doubling
	}
	release, err = b.arriving.take(ctx, body.Sender.SenderName(), size)
	if err != nil {
		return nil, err
	}
	into.Grow(max(int(body.Length)-into.Len(), 0) + bytes.MinRead)
	if _, err := into.ReadFrom(body.Reader); err != nil {
		release()
		return nil, err
	}
	return release, nil
}

func costOf(body []byte, records bool) int64 {
	cost := costPerByte * int64(len(body))
	if records {
		return cost
	}
	return cost + costPerValue*int64(CountValues(body))
}
