package sim

import (
	"bytes"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"time"
)

const (
	// window is how many bytes may be written and not yet read before a writer has to wait.
	window = 1 << 20
	// segmentBytes is the most that arrives at once. Connections take turns on a slow link by segments.
	segmentBytes = 4 << 10
	// longestQueue is how far a connection may write ahead of a slow link. Beyond that it may write one
	// more segment's bytes, so that small messages do not wait for another connection's large ones.
	longestQueue = 250 * time.Millisecond
	// defaultKeepAlive is when an idle connection that has stalled ends with Go's default settings.
	defaultKeepAlive = 150 * time.Second
	// retransmissionLimit is when Linux ends a connection whose bytes are not acknowledged.
	retransmissionLimit = 15 * time.Minute
)

// conn is one end of a connection. Its unexported methods, apart from setDeadline, need the network's lock held.
type conn struct {
	network *Network
	out     *wire
	local   netip.AddrPort
	peer    *conn
	reading *waiter
	writing *waiter

	inbox     []segment // on its way here, or not read yet
	unread    int       // the bytes of the inbox
	endsAt    time.Time // when this end learns that the peer has closed; zero while it has not
	leftAt    time.Time // when the last segment that this end wrote leaves its host
	ahead     int       // the bytes that it has written beyond longestQueue
	stalledAt time.Time // zero unless the connection stalls
	keepAlive time.Duration
	broken    error // why this end can neither read nor write any more
	closed    bool
}

type segment struct {
	data    []byte
	arrival time.Time
}

func newConn(n *Network, out *wire, local netip.AddrPort) *conn {
	return &conn{network: n, out: out, local: local, reading: newWaiter(), writing: newWaiter(), keepAlive: defaultKeepAlive}
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	defer c.reading.takeTurn()()
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	for {
		if err := c.failure("read", c.reading); err != nil {
			return 0, err
		}
		next := c.nextArrival()
		switch {
		case c.stalls():
			c.reading.wait(&c.network.mu, c.givesUpAt())
		case !passed(next):
			c.reading.wait(&c.network.mu, next)
		case len(c.inbox) == 0:
			return 0, io.EOF
		default:
			return c.take(p), nil
		}
	}
}

// nextArrival is the time of the next segment or of the end. It is zero if nothing is on its way.
func (c *conn) nextArrival() time.Time {
	if len(c.inbox) > 0 {
		return c.inbox[0].arrival
	}
	return c.endsAt
}

