package table_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// filter is a condition, together with what it means for the numbers that a cell shows.
type filter struct {
	predicate, comparison string
	negated               bool
}

var comparisons = map[string]func(shown []float64) bool{
	"":           func(shown []float64) bool { return len(shown) > 0 },
	"=200":       func(shown []float64) bool { return slices.Contains(shown, 200) },
	"!=200":      func(shown []float64) bool { return len(shown) > 0 && !slices.Contains(shown, 200) },
	"=[100,300]": func(shown []float64) bool { return slices.Contains(shown, 100) || slices.Contains(shown, 300) },
	"<200":       func(shown []float64) bool { return slices.Contains(shown, 100) },
	">=300":      func(shown []float64) bool { return slices.Contains(shown, 300) },
}

func (f filter) String() string {
	if f.negated {
		return "!" + f.predicate + f.comparison
	}
	return f.predicate + f.comparison
}

// test tells what a row's cell makes of the filter. Denials are texts, and unknown values are null.
func (f filter) test(row v1.TableRow) (met, expired bool) {
	cell := row.Cells[f.predicate]
	values, isList := cell.Value.([]any)
	if !isList {
		values = []any{cell.Value}
	}

	var shown []float64
	for _, value := range values {
		if number, ok := value.(float64); ok {
			shown = append(shown, number)
		}
	}
	return comparisons[f.comparison](shown) != f.negated, cell.HistoryExpired != nil
}

// loopOver returns the rows that meet all filters, and whether another might have but for its expired past.
func loopOver(rows []v1.TableRow, filters []filter) (names []string, incomplete bool) {
	for _, row := range rows {
		fails, untested := false, false
		for _, f := range filters {
			met, expired := f.test(row)
			fails, untested = fails || !met && !expired, untested || expired
		}

		incomplete = incomplete || !fails && untested
		if !fails && !untested {
			names = append(names, row.Subject)
		}
	}
	return names, incomplete
}

// frozenLog shows a search index one state of a log, and never announces another.
type frozenLog struct{ db *index.DB }

func (l frozenLog) Read(context.Context, cluster.Consistency) (*index.View, error) {
	return l.db.View()
}

func (frozenLog) WaitApplied(ctx context.Context, _ uint64) error {
	<-ctx.Done()
	return ctx.Err()
}

func (frozenLog) DiskTrouble() error { return nil }

// useFrozenSearch gives the fixture a search index of its present state, which lags behind each later write.
func (f *fixture) useFrozenSearch() {
	indexed := search.Start(frozenLog{f.Store.DB}, search.Config{Dir: f.TempDir(), Logger: slog.New(slog.DiscardHandler)})
	f.Cleanup(func() { indexed.Stop(context.Background()) })
	snapshot, err := indexed.Await(f.Context(), f.Store.Entries)
	if err == nil {
		err = snapshot.Close()
	}
	if err != nil {
		f.Fatal(err)
	}

	f.Engine.UseSearch(indexed)
	f.Wrap = func(view query.View) query.View { return shortSighted{view} }
}

// shortSighted ends each short scan at once, so that even a few claims are looked up in the search index.
type shortSighted struct{ query.View }

func (v shortSighted) Fork() io.Closer { return v.View.Fork() }

func (v shortSighted) Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (bool, error) {
	if scan == query.ShortScan {
		scan = 1
	}
	return v.View.Walk(f, scan, visit)
}

// impatient keeps a read from waiting for the search index, since its end always seems near.
type impatient struct{ context.Context }

func (impatient) Deadline() (time.Time, bool) { return time.Now(), true }

// selected returns the rows of a table, and its end.
func (f *fixture) selected(req table.TableRequest) (names []string, end v1.TableEnd, err error) {
	ctx := impatient{f.Context()}
	err = f.Engine.With(ctx, f.Options, func(r query.Reader) error {
		made, err := f.tables.Table(r, req)
		if err != nil {
			return err
		}
		return made.Write(ctx, func(line v1.TableLine) error {
			if line.Row != nil {
				names = append(names, line.Row.Subject)
			}
			if line.End != nil {
				end = *line.End
			}
			return nil
		})
	})
	return names, end, err
}

