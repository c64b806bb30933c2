package table_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func (f *fixture) subjects(req table.TableRequest) (subjects []string, nextAfter string) {
	written := f.table(req)
	for _, row := range written.Rows {
		subjects = append(subjects, row.Subject)
	}
	return subjects, written.NextAfter
}

func (f *fixture) matches(req table.TableRequest) (subjects []string, nextAfter string) {
	req.Aliases, req.Lens = true, f.Lens("skeptic")
	found := querytest.Run(f.Fixture, find.Find, req.FindRequest)
	for _, match := range found.Matches {
		subjects = append(subjects, match.Subject)
	}
	return subjects, found.NextAfter
}

// Aliases give rows main names on both sides of the prefix, and after may be any text.
func TestAPageAfterANameIsThatPartOfTheWholeList(t *testing.T) {
	names := []string{"a", "m", "m/", "m/a", "m/a b", "m/b", "m/é", "m0", "z"}
	kindtest.EachSeed(t, 10, func(t *testing.T, seed uint64) {
		f := newFixture(t)
		h := historytest.New(f, seed, kindtest.Profile{Subjects: names, Weights: map[string]int{"alias": 15}})
		for step := range 40 {
			h.Step()
			f.Options.At = f.Store.Clock

			var req table.TableRequest
			req.Filter, req.Window.Limit = query.Under(kindtest.Pick(h.Random, "", "m/"), ""), 100
			read := f.subjects
			switch h.Random(5) {
			case 0:
				req.Contains = "a"
			case 1:
				req.Entities = []string{"z", "m/*"}
			case 2:
				req.Where = []string{"rent"}
			case 3:
				req.Where, read = []string{"rent"}, f.matches
			}
			whole, _ := read(req)

			for _, req.After = range append(names, "l", "m/aa", "zz") {
				req.Window.Limit = 1 + h.Random(3)
				want := slices.DeleteFunc(slices.Clone(whole), func(name string) bool { return name <= req.After })
				wantNext := ""
				if len(want) > req.Window.Limit {
					want = want[:req.Window.Limit]
					wantNext = want[len(want)-1]
				}
				if got, next := read(req); !slices.Equal(got, want) || next != wantNext {
					t.Fatalf("step %d, after %q: %q and then %q, of %q", step, req.After, got, next, whole)
				}
			}
		}
	})
}

func TestALatePageListsNoMoreNamesThanTheFirst(t *testing.T) {
	f, listed := tracking(querytest.Empty(t)), new(atomic.Int64)
	var entries []assertion.Entry
	for i := range 500 {
		row := fmt.Sprintf("row/%03d", i)
		entries = append(entries, querytest.Rent(row, 1, "site", now), &assertion.Alias{Name: row + "/old", Canonical: row})
	}
	f.Write(entries...)
	f.Wrap = func(view query.View) query.View { return namesView{view, listed} }

	req := table.TableRequest{NoTotal: true}
	req.Window.Limit = 10
	f.table(req)
	first := listed.Swap(0)

	req.After = "row/399"
	if got, _ := f.subjects(req); got[0] != "row/400" || listed.Load() > first {
		t.Errorf("%q after listing %d names, and the first page listed %d", got, listed.Load(), first)
	}

	req.After = ""
	if got, _ := f.subjects(req); got[0] != "row/000" {
		t.Errorf("after a late page, the first is %q", got)
	}
}
