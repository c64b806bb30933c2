package changes_test

import (
	"encoding/json"
	"io"
	"maps"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/tabletest"
)

func TestApplyingADiffToTheEarlierTableGivesTheLaterOne(t *testing.T) {
	profile := kindtest.Profile{}.Excluding("it changes answers without a write", "period").
		Excluding("it also changes the earlier table", "erasure", "erasure of a name")
	kindtest.EachSeed(t, 20, func(t *testing.T, seed uint64) {
		f := querytest.Empty(t)
		h, tables := historytest.New(f, seed, profile), disputes.NewTracker(f.Engine).Tables()
		copied := map[assertion.Question]string{}
		for step := range 25 {
			d := changes.DiffRequest{Ask: querytest.Ask("", ""), Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, From: f.Store.Clock - 1,
				ToPresent: true, OnlyChanged: true, Limit: 100}
			h.Steps(1 + step%3)
			d.To = f.Store.Clock - 1
			f.Options.At = d.To
			got, err := changes.Diff(t.Context(), f.Engine, f.Options, d)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := json.Marshal(got.Response); err != nil {
				t.Fatal(err)
			}
			for _, change := range got.Response.Questions {
				q := assertion.Question{Subject: change.Subject, Predicate: change.Predicate}
				delete(copied, q)
				if cell := change.Cell.After; cell != nil {
					copied[q] = querytest.AsJSON(cell.Value)
				}
			}
			want := map[assertion.Question]string{}
			for _, row := range tabletest.Read(f, tables, table.TableRequest{}).Rows {
				for predicate, cell := range row.Cells {
					want[assertion.Question{Subject: row.Subject, Predicate: predicate}] = querytest.AsJSON(cell.Value)
				}
			}
			if !maps.Equal(copied, want) {
				t.Fatalf("step %d: the copy is %v, and the table %v", step, copied, want)
			}
		}
	})
}

func TestAMergedRowNamesItsSuccessor(t *testing.T) {
	for _, asked := range []string{"", "attic", "a*"} {
		f := querytest.New(t)
		f.Write(querytest.Says("attic", "city", "Ghent", "a"), querytest.Says("annex", "city", "Ghent", "a"))
		got := diffOf(f, asked, &assertion.Alias{Name: "attic", Canonical: "annex"}).Questions
		if last := got[len(got)-1]; last.Subject != "attic" || last.Successor != "annex" || !last.Changed || !last.TableOnly || last.Cell.After != nil {
			t.Errorf("the diff of %q ends with %s", asked, querytest.AsJSON(last))
		}
	}
}

func TestARecordThatLeavesItsRowWithoutACellIsNotListed(t *testing.T) {
	f := querytest.New(t)
	key := assertion.RowKey("", 1, assertion.Hash{})
	f.Write(querytest.Says("a:1", "city", "Ghent", "a"), &assertion.Alias{Name: "a:1", Canonical: key}, &assertion.Alias{Name: "b:1", Canonical: key})
	if got := diffOf(f, "", &assertion.Alias{Name: "b:1", Canonical: key, Removed: true}).Questions; len(got) > 0 {
		t.Errorf("the diff has %s", querytest.AsJSON(got))
	}
}

// countingView counts how often the predicates of each name are read.
type countingView struct {
	query.View
	reads map[string]int
}

func (v countingView) Fork() io.Closer { return countingView{v.View.Fork().(query.View), v.reads} }

func (v countingView) Predicates(subject string, limit int) ([]string, error) {
	v.reads[subject]++
	return v.View.Predicates(subject, limit)
}

func TestADiffReadsEachNameOfARowOnceInEachState(t *testing.T) {
	f := querytest.New(t)
	var aliases []assertion.Entry
	for _, name := range []string{"attic", "barn", "cellar", "den"} {
		f.Write(querytest.Says(name, "city", "Ghent", "a"))
		aliases = append(aliases, &assertion.Alias{Name: name, Canonical: "house"})
	}
	reads := map[string]int{}
	f.Wrap = func(view query.View) query.View { return countingView{view, reads} }
	if got := diffOf(f, "", aliases...).Questions; len(got) != 5 || reads["attic"] != 2 {
		t.Errorf("%d changes took these reads: %v", len(got), reads)
	}
}