// The database has as many other things as flats, each kind with predicates of its own and one that the last flat shares.
func TestCostOfAConditionDoesNotGrowWithTheRows(t *testing.T) {
	requests := map[string]func(*table.TableRequest){
		"a rare value":            func(req *table.TableRequest) { req.Where, req.Show = []string{"rent=7"}, []string{"rent"} },
		"a range, in all columns": func(req *table.TableRequest) { req.Where = []string{"rent<4"} },
		"a list, under a prefix": func(req *table.TableRequest) {
			req.Where, req.Filter = []string{"rent=[7, 900]"}, query.Under("flat/", "")
		},
		"a value, among some prefixes": func(req *table.TableRequest) {
			req.Where, req.Show, req.Entities = []string{"rent>0"}, []string{"rent"}, []string{"flat/001*", "flat/z"}
		},
		"a negation, with an order": func(req *table.TableRequest) { req.Where, req.Sort = []string{"!view", "rent<4"}, "rent" },
	}

	var work [2]map[string]costs.Work
	for i, flats := range []int{1200, 3600} {
		f, keys := tracking(querytest.Empty(t)), new(atomic.Int64)
		entries := []assertion.Entry{querytest.Says("flat/z", "view", "lake", "site")}
		for n := range flats {
			entries = append(entries, querytest.Rent(fmt.Sprintf("flat/%04d", n), float64(n), "site", now),
				querytest.Says(fmt.Sprint("hut/", n), []string{"view", "warden"}[n%2], "none", "club"))
		}
		for some := range slices.Chunk(entries, 1000) {
			f.Write(some...)
		}

		f.useFrozenSearch()
		f.Wrap = func(view query.View) query.View {
			view.(*index.View).CountKeys(keys)
			return view
		}

		work[i] = map[string]costs.Work{}
		for name, edit := range requests {
			var req table.TableRequest
			edit(&req)
			keys.Store(0)
			got := f.table(req)
			work[i][name] = costs.Work{costs.KeysRead: float64(keys.Load())}
			if len(got.Rows) == 0 || req.Filter.Subject != "" && !slices.Equal(got.Columns, []string{"rent", "view"}) {
				t.Errorf("%s: %d rows with the columns %q", name, len(got.Rows), got.Columns)
			}
		}
	}

	for name := range requests {
		costs.CheckGrowth(t, "a table with "+name, work[0][name], work[1][name])
	}
}

func TestAFilterSelectsTheRowsOfAPlainLoop(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	profile := kindtest.Profile{
		Subjects: []string{"a", "t/b", "t/c", "t/cd", "u"}, Predicates: []string{"rent", "price", "size"},
		Values:  []assertion.ObjectValue{assertion.Number(100), assertion.Number(200), assertion.Number(300)},
		Weights: map[string]int{"expiry": 8, "many updates": 5, "conditional decision": 6},
	}.Excluding("the loop knows only three numbers, which are all different", "odd value", "value alias")

	var rows, incomplete int
	kindtest.EachSeed(t, 12, func(t *testing.T, seed uint64) {
		f := tracking(querytest.Empty(t))
		h := historytest.New(f, seed, profile)
		for step := range 40 {
			h.Step()
			if seed%2 == 0 && step == 25 {
				f.useFrozenSearch()
			}

			for range 3 {
				n, lacks := f.compareWithLoop(h)
				rows += n
				if lacks {
					incomplete++
				}
			}
		}
	})
	if rows < 500 || incomplete == 0 {
		t.Errorf("the filters have selected only %d rows, and %d results were incomplete", rows, incomplete)
	}
}

// compareWithLoop draws a request, and compares the table and find with a loop over the whole table.
func (f *fixture) compareWithLoop(h *kindtest.History) (rows int, incomplete bool) {
	f.Options = query.Options{At: f.Store.Clock, Scope: kindtest.Pick(h.Random, "", "", "t/")}
	var req table.TableRequest
	req.Filter, req.Aliases = query.Under(kindtest.Pick(h.Random, f.Options.Scope, f.Options.Scope, "t/c"), ""), true
	req.Lens = kindtest.Pick(h.Random, query.ParsedDefaultLens, query.ParsedDefaultLens, f.Lens("recency"))
	past := new(f.Store.Clock - 1 - uint64(h.Random(300)))
	switch h.Random(6) {
	case 0:
		req.Filter.AsOf = past
	case 1:
		f.Options.Consistency.KnownAt = past
	}

	whole := req
	whole.Show, whole.KeepEmpty = h.Profile.Predicates, true

	var filters []filter
	for range 1 + h.Random(2) {
		comparison := kindtest.Pick(h.Random, "", "=200", "!=200", "=[100,300]", "<200", ">=300")
		filters = append(filters, filter{kindtest.Pick(h.Random, h.Profile.Predicates...), comparison, h.Random.OneIn(3)})
		req.Where = append(req.Where, filters[len(filters)-1].String())
	}
	req.Show = kindtest.Pick(h.Random, nil, []string{"size"})

	want, incomplete := loopOver(f.table(whole).Rows, filters)
	got, end, err := f.selected(req)
	if err != nil || !slices.Equal(got, want) || end.Expired != incomplete {
		f.Fatalf("%q under %q with %s: the table has %q (expired: %t, %v), and the loop %q (%t)",
			req.Where, req.Filter.Subject, querytest.AsJSON([]any{f.Options.Scope, f.Options.Consistency.KnownAt, req.Filter.AsOf}), got, end.Expired, err, want, incomplete)
	}

	req.Window = paging.Window{Limit: 100}
	found, err := query.Run(impatient{f.Context()}, f.Engine, f.Options, find.Find, req.FindRequest)
	if !slices.ContainsFunc(filters, func(f filter) bool { return !f.negated }) {
		if err == nil || !strings.Contains(err.Error(), "only leaves subjects out") {
			f.Fatalf("find with %q: %v", req.Where, err)
		}
		return len(want), incomplete
	}
	if err != nil {
		f.Fatal(err)
	}

	got = nil
	for _, match := range found.Response.Matches {
		got = append(got, match.Subject)
	}
	if !slices.Equal(got, want) || incomplete && !found.Response.Truncated {
		f.Fatalf("%q: find has %q (truncated: %t), and the loop %q", req.Where, got, found.Response.Truncated, want)
	}
	return len(want), incomplete
}
