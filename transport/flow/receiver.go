package flow

import (
	"net"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/internal/net/network"
)

// receiptInterval is how often a Receiver that is busy, or gets very few bytes, sends a receipt.
const receiptInterval = time.Second

// Receiver is the listening side of a connection with receipts. One goroutine may read while
// another writes. Its reads have only the deadlines that the caller sets.
type Receiver struct {
	net.Conn

	limit          time.Duration
	reading        atomic.Bool
	unacknowledged atomic.Uint32

	mu    network.Mutex // held while a frame is written
	frame []byte
	timer *time.Timer
}

// NewReceiver wraps a connection. It fails if the peer does not take a frame within limit.
func NewReceiver(conn net.Conn, limit time.Duration) *Receiver {
	r := &Receiver{Conn: conn, limit: limit}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.timer = time.AfterFunc(receiptInterval, r.showLife)
	return r
}

// showLife sends a receipt unless this side is waiting for the peer and owes it nothing.
func (r *Receiver) showLife() {
	idle := r.reading.Load() && r.unacknowledged.Load() == 0
	if !idle && r.send(nil) != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.timer != nil {
		r.timer.Reset(receiptInterval)
	}
}

// Read returns the peer's bytes, and acknowledges them.
func (r *Receiver) Read(p []byte) (int, error) {
	r.reading.Store(true)
	n, err := r.Conn.Read(p)
	r.reading.Store(false)
	if r.unacknowledged.Add(uint32(n)) >= receiptBytes && err == nil {
		err = r.send(nil)
	}
	return n, err
}

// Write sends an answer.
func (r *Receiver) Write(p []byte) (int, error) {
	written := 0
	for written < len(p) {
		size := min(len(p)-written, maxChunk)
		if err := r.send(p[written : written+size]); err != nil {
			return written, err
		}
		written += size
	}
	return written, nil
}

func (r *Receiver) send(payload []byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.frame = appendFrame(r.frame[:0], r.unacknowledged.Swap(0), payload)
	err := r.SetWriteDeadline(time.Now().Add(r.limit))
	if err == nil {
		_, err = r.Conn.Write(r.frame)
	}
	if err != nil {
		_ = r.Conn.Close() // a part of the frame may have been sent
	}
	return explain(err, r.limit)
}

// Close closes the connection, and ends the receipts.
func (r *Receiver) Close() error {
	err := r.Conn.Close()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.timer != nil {
		r.timer.Stop()
		r.timer = nil
	}
	return err
}
