package ingest_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/codes"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/ingest"
)

// flagging flags the colour "odd" too.
type flagging struct{ inspector }

func (f *flagging) Inspect(claim *assertion.Assertion, by defense.Subject, at uint64) defense.Verdict {
	if claim.Object == assertion.Text("odd") {
		return defense.Verdict{Action: defense.Flag, Reasons: []defense.Reason{{Code: "odd", Rule: "test"}}}
	}
	return f.inspector.Inspect(claim, by, at)
}

func TestTheMetricsCountEachStoredClaimOnce(t *testing.T) {
	w := newWatched(t, func(c *ingest.Config) { c.Inspector = new(flagging) })
	registry := prometheus.NewRegistry()
	registry.MustRegister(w.Collectors()...)
	check := func(ingested, flagged, quarantined float64) {
		t.Helper()
		families, err := registry.Gather()
		w.must(err)
		got := map[string]float64{}
		for _, family := range families {
			for _, metric := range family.GetMetric() {
				name := family.GetName()
				for _, label := range metric.GetLabel() {
					name += " " + label.GetValue()
				}
				got[name] = metric.GetCounter().GetValue()
			}
		}
		want := map[string]float64{"stemedb_assertions_ingested_total": ingested, "stemedb_defense_claims_total flag": flagged, "stemedb_defense_claims_total quarantine": quarantined}
		if !maps.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
	check(0, 0, 0)
	blue := says("ann", "sky", "blue")
	batch := lines(t, blue, says("ann", "sea", "odd"), says("ann", "sun", "odd"), says("ann", "moon", "spam"), forged())
	for range 2 {
		w.must(errorOf(w.AssertBatch(t.Context(), ingest.Request{}, batch)))
		w.must(errorOf(w.Put(t.Context(), ingest.Request{}, votes("ben", blue))))
		check(4, 2, 1)
	}
}

func TestATraceShowsTheStepsOfAWriteAndWhichOneFailed(t *testing.T) {
	ctx, blue := t.Context(), says("ann", "sky", "blue")
	for name, c := range map[string]struct {
		do   func(*watched) error
		want []string
	}{
		"a claim":        {func(w *watched) error { return errorOf(w.Assert(ctx, ingest.Request{}, text(t, blue))) }, []string{"verify", "admit"}},
		"a batch":        {func(w *watched) error { return errorOf(w.AssertBatch(ctx, ingest.Request{}, lines(t, blue))) }, []string{"verify", "admit"}},
		"a forged claim": {func(w *watched) error { return errorOf(w.Assert(ctx, ingest.Request{}, text(t, forged()))) }, []string{"verify failed"}},
		"a failure to inspect": {func(w *watched) error {
			w.failAt = 1
			return errorOf(w.Assert(ctx, ingest.Request{}, text(t, blue)))
		}, []string{"verify", "admit failed"}},
	} {
		recorder := tracetest.NewSpanRecorder()
		tracer := sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(recorder)).Tracer("test")
		ctx, _ = tracer.Start(t.Context(), "request") //nolint:fatcontext // each starts from the context of the test, and the cases read it
		err := c.do(newWatched(t, func(c *ingest.Config) { c.Tracer = tracer }))
		var got []string
		for _, span := range recorder.Ended() {
			step := span.Name()
			if span.Status().Code == codes.Error {
				step += " failed"
			}
			got = append(got, step)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the spans %q and %v, want %q", name, got, err, c.want)
		}
	}
}
