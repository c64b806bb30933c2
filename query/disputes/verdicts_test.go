package disputes_test

import (
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/tabletest"
)

// verdicts returns the counts above 0 by "predicate verdict". Those of all predicates have none.
func (f *fixture) verdicts(prefix string) map[string]int {
	f.Helper()
	got, flat := querytest.Run(f.Fixture, f.tracker.Verdicts, disputes.VerdictsRequest{Prefix: prefix, Window: paging.Window{Limit: 100}}), map[string]int{}
	for _, p := range append(got.Predicates, v1.PredicateVerdicts{Counts: got.Counts}) {
		var counts map[string]int
		if err := json.Unmarshal([]byte(querytest.AsJSON(p.Counts)), &counts); err != nil {
			f.Fatal(err)
		}
		for verdict, n := range counts {
			if n != 0 && verdict != "open" {
				flat[p.Predicate+" "+verdict] = n
			}
		}
	}
	if got.Entities > 0 {
		flat["entities"] = got.Entities
	}
	for _, q := range got.MostDisputed {
		flat[q.Subject+" "+q.Predicate+" is open"] = 1
	}
	if got.Counts.Open != len(got.MostDisputed) { // no test has more than ten
		f.Fatalf("%d questions are open, and these are named: %v", got.Counts.Open, got.MostDisputed)
	}
	return flat
}

func verdictsOf(t tabletest.Written) map[string]int {
	counts := map[string]int{}
	for _, row := range t.Rows {
		counts["entities"]++
		for predicate, cell := range row.Cells {
			disputed := cell.Verdict == v1.VerdictDisputed || cell.Verdict == v1.VerdictTied
			if disputed && !cell.Rule.Decides() || cell.Verdict == v1.VerdictChallenged {
				counts[row.Subject+" "+predicate+" is open"] = 1
			}
			for _, name := range []string{predicate + " " + cell.Verdict, predicate + " total", " " + cell.Verdict, " total"} {
				counts[name]++
			}
		}
	}
	return counts
}

func TestVerdictsAgreeWithTheTable(t *testing.T) {
	suite.System(t, suite.Slow)
	suite.NoRace(t, suite.ManyInputs)
	kindtest.EachSeed(t, 40, func(t *testing.T, seed uint64) {
		f := newFixture(t)
		if seed >= 20 {
			f.LowerLimits(1 + int(seed%5))
		}
		h := historytest.New(f, seed, kindtest.Profile{})
		for step := range 40 {
			h.Step()
			f.Options.At = f.Store.Clock
			for range seed % 4 {
				f.advance()
			}
			if h.Random.OneIn(2) {
				continue
			}
			var req table.TableRequest
			req.Lens = query.ParsedDefaultLens // which a schema may replace
			if want, got, anew := verdictsOf(f.table(req)), f.verdicts(""), f.restarted().verdicts(""); !maps.Equal(got, want) || !maps.Equal(anew, want) {
				t.Fatalf("step %d: the table has %v, the counts are %v, and after a restart %v", step, want, got, anew)
			}
			verdict := v1.CellVerdicts()[step%7]
			if seed%2 == 0 {
				want := slices.DeleteFunc(f.table(req).Rows, func(row v1.TableRow) bool {
					return !slices.ContainsFunc(slices.Collect(maps.Values(row.Cells)), func(c v1.TableCell) bool { return c.Verdict == verdict })
				})
				selecting := req
				selecting.Verdicts = []string{verdict}
				if got := f.table(selecting).Rows; len(got) != len(want) || len(got) > 0 && querytest.AsJSON(got) != querytest.AsJSON(want) {
					t.Fatalf("step %d: the rows with the verdict %s are %v, want %v", step, verdict, got, want)
				}
			}
			req.Filter = query.Under("b", "")
			if want, got := verdictsOf(f.table(req)), f.verdicts("b"); !maps.Equal(got, want) {
				t.Fatalf("step %d: the table of a prefix has %v, the counts are %v", step, want, got)
			}
		}
	})
}

func TestADisputeIsQueuedAgainWhenItsDecisionEnds(t *testing.T) {
	const end = querytest.Now + 1000
	f := tracking(querytest.Empty(t))
	f.Write(querytest.Says("loft", "city", "Liege", "lease"), querytest.Says("loft", "city", "Ghent", "advert"), querytest.Says("barn", "city", "Liege", "lease"))
	for _, flat := range []string{"loft", "barn", "shed"} {
		f.Write(f.WithBasis(&assertion.Settlement{Subject: flat, Predicate: "city", Value: new(assertion.Text("Liege")), ValidUntil: end, Reason: "for now"}))
	}

	for _, c := range []struct {
		at                             uint64
		waiting, settled, singleSource int
	}{{end - 1, 0, 3, 0}, {end, 1, 0, 1}} {
		f.Options.At = c.at
		queue := querytest.Run(f.Fixture, f.tracker.Conflicts, disputes.ConflictsRequest{OmitSettled: true, Limit: 10})

		counts := f.verdicts("")
		if queue.Total != c.waiting || counts["city settled"] != c.settled || counts["city single_source"] != c.singleSource {
			t.Errorf("%d disputes wait, and the counts are %v, want %+v", queue.Total, counts, c)
		}
	}
}
