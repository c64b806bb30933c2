package api

import (
	"context"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/tracing"
)

// span begins a span within that of a request.
func (s *Server) span(c *call, name string) (context.Context, trace.Span) {
	return tracing.Start(c.Request().Context(), s.tracer, name)
}

// traced runs a part of a request in a span of its own. What clients may see of
// the error is all that the span tells.
func (s *Server) traced(c *call, name string, part func() error) error {
	_, span := s.span(c, name)
	err := part()
	endPart(span, err)
	return err
}

// endPart ends the span of a part of a request. A failure is told by its code:
// its words may quote the claim.
func endPart(span trace.Span, err error) {
	if err != nil && span.IsRecording() {
		span.SetStatus(codes.Error, fault.Of(err).Code)
	}
	span.End()
}

// tracedView is a View whose larger reads of the index are spans; what is left
// of the resolution is the lens.
type tracedView struct {
	View
	ctx    context.Context
	tracer trace.Tracer
}

// Page implements View.
func (v tracedView) Page(f assertion.Filter, cursor string, limit int) ([]*assertion.Claim, string, error) {
	_, span := tracing.Start(v.ctx, v.tracer, "index page")
	claims, next, err := v.View.Page(f, cursor, limit)
	span.SetAttributes(attribute.Int("stemedb.claims", len(claims)))
	endPart(span, err)
	return claims, next, err
}

// Support implements View.
func (v tracedView) Support(subject, predicate string, at uint64, how assertion.Counting) (*assertion.Tally, bool, error) {
	_, span := tracing.Start(v.ctx, v.tracer, "index tally")
	tally, ok, err := v.View.Support(subject, predicate, at, how)
	endPart(span, err)
	return tally, ok, err
}

// Claims implements View.
func (v tracedView) Claims(f assertion.Filter, most, scan int) ([]*assertion.Claim, int, bool, error) {
	_, span := tracing.Start(v.ctx, v.tracer, "index scan")
	claims, scanned, truncated, err := v.View.Claims(f, most, scan)
	span.SetAttributes(attribute.Int("stemedb.claims", len(claims)), attribute.Int("stemedb.scanned", scanned))
	endPart(span, err)
	return claims, scanned, truncated, err
}
