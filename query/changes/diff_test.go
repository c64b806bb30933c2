package changes_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const now = querytest.Now

// changedSubjects reads every page of a diff up to now, and returns the subjects and the number of pages.
func changedSubjects(f *querytest.Fixture, d changes.DiffRequest) (subjects map[string]bool, pages int) {
	f.Helper()
	d.Lens, d.Axis, d.To, d.ToPresent, f.Options.At = f.Lens("skeptic"), changes.AxisKnown, f.Store.Clock, true, f.Store.Clock
	for subjects = map[string]bool{}; ; {
		page, err := changes.Diff(f.Context(), f.Engine, f.Options, d)
		if err != nil || page.Response.Truncated {
			f.Fatalf("page %d is truncated or failed: %v", pages, err)
		}
		for _, q := range page.Response.Questions {
			subjects[q.Subject] = true
		}
		pages++
		if page.Response.NextCursor == "" {
			return subjects, pages
		}
		if d.Cursor, err = changes.ParseDiffCursor(page.Response.NextCursor); err != nil {
			f.Fatal(err)
		}
	}
}

func TestADiffFollowsOneEntryThroughAllOfItsClaims(t *testing.T) {
	f := querytest.New(t)
	f.Lakes(10_200)
	for _, entry := range []assertion.Entry{
		&assertion.Schema{Name: "sounding", Aliases: []string{"depth"}, Type: assertion.TypeNumber, Unit: "m"},
		&assertion.SourceStatus{Source: querytest.Register, Retracted: true},
	} {
		d := changes.DiffRequest{Ask: query.Ask{Filter: query.Under("lake:10", "")}, From: f.Store.Clock - 5, Limit: 200, OnlyChanged: true}
		later := fmt.Sprintf("lake:10 %T", entry)
		f.Write(entry, querytest.Dose(later, 1, assertion.Regulatory))
		// These have the prefix: 10, 100 to 109, 1000 to 1099, and 10000 to 10199.
		if got, _ := changedSubjects(f, d); len(got) != 311+1 || !got[later] {
			t.Errorf("%T: %d subjects changed, want 311 and the one written after it", entry, len(got))
		}
	}
}

func TestADiffOfOnlyTheChangedAnswers(t *testing.T) {
	f := querytest.New(t)
	edition := func(at uint64, last float64) (entries []assertion.Entry) {
		for i, value := range []float64{1, 2, 3, last} {
			a := querytest.Dose(fmt.Sprint("pill", i), value, assertion.Regulatory)
			a.Timestamp = at
			entries = append(entries, a)
		}
		return entries
	}
	f.Write(edition(now-9, 4)...)
	from := f.Store.Clock - 5
	f.Write(edition(now-8, 5)...)
	for _, c := range []struct {
		request         changes.DiffRequest
		subjects, pages int
	}{
		{changes.DiffRequest{Limit: 2}, 4, 2},
		{changes.DiffRequest{Limit: 2, OnlyChanged: true}, 1, 1},
		{changes.DiffRequest{Limit: 2, OnlyChanged: true, TimeLimit: -1}, 1, 4},
	} {
		c.request.From = from
		if got, pages := changedSubjects(f, c.request); len(got) != c.subjects || !got["pill3"] || pages != c.pages {
			t.Errorf("%+v: %v on %d pages, want %d on %d", c.request, got, pages, c.subjects, c.pages)
		}
	}
}
