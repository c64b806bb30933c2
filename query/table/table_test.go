package table_test

import (
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/tabletest"
)

const now = querytest.Now

// fixture makes its tables as a server does.
type fixture struct {
	*querytest.Fixture
	tables *table.Maker
}

func newFixture(t *testing.T) *fixture { return tracking(querytest.New(t)) }

func tracking(f *querytest.Fixture) *fixture {
	return &fixture{f, disputes.NewTracker(f.Engine).Tables()}
}

func (f *fixture) table(req table.TableRequest) tabletest.Written {
	f.Helper()
	return tabletest.Read(f.Fixture, f.tables, req)
}

func TestScenarios(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	scenario.Run(t, map[string]scenario.Command{"table": tabletest.Command})
}

// A table reads ahead, and counts most rows without resolving them. Neither may show.
func TestTableAgreesWithSingleAnswers(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	kindtest.EachSeed(t, 20, func(t *testing.T, seed uint64) {
		f := newFixture(t)
		h := historytest.New(f, seed, kindtest.Profile{})
		for step := range 30 {
			h.Step()
			f.Options.At = f.Store.Clock
			var req table.TableRequest
			req.Answers = true
			if step%3 == 0 {
				req.Filter.AsOf = new(max(f.Store.Clock-uint64(h.Random(200)), expirytest.State(t, f.Store).Logged.Time))
			}
			whole := f.table(req)
			req.Window.Limit = 1
			if f.table(req).Total != len(whole.Rows) {
				t.Fatalf("step %d: a total of %d for %d rows", step, f.table(req).Total, len(whole.Rows))
			}
			for _, row := range whole.Rows {
				for _, predicate := range whole.Columns {
					a := querytest.Ask(row.Subject, predicate)
					a.Filter.AsOf = req.Filter.AsOf
					alone := querytest.Run(f.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens("skeptic")}).Answer
					if cell, ok := row.Cells[predicate]; ok != (alone.Verdict != v1.VerdictNone) || ok && querytest.AsJSON(cell.Answer) != querytest.AsJSON(alone) {
						t.Fatalf("step %d: %s, but asked alone %s", step, querytest.AsJSON(cell), querytest.AsJSON(alone))
					}
				}
			}
		}
	})
}

func TestTableFindsColumnsAndClaimsBeyondWhatItReadsAhead(t *testing.T) {
	f := newFixture(t)
	entries := []assertion.Entry{&assertion.Settlement{Subject: "zoo", Predicate: "keeper", Value: new(assertion.Text("Ada")), Reason: "appointed"}}
	for i := range 600 {
		entries = append(entries, querytest.Rent(fmt.Sprintf("flat %03d", i), float64(i), "site", now))
	}
	for i := range 100 {
		entries = append(entries, querytest.Rent("flat 007", 7, fmt.Sprint("site ", i), now))
	}
	f.Write(entries...)
	got := f.table(table.TableRequest{Answers: true})
	at := slices.IndexFunc(got.Rows, func(row v1.TableRow) bool { return row.Subject == "flat 007" })
	if voices := got.Rows[at].Cells["rent"].Answer.Voices; voices != 101 || !slices.Contains(got.Columns, "keeper") || got.Rows[got.Total-1].Subject != "zoo" {
		t.Errorf("%d voices, the columns %q and %d rows", voices, got.Columns, got.Total)
	}
}

// namesView counts the aliases and their names that are listed.
type namesView struct {
	query.View
	listed *atomic.Int64
}

func (v namesView) Fork() io.Closer { return namesView{v.View.Fork().(query.View), v.listed} }

func (v namesView) AliasPage(after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error) {
	page, err := v.View.AliasPage(after, limit)
	v.listed.Add(int64(len(page)))
	return page, err
}

func (v namesView) AliasNames(begin, after string, limit int) ([]string, error) {
	names, err := v.View.AliasNames(begin, after, limit)
	v.listed.Add(int64(len(names)))
	return names, err
}

func TestATableOfMatchedRecordsHasEachRowOnce(t *testing.T) {
	const pairs = v1.MaxLimit/2 + 50 // so both the subjects and the names of aliases take more than a page
	f, listed := tracking(querytest.Empty(t)), new(atomic.Int64)
	entries := []assertion.Entry{querytest.Rent("z/own", 1, "site", now), querytest.Rent("z/moved", 1, "site", now), &assertion.Alias{Name: "z/moved", Canonical: "c/new"},
		&assertion.Alias{Name: "z/own", Canonical: "z/removed"}, &assertion.Settlement{Subject: "row/0007", Predicate: "rent", Value: new(assertion.Number(7)), Reason: "seen"}}
	want := []string{"c/new"}
	for i := range pairs {
		want = append(want, fmt.Sprintf("row/%04d", i))
		for _, source := range []string{"a", "b"} {
			record := fmt.Sprintf("%s/%d", source, i)
			entries = append(entries, querytest.Rent(record, float64(i), source, now), &assertion.Alias{Name: record, Canonical: want[i+1]})
		}
	}
	for some := range slices.Chunk(entries, 500) {
		f.Write(some...)
	}
	f.Write(&assertion.Alias{Name: "z/own", Canonical: "z/removed", Removed: true})
	f.Wrap = func(view query.View) query.View { return namesView{view, listed} }
	rowsUnder := func(prefix string) (names []string) {
		var req table.TableRequest
		req.Filter = query.Under(prefix, "")
		for _, row := range f.table(req).Rows {
			names = append(names, row.Subject)
		}
		return names
	}
	if got := rowsUnder("z/"); !slices.Equal(got, []string{"c/new", "z/own"}) || listed.Load() > 10 {
		t.Errorf("the rows %q, after listing %d aliases", got, listed.Load())
	}
	for prefix, want := range map[string][]string{"": append(want, "z/own"), "b/": want[1:], "row/": want[1:]} {
		if got := rowsUnder(prefix); !slices.Equal(got, want) {
			t.Errorf("%d rows under %q, want %d", len(got), prefix, len(want))
		}
	}
	var page table.TableRequest
	page.Window.Offset, page.Window.Limit = pairs, 1
	if got := f.table(page); got.Total != pairs+2 || got.Rows[0].Subject != want[pairs] || got.Rows[0].Cells["rent"].Verdict != v1.VerdictConfirmed {
		t.Errorf("the page has %s of %d rows", querytest.AsJSON(got.Rows), got.Total)
	}
}

func TestEachRowOfATableCountsAsAReadThatBackgroundWorkGivesWayTo(t *testing.T) {
	f := tracking(querytest.Empty(t))
	f.Lakes(300)
	if rows, reads := len(f.table(table.TableRequest{}).Rows), f.Engine.Reads(); rows != 300 || reads < 300 {
		t.Errorf("%d rows have counted as %d reads", rows, reads)
	}
}
