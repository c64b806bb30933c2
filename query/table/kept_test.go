package table_test

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

func TestKeptCountsBelongToOnePrefixAndOneScope(t *testing.T) {
	w := scenario.New(t)
	w.Write(`alias a/1 b/1
		one: a/1 rent 700
		two: b/1 rent 800
		one: c/1 floor 1`)
	engine := w.NewEngine(nil)
	tracker := table.NewTracker(engine)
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
			verdicts, err := tracker.Verdicts(r, table.VerdictsRequest{Prefix: c.prefix, Wait: new(time.Hour)})
			if err != nil {
				return err
			}
			report, err := tracker.SourceReport(t.Context(), r, table.SourceReportRequest{Prefix: c.prefix, Predicate: c.predicate, Wait: new(time.Hour)})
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
