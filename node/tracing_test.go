package node

import (
	"errors"
	"testing"

	"go.opentelemetry.io/otel/codes"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

func recorder() (*tracetest.SpanRecorder, trace.Tracer) {
	spans := tracetest.NewSpanRecorder()
	return spans, sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans)).Tracer("test")
}

// A group has one span, beneath the first of its traced requests. The others and it link
// to each other, and a forwarded group names it.
func TestSpanOfAGroup(t *testing.T) {
	spans, tracer := recorder()
	c := &committer{nodeInfo: &nodeInfo{id: "n1", tracer: tracer}}
	group := []*writeRequest{{span: tracing.None()}}
	for _, id := range []string{"first", "second", "third"} {
		_, span := tracer.Start(t.Context(), id)
		group = append(group, &writeRequest{caller: cluster.Caller{RequestID: id}, span: span})
	}
	ctx, span := c.groupSpan(t.Context(), group, 4)
	callers := traceForwarding(ctx, group, "n2")
	endSpan(span, errors.New("gone"))
	if parent, ok := tracing.ParseParent(callers[0].TraceParent); !ok || parent.SpanID() != span.SpanContext().SpanID() || callers[3].RequestID != "third" {
		t.Errorf("callers %+v", callers)
	}
	for _, req := range group[1:] {
		req.span.End()
	}

	ended := spans.Ended()
	of, requests := ended[0], ended[1:]
	if of.Name() != "group commit" || of.Parent().SpanID() != requests[0].SpanContext().SpanID() || of.Status().Code != codes.Error || len(of.Links()) != 2 {
		t.Fatalf("the group's span is %+v", of)
	}
	if len(requests[0].Links()) != 0 {
		t.Error("the first request, above the group, links to it as well")
	}
	for i, req := range requests[1:] {
		if there := of.Links()[i].SpanContext.SpanID(); there != req.SpanContext().SpanID() {
			t.Errorf("the group does not link to %s", req.Name())
		}
		if back := req.Links(); len(back) != 1 || !back[0].SpanContext.Equal(of.SpanContext()) {
			t.Errorf("%s links to %v, not to the group", req.Name(), back)
		}
	}
}

// The span of a group tells when a quorum had its entry. What nobody traces makes no span.
func TestSpansOfAWrite(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		spans, tracer := recorder()
		c := startCluster(t, 1, func(_ int, cfg *Config) { cfg.Tracer = tracer })
		n := c.leader()
		if _, err := n.Write(t.Context(), cluster.Caller{}, claimtest.Claim(0)); err != nil {
			t.Fatal(err)
		}
		if len(spans.Ended()) != 0 {
			t.Errorf("%d spans without a trace", len(spans.Ended()))
		}
		ctx, root := tracer.Start(t.Context(), "root")
		if _, err := n.Write(ctx, cluster.Caller{}, claimtest.Claim(1)); err != nil {
			t.Fatal(err)
		}
		root.End()
		got := map[string]sdktrace.ReadOnlySpan{}
		for _, s := range spans.Ended() {
			got[s.Name()] = s
		}
		for name, parent := range map[string]string{"write": "root", "group commit": "write"} {
			s, within := got[name], got[parent]
			if s == nil || s.Parent().SpanID() != within.SpanContext().SpanID() || s.StartTime().Before(within.StartTime()) || s.EndTime().After(within.EndTime()) {
				t.Fatalf("%s does not lie in %s; there are %d spans", name, parent, len(got))
			}
		}
		group := got["group commit"]
		if events := group.Events(); len(events) != 1 || events[0].Name != "committed" || events[0].Time.Before(group.StartTime()) || events[0].Time.After(group.EndTime()) {
			t.Errorf("events %v", events)
		}
	})
}
