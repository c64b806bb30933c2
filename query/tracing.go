package query

import (
	"context"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/tracing"
)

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
	fault.EndSpan(span, err)
	return claims, next, err
}

// Support implements View.
func (v tracedView) Support(subject, predicate string, at uint64, how assertion.Counting) (*assertion.Tally, bool, error) {
	_, span := tracing.Start(v.ctx, v.tracer, "index tally")
	tally, ok, err := v.View.Support(subject, predicate, at, how)
	fault.EndSpan(span, err)
	return tally, ok, err
}

// Claims implements View.
func (v tracedView) Claims(f assertion.Filter, most, scan int) ([]*assertion.Claim, int, bool, error) {
	_, span := tracing.Start(v.ctx, v.tracer, "index scan")
	claims, scanned, truncated, err := v.View.Claims(f, most, scan)
	span.SetAttributes(attribute.Int("stemedb.claims", len(claims)), attribute.Int("stemedb.scanned", scanned))
	fault.EndSpan(span, err)
	return claims, scanned, truncated, err
}

// Newest implements View.
func (v tracedView) Newest(subject, predicate string, most, scan int) ([]*assertion.Claim, bool, error) {
	_, span := tracing.Start(v.ctx, v.tracer, "index scan")
	claims, truncated, err := v.View.Newest(subject, predicate, most, scan)
	span.SetAttributes(attribute.Int("stemedb.claims", len(claims)))
	fault.EndSpan(span, err)
	return claims, truncated, err
}
