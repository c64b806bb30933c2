package query_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// register is the source of the claims that lakes writes.
var register = assertion.Hash{7}

// lakes writes the depths of lake:0 to lake:n-1. The depths are 0 to n-1 too, in another order.
func (f *fixture) lakes(n int) {
	template := dose("", 0, assertion.Regulatory)
	var entries []assertion.Entry
	for i := range n {
		a := *template // the index does not verify signatures
		a.Subject, a.Predicate, a.Object, a.SourceHash = fmt.Sprint("lake:", i), "depth", assertion.Number(float64((i+n/2)%n)), register
		entries = append(entries, &a)
	}
	for some := range slices.Chunk(entries, 1000) {
		f.write(some...)
	}
}

func TestFindCoversMoreCandidatesThanItCollects(t *testing.T) {
	f := newFixture(t)
	f.lakes(20_100)
	f.write(&assertion.Alias{Name: "lake:1", Canonical: "lake:2"},
		&assertion.Settlement{Subject: "lake:7", Predicate: "depth", Value: new(assertion.Number(99_999)), Reason: "sounded"})
	request := query.FindRequest{Ask: ask("", ""), Lens: f.lens("skeptic"), Sort: "depth", Descending: true, Window: query.Window{Limit: 2}}
	check := func(want string) {
		t.Helper()
		found := run(f, query.Reader.Find, request)
		got := fmt.Sprintf("%d %t %q", found.Total, found.Truncated, found.NextCursor)
		for _, m := range found.Matches {
			got += " " + m.Subject
		}
		if got != want {
			t.Errorf("%v from %d: %s, want %s", request.Where, request.Window.Offset, got, want)
		}
	}
	check(`20099 false "2" lake:7 lake:10049`)
	request.Where, request.Descending, request.Window.Offset = []string{"depth", "depth>=10"}, false, 3
	check(`20089 false "5" lake:10063 lake:10064`)

	request.Patience = time.Nanosecond
	if found := run(f, query.Reader.Find, request); !found.Truncated || !strings.Contains(fmt.Sprint(found.Notes), "time limit") {
		t.Errorf("out of time: truncated is %t, with the notes %q", found.Truncated, found.Notes)
	}
}

// changes reads every page of a diff up to now, and returns the subjects and the number of pages.
func (f *fixture) changes(d query.DiffRequest) (subjects map[string]bool, pages int) {
	f.Helper()
	d.Lens, d.Axis, d.To, d.ToPresent, f.options.At = f.lens("skeptic"), query.AxisKnown, f.log.Clock, true, f.log.Clock
	for subjects = map[string]bool{}; ; {
		page, err := f.engine.Diff(f.Context(), f.options, d)
		if err != nil || page.Response.Truncated {
			f.Fatalf("page %d is truncated or failed: %v", pages, err)
		}
		for _, q := range page.Response.Questions {
			subjects[q.Subject] = true
		}
		if pages++; page.Response.NextCursor == "" {
			return subjects, pages
		}
		if d.Cursor, err = query.ParseDiffCursor(page.Response.NextCursor); err != nil {
			f.Fatal(err)
		}
	}
}

func TestADiffFollowsOneEntryThroughAllOfItsClaims(t *testing.T) {
	f := newFixture(t)
	f.lakes(10_200)
	for _, entry := range []assertion.Entry{
		&assertion.Predicate{Name: "sounding", Aliases: []string{"depth"}, Type: assertion.TypeNumber, Unit: "m"},
		&assertion.SourceStatus{Source: register, Retracted: true},
	} {
		d := query.DiffRequest{Ask: query.Ask{Filter: query.Under("lake:10", "")}, From: f.log.Clock - 5, Limit: 200, OnlyChanged: true}
		later := fmt.Sprintf("lake:10 %T", entry)
		f.write(entry, dose(later, 1, assertion.Regulatory))
		// These have the prefix: 10, 100 to 109, 1000 to 1099, and 10000 to 10199.
		if got, _ := f.changes(d); len(got) != 311+1 || !got[later] {
			t.Errorf("%T: %d subjects changed, want 311 and the one written after it", entry, len(got))
		}
	}
}

func TestADiffOfOnlyTheChangedAnswers(t *testing.T) {
	f := newFixture(t)
	edition := func(at uint64, last float64) (entries []assertion.Entry) {
		for i, value := range []float64{1, 2, 3, last} {
			a := dose(fmt.Sprint("pill", i), value, assertion.Regulatory)
			a.Timestamp = at
			entries = append(entries, a)
		}
		return entries
	}
	f.write(edition(now-9, 4)...)
	from := f.log.Clock - 5
	f.write(edition(now-8, 5)...)
	for _, c := range []struct {
		request         query.DiffRequest
		subjects, pages int
	}{
		{query.DiffRequest{Limit: 2}, 4, 2},
		{query.DiffRequest{Limit: 2, OnlyChanged: true}, 1, 1},
		{query.DiffRequest{Limit: 2, OnlyChanged: true, Patience: -1}, 1, 4},
	} {
		c.request.From = from
		if got, pages := f.changes(c.request); len(got) != c.subjects || !got["pill3"] || pages != c.pages {
			t.Errorf("%+v: %v on %d pages, want %d on %d", c.request, got, pages, c.subjects, c.pages)
		}
	}
}

func TestListsSayThatTheyAreCutShort(t *testing.T) {
	f := newFixture(t)
	f.lakes(3)
	for limit, want := range map[int]bool{2: true, 3: false} {
		if got := run(f, query.Reader.Impact, query.ImpactRequest{Source: register, Lens: f.lens("skeptic"), Limit: limit}); got.MoreQuestions != want {
			t.Errorf("%d of 3 questions: more_questions is %t", limit, got.MoreQuestions)
		}
	}
	var entries []assertion.Entry
	for i := range v1.MaxLimit {
		a := *f.label
		a.Subject, a.Predicate = "lake:0", fmt.Sprint("sample", i)
		entries = append(entries, &a)
	}
	f.write(entries...)
	got := run(f, query.Reader.Subjects, query.SubjectsRequest{Prefix: "lake:", Limit: 2}).Subjects
	if len(got[0].Predicates) != v1.MaxLimit || !got[0].Truncated || got[1].Truncated {
		t.Errorf("%d predicates; truncated is %t and %t", len(got[0].Predicates), got[0].Truncated, got[1].Truncated)
	}
	if !run(f, query.Reader.Concept, "lake:0").Truncated || run(f, query.Reader.Concept, "lake:1").Truncated {
		t.Error("only the concept lake:0 should be truncated")
	}
}
