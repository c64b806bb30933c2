package flow

import (
	"net"
	"time"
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
