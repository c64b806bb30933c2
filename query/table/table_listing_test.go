package table_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func decided(subject, predicate string) *assertion.Settlement {
	return &assertion.Settlement{Subject: subject, Predicate: predicate, Value: new(assertion.Number(1)), Reason: "seen"}
}

func TestAPageRemembersWhereItsRowsBeginUntilThatMayChange(t *testing.T) {
	const records = 200
	f, listed := tracking(querytest.Empty(t)), new(atomic.Int64)
	var entries []assertion.Entry
	for i := range records {
		record := fmt.Sprintf("t/a:%03d", i)
		entries = append(entries, querytest.Rent(record, 1, "site", now), &assertion.Alias{Name: record, Canonical: fmt.Sprintf("t/row:%03d", i)})
	}
	f.Write(entries...)
	f.Wrap = func(view query.View) query.View { return namesView{view, listed} }
	req := table.TableRequest{NoTotal: true}
	req.Filter, req.Show, req.Window.Limit = query.Under("t/", ""), []string{"rent"}, 1
	f.table(req)
	for _, c := range []struct {
		name       string
		entry      assertion.Entry
		first      string
		remembered bool
	}{
		{"a claim elsewhere", querytest.Rent("other", 1, "site", now), "t/row:000", true},
		{"a decision on a row", decided("t/row:000", "rent"), "t/row:000", true},
		{"a subject just before the rows", querytest.Rent("t/b", 1, "site", now), "t/b", true},
		{"a subject among the records", querytest.Rent("t/a:190x", 1, "site", now), "t/a:190x", false},
		{"a decision among the records", decided("t/a:180x", "rent"), "t/a:180x", false},
		{"a record leaves its row", &assertion.Alias{Name: "t/a:170", Canonical: "t/row:170", Removed: true}, "t/a:170", false},
		{"a row gets a name outside", &assertion.Alias{Name: "t/row:005", Canonical: "s/first"}, "s/first", false},
	} {
		f.Write(c.entry)
		listed.Store(0)
		got := f.table(req).Rows[0].Subject
		if remembered := listed.Load() < records/2; got != c.first || remembered != c.remembered {
			t.Errorf("%s: the first row is %q after listing %d aliases, want %q", c.name, got, listed.Load(), c.first)
		}
	}
}

// The first entities have only one predicate, so the others are looked for among their claims.
func TestColumnsOfLateEntities(t *testing.T) {
	f := tracking(querytest.Empty(t))
	says := func(subject, predicate string) *assertion.Assertion {
		a := querytest.Rent(subject, 1, "site", now)
		a.Predicate = predicate
		return a
	}
	entries := []assertion.Entry{
		says("t/z", "late"), says("u/z", "elsewhere"), decided("t/zz", "decided"), decided("u/z", "decided elsewhere"),
		says("u/twin", "aliased"), &assertion.Alias{Name: "t/twin", Canonical: "u/twin"},
		says("t/z", "other name"), &assertion.Schema{Name: "main name", Aliases: []string{"other name"}}, &assertion.Schema{Name: "unused"},
		&assertion.Admitted{Entry: says("t/z", "hidden"), Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "pattern"}}}},
	}
	for i := range 40 {
		entries = append(entries, says(fmt.Sprint("t/flat ", i), "rent"))
	}
	f.Write(entries...)
	var req table.TableRequest
	req.Filter = query.Under("t/", "")
	if got, want := f.table(req).Columns, []string{"aliased", "decided", "late", "main name", "rent"}; !slices.Equal(got, want) {
		t.Errorf("the columns are %q, want %q", got, want)
	}
}

// The first list of predicates is cut at 64, and has reserved ones before that.
func TestColumnsBeyondReservedPredicates(t *testing.T) {
	f := tracking(querytest.Empty(t))
	says := func(subject, predicate string) assertion.Entry {
		a := querytest.Rent(subject, 1, "site", now)
		a.Predicate = predicate
		return a
	}
	entries := []assertion.Entry{says("u/a", assertion.PairPredicate), says("u/a", assertion.RecordPredicate)}
	for i := range 70 {
		entries = append(entries, says(fmt.Sprintf("t/%02d", i), "rent"), says("t/00", fmt.Sprintf("%c%02d", "at"[i/55], i)))
	}
	f.Write(append(entries, says("t/z", "zip"))...)
	var req table.TableRequest
	req.Filter = query.Under("t/", "")
	if got := f.table(req).Columns; len(got) != 72 {
		t.Errorf("there are %d columns, want 72 with zip: %q", len(got), got)
	}
}
