package httpapi

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/overload"
	"github.com/stemedb/stemedb/internal/fault"
)

// smallBody is the size up to which reading a body costs little beside the rest of a request.
const smallBody = 16 << 10

// Line makes requests take turns, as overload.Line does.
type Line interface {
	Pass() bool
	Wait(context.Context, overload.Request) error
	Refuse(overload.Sender) error
	TurnAway(overload.Request, overload.Connections) error
}

// waitsInLine reports whether the requests of a route take turns. All do but those with which an operator
// watches and manages the cluster and its API keys, since those are needed most when it is overloaded.
func (r *route) waitsInLine() bool { return !r.manages() || r.forClients }

// manages reports whether the route is about the node, the cluster or its API keys, and not about data.
func (r *route) manages() bool {
	return r.tag == tagOperations || r.tag == tagCluster || r.tag == tagKeys
}

// checkOnArrival refuses a request for which the node has no room, before it has cost anything.
func (c *call) checkOnArrival() error {
	if c.server.config.Line == nil {
		return nil
	}

	connections := c.server.connections.describe()
	if err := c.server.turnAway(c.arrivingRequest(), connections); err != nil {
		c.limitWaitForBody()
		return err
	}
	if connections.atReserve {
		return c.refuseAtReserve()
	}
	return nil
}

// turnAway refuses the surplus of a sender that floods the node.
func (s *Server) turnAway(request overload.Request, connections connectionUse) error {
	err := s.config.Line.TurnAway(request, connections.Connections)
	if err != nil {
		s.screenUntil.Store(time.Now().Add(screeningTime).UnixNano())
	}
	return err
}

// arrivingRequest describes a request whose secret is not checked yet. A wrong one can only get itself refused.
func (c *call) arrivingRequest() overload.Request {
	if secret := presentedSecret(c.Request()); secret != "" && c.server.config.Auth.Enabled {
		return c.lineRequestOf(auth.IDOf(secret))
	}
	return c.lineRequestOf("")
}

// refuseAtReserve refuses a request that would hold a reserved connection. Its sender counts by address, because
// the check of an API key may wait for a leader too.
func (c *call) refuseAtReserve() error {
	c.limitWaitForBody()
	return c.server.config.Line.Refuse(c.lineRequest().Sender)
}

// limitWaitForBody is for a request that is refused unread. net/http reads the body before it answers.
func (c *call) limitWaitForBody() {
	if c.Request().ContentLength != 0 {
		_ = http.NewResponseController(c.Response().Writer).SetReadDeadline(time.Now().Add(lingerPause)) // a call in process has no connection
	}
}

// KeepReserve makes a front end that shares the server's connections leave the last ones to probes and operators.
func (s *Server) KeepReserve(frontEnd http.Handler) http.Handler {
	refuse := s.observe(func(ctx echo.Context) error { return ctx.(*call).refuseAtReserve() })
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.config.Line != nil && s.connections.describe().atReserve {
			_ = refuse(s.echo.NewContext(r, w)) // observe has answered the error
			return
		}
		frontEnd.ServeHTTP(w, r)
	})
}

// joinLine makes a request wait for its turn on arrival, unless it is a read. Reads wait together for their
// read index, and would then all compute at once, so they call AwaitTurn when they have their view. A read with
// a large body cannot be put off that long, because it is parsed first.
func (s *Server) joinLine(c *call, r *route) error {
	c.needsTurn = s.config.Line != nil && r.waitsInLine()
	if r.knows("consistency") && !hasLargeBody(c.Request()) {
		return nil
	}
	return c.AwaitTurn(c.Request().Context())
}

// AwaitTurn returns when the request may begin to compute, which is at once if it has had its turn. It implements
// query.Turn.
func (c *call) AwaitTurn(ctx context.Context) error {
	if !c.needsTurn {
		return nil
	}

	if err := c.takeTurn(ctx); err != nil {
		c.refundRead()
		return err
	}

	c.needsTurn = false
	return nil
}

