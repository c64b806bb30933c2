package flow

import (
	"net"
	"sync/atomic"
	"time"
)

const (
	// maxBuffered is about the most that the kernels and proxies between two nodes hold.
	maxBuffered = 8 << 20
	// slowestRate, in bytes a second, is a quarter of the slowest link that a cluster must work on.
	slowestRate = 32 << 10
)

// Requests wraps the listening side of a connection on which every request is answered. It may be
// idle for any time, but a request that has begun must go on within limit.
func Requests(conn net.Conn, limit time.Duration) net.Conn {
	return &requestConn{Conn: conn, limit: limit}
}

// requestConn is used by one goroutine at a time.
type requestConn struct {
	net.Conn

	limit time.Duration
	begun bool // bytes were read since the last answer
}

func (c *requestConn) Read(p []byte) (int, error) {
	if c.begun {
		_ = c.SetReadDeadline(time.Now().Add(c.limit)) // it fails only on a closed connection, like the read
		defer func() { _ = c.SetReadDeadline(time.Time{}) }()
	}
	n, err := c.Conn.Read(p)
	c.begun = c.begun || n > 0
	if err != nil {
		_ = c.Close()
	}
	return n, explain(err, c.limit)
}

func (c *requestConn) Write(p []byte) (int, error) {
	c.begun = false
	return c.Conn.Write(p)
}

// WithoutReceipts wraps the dialling side of a connection to a node of version 0.4. Progress cannot
// be seen there, so the peer gets limit and the time that a very slow link needs for what may
// still be in the buffers.
func WithoutReceipts(conn net.Conn, limit time.Duration) net.Conn {
	return &blindConn{Conn: conn, limit: limit}
}

type blindConn struct {
	net.Conn

	limit time.Duration
	// drainedAt is when the slowest link will have delivered what was written, in Unix nanoseconds.
	drainedAt atomic.Int64
	// recent counts the bytes that were written since the last answer.
	recent atomic.Int64
}

func timeFor(bytes int) time.Duration { return time.Duration(bytes) * time.Second / slowestRate }

// patience is how long the peer may take from now on.
func (c *blindConn) patience() time.Duration {
	return c.limit + max(0, time.Until(time.Unix(0, c.drainedAt.Load())))
}

func (c *blindConn) Write(p []byte) (int, error) {
	c.recent.Add(int64(len(p)))
	buffered := min(c.patience()-c.limit+timeFor(len(p)), timeFor(maxBuffered))
	c.drainedAt.Store(time.Now().Add(buffered).UnixNano())
	patience := c.patience()
	_ = c.SetWriteDeadline(time.Now().Add(patience)) // it fails only on a closed connection, like the write
	n, err := c.Conn.Write(p)
	return n, explain(err, patience)
}

func (c *blindConn) Read(p []byte) (int, error) {
	patience := c.patience()
	_ = c.SetReadDeadline(time.Now().Add(patience)) // it fails only on a closed connection, like the read
	n, err := c.Conn.Read(p)
	// An answer shows that the earlier requests have arrived. In a pipeline, the recent ones may not have.
	recent := min(c.recent.Swap(0), maxBuffered)
	c.drainedAt.Store(min(c.drainedAt.Load(), time.Now().Add(timeFor(int(recent))).UnixNano()))
	return n, explain(err, patience)
}
