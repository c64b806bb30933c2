package api

import (
	"context"

	"go.opentelemetry.io/otel/trace"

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
	fault.EndSpan(span, err)
	return err
}
