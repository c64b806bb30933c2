package httpapi

import (
	"container/list"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/guard/overload"
)

// evictionAge is how long a connection may wait for a request and still count as in use.
const evictionAge = 500 * time.Millisecond

// acceptsInARow is how many new connections may come before the work that is ready. Otherwise a flood of them would
// stand in Go's scheduler, and every step of a request would wait behind it until its client has left.
const acceptsInARow = 16

// connections bounds the HTTP connections that are open at once. At the limit, a new connection evicts the one
// that has waited longest for a request. The new one is closed only if every connection has a request under way.
// So neither idle clients nor those that never finish their headers can keep others out.
type connections struct {
	most    int
	evicted prometheus.Counter
	refused prometheus.Counter
	// unaccepted is the length of the kernel's backlog when the last connection was taken from it.
	unaccepted atomic.Int64

	mu      sync.Mutex
	open    map[net.Conn]*list.Element // nil while a request is under way
	waiting list.List                  // of waitingConn, the longest waiting first
	// closed is signalled when a connection has been closed.
	closed chan struct{}
}

// waitingConn is a connection without a request under way.
type waitingConn struct {
	net.Conn
	since time.Time
}

// limitedListener is a listener whose connections are bounded.
type limitedListener struct {
	net.Listener
	server   *Server
	secure   *tls.Config
	accepted int
	// skipping says that the last connection was unwanted.
	skipping bool
	// refuser is for the connections of lastPeer that are refused as they are accepted.
	refuser  refuser
	lastPeer netip.Addr
	// peeked has room for a small request, or for a TLS hello with post-quantum keys.
	peeked [emptyBuffer]byte
}

// Listener prepares a listener for a server of HTTPServer. It bounds the connections by Config.MaxConnections, and
// speaks TLS unless secure is nil.
func (s *Server) Listener(l net.Listener, secure *tls.Config) net.Listener {
	if secure != nil {
		secure = secure.Clone()
		secure.GetConfigForClient, secure.NextProtos = s.awaitHandshakeTurn, []string{"http/1.1"}
	}
	return &limitedListener{Listener: l, server: s, secure: secure}
}

// Accept implements net.Listener.
func (l *limitedListener) Accept() (net.Conn, error) {
	l.accepted++
	if l.accepted%acceptsInARow == 0 {
		runtime.Gosched()
	}

	for {
		conn, err := l.nextWanted()
		if err != nil {
			return nil, err
		}

		l.server.connections.awaitRoom()
		if l.server.connections.admit(conn) {
			return l.server.screen(conn, l.secure), nil
		}
		_ = conn.Close()
	}
}

// nextWanted passes over connections whose clients have left, and over the surplus of a flood of new connections.
// Serving those would take long enough for the next clients to leave too.
func (l *limitedListener) nextWanted() (net.Conn, error) {
	for {
		if l.skipping {
			conn := l.skipUnwanted()
			l.noteBacklog()
			if conn != nil {
				l.skipping = false
				return conn, nil
			}
		}

		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}

		l.noteBacklog()
		l.skipping = l.isUnwanted(conn)
		if !l.skipping {
			return conn, nil
		}
		_ = conn.Close()
	}
}

// awaitRoom holds a new connection back while the one that it would evict is in use, for at most evictionAge.
// Further ones wait in the kernel's backlog meanwhile. Otherwise, in a burst of connections, each would be evicted
// before its request has arrived, and its client would connect again and evict the next.
func (c *connections) awaitRoom() {
	until := c.evictableAt()
	for c.count() >= c.most && time.Now().Before(until) {
		select {
		case <-c.closed:
		case <-time.After(time.Until(until)):
		}
	}
}

// evictableAt is when the longest waiting connection reaches evictionAge, or zero if none is waiting.
func (c *connections) evictableAt() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()

	oldest := c.waiting.Front()
	if oldest == nil {
		return time.Time{}
	}
	return oldest.Value.(waitingConn).since.Add(evictionAge) //nolint:forcetypeassert // the list holds nothing else
}

// admit registers a new connection, and makes room for it if necessary.
func (c *connections) admit(conn net.Conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.open) >= c.most {
		oldest := c.waiting.Front()
		if oldest == nil {
			c.refused.Inc()
			return false
		}
		victim := c.waiting.Remove(oldest).(waitingConn).Conn //nolint:forcetypeassert // the list holds nothing else
		delete(c.open, victim)
		_ = victim.Close()
		c.evicted.Inc()
	}
	c.open[conn] = c.waiting.PushBack(waitingConn{conn, time.Now()})
	return true
}

// note takes the state of a connection. It is new until its first request's headers are there, and idle between
// requests.
func (c *connections) note(conn net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	place, open := c.open[conn]
	if !open { // evicted
		return
	}
	if place != nil {
		c.waiting.Remove(place)
		c.open[conn] = nil
	}
	switch state {
	case http.StateNew, http.StateIdle:
		c.open[conn] = c.waiting.PushBack(waitingConn{conn, time.Now()})
	case http.StateClosed, http.StateHijacked:
		delete(c.open, conn)
		select {
		case c.closed <- struct{}{}:
		default:
		}
	case http.StateActive:
	}
}

// connectionUse says how busy the connections are.
type connectionUse struct {
	overload.Connections
	// atReserve says that the remaining ones are kept for probes and operators. It does not matter whether the others
	// wait for a turn, a leader, a body or an event.
	atReserve bool
}

// describe calls connections scarce while more than three quarters of the allowed ones have a request under way.
// The heaviest senders are refused from there on, which leaves an eighth to the others before the reserve begins.
func (c *connections) describe() connectionUse {
	c.mu.Lock()
	defer c.mu.Unlock()

	busy := len(c.open) - c.waiting.Len()
	return connectionUse{
		Connections: overload.Connections{Open: len(c.open), Unaccepted: int(c.unaccepted.Load()), Scarce: busy > c.most-c.most/4},
		atReserve:   busy > c.most-c.most/8,
	}
}

// count is the number of open connections.
func (c *connections) count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.open)
}

func newConnections(most int) *connections {
	return &connections{
		most: most, open: map[net.Conn]*list.Element{}, closed: make(chan struct{}, 1),
		evicted: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "stemedb_http_connections_evicted_total",
			Help: "Connections without a request under way that were closed to make room for a new one.",
		}),
		refused: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "stemedb_http_connections_refused_total",
			Help: "Connections that were closed at once: as many as are allowed had a request under way.",
		}),
	}
}

// collectors are the metrics of connections.
func (c *connections) collectors() []prometheus.Collector {
	open := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "stemedb_http_connections", Help: "Open HTTP connections.",
	}, func() float64 { return float64(c.count()) })
	return []prometheus.Collector{open, c.evicted, c.refused}
}