func (c *call) takeTurn(ctx context.Context) error {
	line := c.server.config.Line
	if line.Pass() {
		return ctx.Err()
	}

	c.readSmallBodyAhead()
	return line.Wait(ctx, c.lineRequest())
}

func (c *call) lineRequest() overload.Request {
	if c.key == nil {
		return c.lineRequestOf("")
	}
	return c.lineRequestOf(c.key.ID)
}

// lineRequestOf counts a request without the id of a key by its address.
func (c *call) lineRequestOf(keyID string) overload.Request {
	request := overload.Request{Kind: overload.Kind{Route: c.Path(), Large: hasLargeBody(c.Request())}, Arrived: c.arrived}
	if keyID != "" {
		request.Sender.APIKey = keyID
		return request
	}

	address, _ := c.server.clientAddr(c.Request())
	request.Sender.Address = address.String()
	return request
}

func hasLargeBody(r *http.Request) bool { return r.ContentLength < 0 || r.ContentLength > smallBody }

// readSmallBodyAhead is for a request that has to wait. net/http notices that a client has left only once the
// body has been read.
func (c *call) readSmallBodyAhead() {
	r := c.Request()
	if r.ContentLength == 0 || hasLargeBody(r) || c.read >= 0 {
		return
	}

	body := bytes.NewBuffer(make([]byte, 0, r.ContentLength+bytes.MinRead))
	if _, err := body.ReadFrom(r.Body); err != nil {
		r.Body = io.NopCloser(io.MultiReader(body, failingReader{err}))
		return
	}
	r.Body = io.NopCloser(body)
}

// failingReader gives a handler the error with which the rest of its body could not be read.
type failingReader struct{ err error }

func (f failingReader) Read([]byte) (int, error) { return 0, f.err }

// refundRead gives back what a read was charged on arrival. A write is charged only after its turn.
func (c *call) refundRead() {
	if c.account != nil {
		c.account.ReduceRead(0)
		c.showQuota()
	}
	if !c.prepaid {
		noteRefunded(c.Request())
	}
}

// awaitHandshakeTurn is the GetConfigForClient of a Listener, and leaves its tls.Config as it is. It runs
// when a client's hello has been read and before any key is computed, so a client that is silent or stalls is not
// in the line.
func (s *Server) awaitHandshakeTurn(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	if s.config.Line == nil {
		return nil, nil
	}

	// By then net/http has given the handshake up, without ending its context.
	ctx, cancel := context.WithTimeout(hello.Context(), readHeaderTimeout)
	defer cancel()

	if err := s.config.Line.Wait(ctx, handshakeRequest(hello.ServerName != "")); err != nil {
		// This makes net/http just close the connection. An error would cost a log line, and send an alert that
		// the client takes for a fault of TLS.
		panic(http.ErrAbortHandler)
	}
	return nil, nil
}

func handshakeRequest(byName bool) overload.Request {
	return overload.Request{Sender: overload.Sender{Handshakes: true}, Kind: overload.Kind{ByName: byName}, Arrived: time.Now()}
}

// gotNoTurn reports whether the line has refused a request. It logs a summary of those.
func gotNoTurn(err error) bool {
	return errors.Is(err, overload.ErrRefused) || errors.Is(err, overload.ErrNoConnection)
}

// faultOf returns what an error is answered and logged as. The node reports a wait for the cluster that was cut short
// as the lack of a leader, or as an unknown outcome. While there is a leader, the cause is only that the client has
// left, as many do in an overload.
func (c *call) faultOf(err error) *fault.Error {
	f, ctx := fault.Of(routingFault(err)), c.Request().Context()
	blamesCluster := f.Code == v1.CodeNoLeader || f.Code == v1.CodeOutcomeUnknown
	hasLeft := errors.Is(err, context.Canceled) && errors.Is(ctx.Err(), context.Canceled)
	if blamesCluster && hasLeft && c.store != nil && c.store.Health(ctx).Leader != "" {
		return fault.Of(context.Canceled)
	}
	return f
}
