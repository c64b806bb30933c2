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
	// costPerByte estimates what decoding and answering a body take, and costPerValue what encoding/json
	// adds for each value. A test in tests/clustertest sends the largest requests at once to check them.
	costPerByte, costPerValue = 8, 400
)

// Budget is the memory that bodies share. It is safe for concurrent use.
type Budget struct {
	transit, work *pool
}

// New returns a Budget of a number of bytes.
func New(size int64) *Budget {
	return &Budget{transit: newPool(size/3, patience), work: newPool(size-size/3, patience)}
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
	// Reader must fail beyond a limit, as that of http.MaxBytesReader does.
	Reader io.Reader
	// Length is what the request has announced, or negative if it has not.
	Length int64
	// Sender is asked for its name only if the body is large.
	Sender Sender
	// Inspect, if not nil, sees the whole body before the request waits for memory to decode it. It
	// refuses the body, or returns what it takes beyond the usual multiple of its size.
	Inspect func(body []byte) (cost int64, err error)
}

// Of returns the Body of a request. Beyond limit bytes, reading it fails with an *http.MaxBytesError.
func Of(w http.ResponseWriter, r *http.Request, limit int64, sender Sender) Body {
	return Body{Reader: http.MaxBytesReader(w, r.Body, limit), Length: min(r.ContentLength, limit), Sender: sender}
}

// CostOfJSON is the Inspect of a body that encoding/json decodes. It refuses nothing.
func CostOfJSON(body []byte) (int64, error) { return CostOfValues(CountValues(body)), nil }

// CostOfValues is CostOfJSON for a body whose values are counted already.
func CostOfValues(values int) int64 { return costPerValue * int64(values) }

// Hold is the memory that one request has reserved. The zero value holds none.
type Hold struct {
	transit []func()
	work    func()
}

// Answered gives back the memory for working on the body. Call it before the answer is sent, which
// a slow client can drag out.
func (h *Hold) Answered() {
	if h.work != nil {
		h.work()
	}
}

// Release gives everything back. It may be called again.
func (h *Hold) Release() {
	h.Answered()
	for _, release := range h.transit {
		release()
	}
}

// Read reads a body into an empty buffer, and reserves the memory for answering it. The error is that
// of the reader, of Inspect or of the context, or a *fault.Error with the code overloaded. Nothing
// stays reserved after an error.
func (b *Budget) Read(ctx context.Context, into *bytes.Buffer, body Body) (Hold, error) {
	var hold Hold
	err := b.receive(ctx, into, body, &hold)
	if err == nil {
		hold.work, err = b.reserveWork(ctx, into.Bytes(), body)
	}
	if err != nil {
		hold.Release()
		return Hold{}, err
	}
	return hold, nil
}

// receive reads the free bytes, and then reserves the rest of the announced length. Without one, it
// reserves as much again as it has read, until the body ends.
func (b *Budget) receive(ctx context.Context, into *bytes.Buffer, body Body, hold *Hold) error {
	if 0 <= body.Length && body.Length <= freeBytes {
		into.Grow(int(body.Length) + bytes.MinRead)
		_, err := into.ReadFrom(body.Reader)
		return err
	}
	for part := int64(freeBytes); ; {
		n, err := into.ReadFrom(io.LimitReader(body.Reader, part))
		if err != nil || n < part {
			return err
		}
		part = int64(into.Len())
		if body.Length > part {
			part = body.Length - part + 1 // one more, to see the end
		}
		release, err := b.transit.take(ctx, body.Sender.SenderName(), part)
		if err != nil {
			return err
		}
		hold.transit = append(hold.transit, release)
		into.Grow(int(part) + bytes.MinRead)
	}
}

// reserveWork returns nil for a body that is small enough to need no reservation.
func (b *Budget) reserveWork(ctx context.Context, whole []byte, body Body) (release func(), err error) {
	var cost int64
	if body.Inspect != nil {
		if cost, err = body.Inspect(whole); err != nil {
			return nil, err
		}
	}
	cost += costPerByte * int64(len(whole))
	if cost <= freeCost {
		return nil, nil
	}
	return b.work.take(ctx, body.Sender.SenderName(), cost)
}
