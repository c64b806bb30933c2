package httpapi

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/stemedb/stemedb/api/v1"
)

// A refusal through net/http's server costs a third of a cached answer, so refusals alone would fill a node that is
// offered three times its capacity. While a node turns requests away, it therefore looks at each one as it comes off
// the connection, and writes the same refusal itself. All that it does not refuse goes on to net/http, byte for byte.

// screeningTime is for how long after a refusal on arrival the connections are screened.
const screeningTime = time.Second

// emptyBuffer is how much net/http reads if it holds no byte of the next request. Otherwise the rest of that request
// could pass for a whole one, and its beginning would be joined to the next, which a proxy may have from another client.
const emptyBuffer = 4 << 10

// screenedConn is a client's connection, above its TLS if it has any.
type screenedConn struct {
	net.Conn
	// accepted is the connection below TLS.
	accepted net.Conn
	server   *Server
	// awaitsRequest says that net/http has answered a request, and has not read since.
	awaitsRequest atomic.Bool
	refuser       refuser
}

// screenedTLSConn has the methods by which net/http recognises TLS.
type screenedTLSConn struct {
	*screenedConn
	secured *tls.Conn
}

func (c screenedTLSConn) HandshakeContext(ctx context.Context) error {
	return c.secured.HandshakeContext(ctx)
}

func (c screenedTLSConn) ConnectionState() tls.ConnectionState { return c.secured.ConnectionState() }

// screen wraps an accepted connection, in TLS too unless its configuration is nil.
func (s *Server) screen(accepted net.Conn, secure *tls.Config) net.Conn {
	if secure == nil {
		return &screenedConn{Conn: accepted, accepted: accepted, server: s}
	}

	secured := tls.Server(accepted, secure)
	return screenedTLSConn{&screenedConn{Conn: secured, accepted: accepted, server: s}, secured}
}

// noteState is the http.Server's ConnState. A connection's first request is left to net/http, which has already
// begun to count the time for it.
func (s *Server) noteState(conn net.Conn, state http.ConnState) {
	if screened, ok := conn.(interface{ note(http.ConnState) }); ok {
		screened.note(state)
	}
}

func (c *screenedConn) note(state http.ConnState) {
	c.awaitsRequest.Store(state == http.StateIdle)
	c.server.connections.note(c.accepted, state)
}

// CloseWrite lets net/http end its side before it closes, so that the client can read the last answer.
func (c *screenedConn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}

// Read returns the next bytes that are not a refused request.
func (c *screenedConn) Read(p []byte) (int, error) {
	for {
		n, err := c.Conn.Read(p)
		if !c.awaitsRequest.Swap(false) || len(p) != emptyBuffer || err != nil || !c.server.isScreening() {
			return n, err
		}

		response := c.refuser.responseTo(c.server, p[:n], c.RemoteAddr())
		if response == nil {
			return n, nil
		}
		if err := c.respond(response); err != nil {
			return 0, err
		}
		c.note(http.StateIdle)
	}
}

func (s *Server) isScreening() bool { return time.Now().UnixNano() < s.screenUntil.Load() }

func (c *screenedConn) respond(response []byte) error {
	// The connection is idle again, also if its client reads nothing.
	if err := c.SetDeadline(time.Now().Add(idleTimeout)); err != nil {
		return err
	}

	_, err := c.Write(response)
	return err
}

// refuser makes the early refusals for one peer.
type refuser struct {
	last lastRefusal
	// closes says that a connection ends with its refusal.
	closes bool
}

// responseTo returns nil unless some bytes are a request that is turned away. The result is valid until the next call.
func (f *refuser) responseTo(s *Server, received []byte, peer net.Addr) []byte {
	if f.last.isRepeatedBy(received) {
		if s.turnAway(f.last.request, s.connections.describe()) == nil {
			return nil
		}
		return f.last.repeat()
	}

	e := earlyExchanges.Get().(*earlyExchange) //nolint:forcetypeassert // the pool holds nothing else
	defer earlyExchanges.Put(e)

	request := e.parse(received)
	if request == nil {
		return nil
	}

	request.RemoteAddr = peer.String()
	if !f.writeRefusal(s, e, request, received) {
		return nil
	}
	return bytes.Clone(e.response)
}

// writeRefusal writes the refusal of a request that is turned away, and remembers that of a read. A browser's request
// needs the headers of CORS, and a watch may need a stream, so those take the long way.
func (f *refuser) writeRefusal(s *Server, e *earlyExchange, r *http.Request, received []byte) bool {
	ctx := s.echo.AcquireContext()
	defer s.echo.ReleaseContext(ctx)

	ctx.Reset(r, e)
	s.echo.Router().Find(r.Method, echo.GetPath(r), ctx)
	if !s.waitingRoutes[[2]string{r.Method, ctx.Path()}] || ctx.Path() == watchPath || r.Header["Origin"] != nil {
		return false
	}

	arrival := (&call{Context: ctx, server: s}).arrivingRequest()
	refusal := s.turnAway(arrival, s.connections.describe())
	if refusal == nil {
		return false
	}

	if f.closes {
		e.header.Set("Connection", "close")
	}
	_ = s.observe(func(echo.Context) error { return refusal })(ctx) // observe answers every error itself

	if r.ContentLength == 0 && s.config.Tracer == nil { // a trace needs a span for each
		f.last.request, f.last.counters = arrival, s.metrics.overloadCounters(ctx.Path())
		f.last.remember(received, e.response, e.header.Get(v1.HeaderRequestID))
	}
	return true
}

// earlyExchange has the buffers for reading a request and refusing it. It is the refusal's http.ResponseWriter.
type earlyExchange struct {
	received bytes.Reader
	buffered bufio.Reader
	header   http.Header
	response []byte
}

var earlyExchanges = sync.Pool{New: func() any { return &earlyExchange{header: http.Header{}} }}

// parse returns nil unless the bytes are exactly one request of a known length, whose answer has a body and leaves
// the connection open.
func (e *earlyExchange) parse(received []byte) *http.Request {
	clear(e.header)
	e.response = e.response[:0]
	e.received.Reset(received)
	e.buffered.Reset(&e.received)

	r, err := http.ReadRequest(&e.buffered)
	if err != nil || r.Proto != "HTTP/1.1" || r.Close || r.Method == http.MethodHead || r.ContentLength < 0 {
		return nil
	}
	if _, err := io.Copy(io.Discard, r.Body); err != nil || e.buffered.Buffered()+e.received.Len() > 0 {
		return nil
	}

	return r
}

func (e *earlyExchange) Header() http.Header { return e.header }

// WriteHeader needs no escaping, since no header has a client's text but the request's id, which has been checked.
func (e *earlyExchange) WriteHeader(int) {
	e.response = append(e.response, "HTTP/1.1 503 Service Unavailable\r\n"...)
	for name, values := range e.header {
		e.response = append(append(append(append(e.response, name...), ": "...), values[0]...), "\r\n"...)
	}
	e.response = append(e.response, "\r\n"...)
}

func (e *earlyExchange) Write(body []byte) (int, error) {
	e.response = append(e.response, body...)
	return len(body), nil
}
