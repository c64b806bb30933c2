package node

import (
	"context"
	"errors"
	"slices"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/process/tracing"
)

// groupSpan begins the span of a group commit. One group serves several requests: the
// span lies beneath the first of them that is traced, and each of the others links to
// it, as it does to them. Nothing of a trace enters the log.
func (c *committer) groupSpan(ctx context.Context, group []*writeRequest, entries int) (context.Context, trace.Span) {
	traced := func(req *writeRequest) bool { return req.span.SpanContext().IsSampled() }
	first := slices.IndexFunc(group, traced)
	if first < 0 {
		return ctx, tracing.None()
	}
	ctx, span := c.tracer.Start(trace.ContextWithSpan(ctx, group[first].span), "group commit", trace.WithAttributes(attribute.String("stemedb.node", c.id),
		attribute.Int("stemedb.group.requests", len(group)), attribute.Int("stemedb.group.entries", entries)))
	for _, req := range group[first+1:] {
		if traced(req) {
			span.AddLink(trace.Link{SpanContext: req.span.SpanContext()})
			req.span.AddLink(trace.Link{SpanContext: span.SpanContext()})
		}
	}
	return ctx, span
}

// traceForwarding notes that a group goes to a leader and returns on whose behalf. The
// first caller carries the trace of the group.
func traceForwarding(ctx context.Context, group []*writeRequest, leader string) []cluster.Caller {
	callers := make([]cluster.Caller, len(group))
	for i, req := range group {
		callers[i] = req.caller
	}
	if at, ok := tracing.Sampled(ctx); ok {
		callers[0].TraceParent = tracing.Parent(at)
		trace.SpanFromContext(ctx).AddEvent("forwarded", trace.WithAttributes(attribute.String("stemedb.leader", leader)))
	}
	return callers
}

// timedResponse is the answer of the FSM to an entry, which knows no clock, with the time
// at which the entry was committed.
type timedResponse struct {
	answer    any
	committed time.Time
}

// noteCommitted notes in the span of ctx when an entry was committed, if that was
// measured, and returns the answer of the FSM.
func noteCommitted(ctx context.Context, answer any) any {
	timed, ok := answer.(timedResponse)
	if !ok {
		return answer
	}
	trace.SpanFromContext(ctx).AddEvent("committed", trace.WithTimestamp(timed.committed))
	return timed.answer
}

// startRPCSpan begins the span of what this node does for another one, in the trace that the other has sent.
func (h *rpcHandler) startRPCSpan(ctx context.Context, name, parent string) (context.Context, trace.Span) {
	remote, ok := tracing.ParseParent(parent)
	if !ok {
		return ctx, tracing.None()
	}
	return h.tracer.Start(trace.ContextWithRemoteSpanContext(ctx, remote), name,
		trace.WithSpanKind(trace.SpanKindServer), trace.WithAttributes(attribute.String("stemedb.node", h.id)))
}

// endSpan ends a span. A failure is told by what it means, never by its own words:
// they may name addresses or hold what a user wrote.
func endSpan(span trace.Span, err error) {
	if err != nil {
		span.SetStatus(codes.Error, errorClass(err))
	}
	span.End()
}

// errorClass says which error of this package, or of the request's context, an error wraps.
func errorClass(err error) string {
	// The unknown outcome first: it may wrap one of the others.
	for _, known := range []error{
		cluster.ErrOutcomeUnknown, cluster.ErrRemoved, cluster.ErrDiverged, cluster.ErrDisk, cluster.ErrDiskSpace, cluster.ErrStopping, cluster.ErrOverloaded, cluster.ErrTooStale, cluster.ErrMinIndex, cluster.ErrFutureState, cluster.ErrLogAhead, cluster.ErrNoLeader, cluster.ErrFailed,
		context.DeadlineExceeded, context.Canceled,
	} {
		if errors.Is(err, known) {
			return known.Error()
		}
	}
	return "failed"
}