// take moves what has arrived into p.
func (c *conn) take(p []byte) (taken int) {
	for taken < len(p) && len(c.inbox) > 0 && passed(c.inbox[0].arrival) {
		first := &c.inbox[0]
		n := copy(p[taken:], first.data)
		taken += n
		first.data = first.data[n:]
		if len(first.data) == 0 {
			c.inbox = c.inbox[1:]
		}
	}
	c.unread -= taken
	c.peer.writing.wakeAt(time.Now())
	return taken
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (written int, err error) {
	defer c.writing.takeTurn()()
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	for {
		if err := c.failure("write", c.writing); err != nil {
			return written, err
		}
		linkHasRoomAt := c.leftAt.Add(-longestQueue)
		switch {
		case written == len(p):
			return written, nil
		case passed(c.endsAt) && !c.stalls():
			return written, c.opError("write", syscall.EPIPE)
		case c.peer.unread >= window && c.stalls():
			c.writing.wait(&c.network.mu, c.givesUpAt())
		case c.peer.unread >= window:
			c.writing.wait(&c.network.mu, c.endsAt)
		case c.ahead >= segmentBytes && linkHasRoomAt.After(time.Now()):
			c.writing.wait(&c.network.mu, linkHasRoomAt)
		default:
			size := min(len(p)-written, segmentBytes)
			c.send(p[written : written+size])
			written += size
		}
	}
}

func (c *conn) send(data []byte) {
	if time.Until(c.leftAt) <= longestQueue {
		c.ahead = 0
	}
	c.ahead += len(data)
	c.leftAt = c.out.send(len(data))
	arrival := c.leftAt.Add(c.out.latency())
	c.peer.inbox = append(c.peer.inbox, segment{data: bytes.Clone(data), arrival: arrival})
	c.peer.unread += len(data)
	c.peer.reading.wakeAt(arrival)
}

// failure returns why a read or a write cannot go on, or nil.
func (c *conn) failure(op string, w *waiter) error {
	c.giveUpIfDue()
	switch {
	case c.closed:
		return c.opError(op, net.ErrClosed)
	case c.broken != nil:
		return c.opError(op, c.broken)
	case passed(w.deadline):
		return c.opError(op, os.ErrDeadlineExceeded)
	default:
		return nil
	}
}

func (c *conn) opError(op string, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
}

// suffer applies the fault of a link that has just been set.
func (c *conn) suffer(fault OpenFault) {
	c.giveUpIfDue()
	c.peer.giveUpIfDue()
	switch {
	case fault != Stall:
		c.stalledAt = time.Time{}
	case !c.stalls():
		c.stalledAt = time.Now()
	}
	peerHasGivenUp := fault != Stall && c.peer.broken != nil
	if c.broken == nil && (fault == Reset || peerHasGivenUp) {
		c.broken = syscall.ECONNRESET
	}
	c.wake()
}

func (c *conn) stalls() bool { return !c.stalledAt.IsZero() }

// givesUpAt is when TCP ends a connection that stalls. It sends no keep-alive while bytes are unacknowledged.
func (c *conn) givesUpAt() time.Time {
	if c.peer.unread > 0 {
		return c.stalledAt.Add(retransmissionLimit)
	}
	return c.stalledAt.Add(c.keepAlive)
}

func (c *conn) giveUpIfDue() {
	if c.broken == nil && c.stalls() && passed(c.givesUpAt()) {
		c.broken = syscall.ETIMEDOUT
	}
}

func (c *conn) wake() {
	c.reading.wakeAt(time.Now())
	c.writing.wakeAt(time.Now())
}

// Close implements net.Conn. The peer can still read what was written before.
func (c *conn) Close() error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if c.closed {
		return c.opError("close", net.ErrClosed)
	}
	c.close()
	return nil
}

func (c *conn) close() {
	c.closed = true
	c.peer.endsAt = c.out.send(0).Add(c.out.latency())
	c.wake()
	c.peer.wake()
	if c.peer.closed {
		delete(c.out.dialled, c)
		delete(c.peer.out.dialled, c.peer)
	}
}

// LocalAddr implements net.Conn.
func (c *conn) LocalAddr() net.Addr { return net.TCPAddrFromAddrPort(c.local) }

// RemoteAddr implements net.Conn.
func (c *conn) RemoteAddr() net.Addr { return c.peer.LocalAddr() }

// SetDeadline implements net.Conn.
func (c *conn) SetDeadline(t time.Time) error { return c.setDeadline(t, c.reading, c.writing) }

// SetReadDeadline implements net.Conn.
func (c *conn) SetReadDeadline(t time.Time) error { return c.setDeadline(t, c.reading) }

// SetWriteDeadline implements net.Conn.
func (c *conn) SetWriteDeadline(t time.Time) error { return c.setDeadline(t, c.writing) }

func (c *conn) setDeadline(t time.Time, waiters ...*waiter) error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if c.closed {
		return c.opError("set", net.ErrClosed)
	}
	for _, w := range waiters {
		w.deadline = t
		w.wakeAt(t)
	}
	return nil
}

// SetKeepAliveConfig is the method of net.TCPConn, for settings that are enabled and complete.
func (c *conn) SetKeepAliveConfig(config net.KeepAliveConfig) error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.keepAlive = config.Idle + time.Duration(config.Count)*config.Interval
	c.wake()
	return nil
}
