package httpapi

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	semconv "go.opentelemetry.io/otel/semconv/v1.22.0"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/process/tracing"
)

// unmatched is the label route of requests that no route matches.
const unmatched = "unmatched"

// noStore is shared by all answers, which saves each an allocation.
var noStore = []string{"no-store"}

// observe is around every request: it gives it an id, turns an error or a panic
// into a problem, counts it, and writes its line of the access log. One
// function rather than a chain, since it runs for every claim written.
func (s *Server) observe(next echo.HandlerFunc) echo.HandlerFunc {
	return func(ctx echo.Context) error {
		start := time.Now()
		c := &call{Context: ctx, server: s, arrived: start, read: -1}
		request, response := c.Request(), c.Response()
		c.id = requestID(request)
		header := response.Header()
		header[v1.HeaderRequestID] = []string{c.id}
		header["X-Content-Type-Options"] = []string{"nosniff"}
		// A shared cache would hand out stale answers, and those for an X-API-Key to anybody.
		header["Cache-Control"] = noStore
		if node := s.node(); node != "" {
			header[v1.HeaderNode] = []string{node}
		}
		s.nameCluster(header)
		code := ""
		span := s.startTrace(c)
		err := s.recoverPanic(c, next)
		took := time.Since(start) // without the wait for a refused body
		if err != nil {
			code = s.fail(c, err)
			s.metrics.failed(c, code)
		}
		s.metrics.requests.WithLabelValues(s.routeOf(c), statusLabel(response.Status)).Inc()
		if !gotNoTurn(err) {
			s.logRequest(c, code, took)
		}
		endTrace(span, response.Status, code, start.Add(took))
		return nil
	}
}

// recoverPanic calls the handler and returns a panic as an error.
func (s *Server) recoverPanic(c *call, next echo.HandlerFunc) (err error) {
	defer c.share.End()
	defer func() {
		switch p := recover(); p {
		case nil:
		case http.ErrAbortHandler: // the handler wants the connection cut
			panic(p)
		default:
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return next(c)
}

// logRequest writes the line of a request in the access log.
func (s *Server) logRequest(c *call, code string, took time.Duration) {
	request, response := c.Request(), c.Response()
	route := s.routeOf(c)
	level := slog.LevelInfo
	if c.prepaid || c.probe && response.Status == http.StatusOK {
		level = slog.LevelDebug
	}
	if response.Status >= http.StatusInternalServerError && route != "/readyz" { // "not ready" is that route's answer
		level = slog.LevelWarn
	}
	ctx := request.Context()
	if !s.config.Logger.Enabled(ctx, level) || rand.Float64() < s.config.AccessLogSkip {
		return
	}
	_, remote := s.clientAddr(request)
	attrs := [10]slog.Attr{
		slog.String("method", request.Method), slog.String("route", route), slog.Int("status", response.Status),
		slog.Int64("bytes", response.Size), slog.Duration("duration", took), slog.String("request_id", c.id),
		slog.String("node", s.node()), slog.String("remote", remote),
	}
	n := 8
	if c.key != nil {
		attrs[n] = slog.String("api_key", c.key.ID)
		n++
	}
	if code != "" {
		attrs[n] = slog.String("code", code)
		n++
	}
	c.written.log(ctx, s.config.Logger.Handler(), level, attrs[:n])
}

// routeOf is the pattern of a request's route.
func (s *Server) routeOf(c *call) string {
	route := c.Path()
	if _, ok := s.patterns[route]; !ok {
		return unmatched
	}
	return route
}

// statusLabel is strconv.Itoa without an allocation for the common statuses.
func statusLabel(status int) string {
	switch status {
	case http.StatusOK:
		return "200"
	case http.StatusCreated:
		return "201"
	}
	return strconv.Itoa(status)
}

// requestID returns the id that the request brings, if it is fit for a log
// line and a header, else a new one.
func requestID(r *http.Request) string {
	if ids := r.Header[v1.HeaderRequestID]; len(ids) == 1 && saneRequestID(ids[0]) {
		return ids[0]
	}
	id := newRequestID()
	return string(id[:])
}

func newRequestID() (id [32]byte) {
	const digits = "0123456789abcdef"
	for half, bits := range [2]uint64{rand.Uint64(), rand.Uint64()} {
		for i := range 16 {
			id[16*half+i] = digits[bits>>(4*i)&15]
		}
	}
	return id
}

func saneRequestID(id string) bool {
	if id == "" || len(id) > 128 {
		return false
	}
	for i := range len(id) {
		switch c := id[i]; {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9':
		case c == '.', c == '_', c == ':', c == '/', c == '+', c == '=', c == '@', c == '-':
		default:
			return false
		}
	}
	return true
}

// startTrace begins the span of a request, in the trace that the client has
// begun if it sent one (W3C trace context). Without a Tracer the request keeps the
// client's trace, so that logs and problems name it. Probes, metrics and
// documentation begin no trace.
//
// otelecho is not used: observe has turned errors into answers before a middleware
// around it sees them, and a request without a trace must cost nothing.
func (s *Server) startTrace(c *call) trace.Span {
	request := c.Request()
	_, brought := request.Header["Traceparent"]
	route := s.routeOf(c)
	if !brought && (s.config.Tracer == nil || !strings.HasPrefix(route, "/v1/")) {
		return tracing.None()
	}
	ctx := request.Context()
	if brought {
		ctx = propagation.TraceContext{}.Extract(ctx, propagation.HeaderCarrier(request.Header))
	}
	method := methodLabel(request.Method)
	ctx, span := s.tracer.Start(ctx, method+" "+route, trace.WithSpanKind(trace.SpanKindServer), trace.WithAttributes(
		semconv.HTTPRequestMethodKey.String(method), semconv.HTTPRoute(route),
		attribute.String("stemedb.request_id", c.id), attribute.String("stemedb.node", s.node()),
	))
	c.SetRequest(request.WithContext(ctx))
	return span
}

// endTrace ends the span of a request with its answer, and at the time of that.
func endTrace(span trace.Span, status int, code string, at time.Time) {
	if !span.IsRecording() {
		return
	}
	span.SetAttributes(semconv.HTTPResponseStatusCode(status))
	if code != "" {
		span.SetAttributes(attribute.String("stemedb.problem.code", code))
	}
	if status >= http.StatusInternalServerError {
		span.SetAttributes(semconv.ErrorTypeKey.String(code))
		span.SetStatus(codes.Error, code)
	}
	span.End(trace.WithTimestamp(at))
}

// methodLabel is the method of a request, of which clients make up any.
func methodLabel(method string) string {
	switch method {
	case http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPatch, http.MethodDelete, http.MethodPut, http.MethodOptions:
		return method
	}
	return "_OTHER"
}

// traceID is the trace of a request, "" if it has none.
func traceID(c *call) string {
	if span := trace.SpanContextFromContext(c.Request().Context()); span.IsValid() {
		return span.TraceID().String()
	}
	return ""
}
