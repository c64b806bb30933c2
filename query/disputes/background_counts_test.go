package disputes_test

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

func TestKeptCountsBelongToOnePrefixAndOneScope(t *testing.T) {
	w := scenario.New(t)
	w.Write(`alias a/1 b/1
		one: a/1 rent 700
		two: b/1 rent 800
		one: c/1 floor 1`)
	engine := w.NewEngine(nil)
	tracker := disputes.NewTracker(engine)
	defer tracker.StopCounting()
	for _, c := range []struct {
		scope, prefix, predicate string
		counts                   v1.VerdictCounts
		sources                  int
	}{
		{"", "a/", "", v1.VerdictCounts{Total: 1, Open: 1, Tied: 1}, 2},
		{"a/", "a/", "", v1.VerdictCounts{Total: 1, SingleSource: 1}, 1},
		{"", "c/", "", v1.VerdictCounts{Total: 1, SingleSource: 1}, 1},
		{"", "c/", "rent", v1.VerdictCounts{Total: 1, SingleSource: 1}, 0},
	} {
		err := engine.With(t.Context(), query.Options{At: w.Log.Clock, Scope: c.scope}, func(r query.Reader) error {
			verdicts, err := tracker.Verdicts(r, disputes.VerdictsRequest{Prefix: c.prefix, Wait: new(time.Hour)})
			if err != nil {
				return err
			}
			report, err := tracker.SourceReport(t.Context(), r, disputes.SourceReportRequest{Prefix: c.prefix, Predicate: c.predicate, Wait: new(time.Hour)})
			if err == nil && (verdicts.Counts != c.counts || report.Total != c.sources) {
				t.Errorf("%+v: got %+v and %d sources", c, verdicts.Counts, report.Total)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestACountWithoutASlotDoesNotFailAnotherSender(t *testing.T) {
	w := scenario.New(t)
	w.Write("one: a/1 rent 700")
	engine, pool := w.NewEngine(nil), heavyread.NewPool(2, 0)
	tracker := disputes.NewTracker(engine)
	defer tracker.StopCounting()
	ask := func(sender string, wait time.Duration) (out *v1.VerdictsResponse) {
		read := &heavyread.Read{Pool: pool, From: heavyread.Name(sender), Weight: heavyread.Unlimited}
		t.Cleanup(read.End)
		err := engine.With(t.Context(), query.Options{At: w.Log.Clock, Throttle: read}, func(r query.Reader) (err error) {
			out, err = tracker.Verdicts(r, disputes.VerdictsRequest{Prefix: "a/", Wait: &wait})
			return err
		})
		if err != nil {
			t.Fatalf("%s: %v", sender, err)
		}
		return out
	}
	for range 7 { // a sender gets 8 slots, so its next read leaves none for the count that it starts
		held := &heavyread.Read{Pool: pool, From: heavyread.Name("greedy"), Weight: heavyread.Unlimited}
		t.Cleanup(held.End)
		if err := held.Begin(t.Context()); err != nil {
			t.Fatal(err)
		}
		held.Yield()
	}
	ask("greedy", 0)
	if got := ask("other", time.Hour); got.Counts.Total != 1 {
		t.Errorf("got %+v", got)
	}
}
