package query_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestOnlyListsCopiesAndChangingFactsAreScanned(t *testing.T) {
	listed := func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"` + assertion.MetaList + `":"1"}`) }
	original := querytest.Rent("loft", 700, "advert", now-900)
	copyOf := func(h assertion.Hash) func(*assertion.Assertion) {
		return func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{h} }
	}
	exact := querytest.Rent("loft", 700, "portal", now-800, copyOf(original.ContentHash()))
	list := []assertion.Entry{querytest.Rent("loft", 1, "rooms", now-800, listed), querytest.Rent("loft", 2, "rooms", now-800, listed)}
	var corrections []assertion.Entry
	for i := range 300 {
		corrections = append(corrections, querytest.Rent("loft", 650, fmt.Sprint(i), now-20), querytest.Rent("loft", 700, fmt.Sprint(i), now-10))
	}
	for name, c := range map[string]struct {
		entries []assertion.Entry
		scanned bool
	}{
		"corrections":               {corrections, false},
		"a copy elsewhere":          {[]assertion.Entry{querytest.Rent("barn", 700, "portal", now-800, copyOf(original.ContentHash()))}, false},
		"a retracted copy":          {[]assertion.Entry{exact, querytest.Supersede(exact, assertion.Retracts, now)}, false},
		"a list of many values":     {append(list, &assertion.Schema{Name: "rent", Values: assertion.ValuesMany}), false},
		"a list":                    {list, true},
		"a list among corrections":  {slices.Concat(list, corrections), true},
		"a copy among corrections":  {slices.Concat(corrections, []assertion.Entry{exact}), true},
		"a copy of another's claim": {[]assertion.Entry{querytest.Rent("loft", 701, "portal", now-800, copyOf(assertion.Hash{1}))}, true},
		"a fact that changes":       {[]assertion.Entry{&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Changes: true}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.New(t)
			f.Write(original)
			f.Write(manySources(40, 700, now-900)...) // more than a question lists inline
			f.Write(c.entries...)
			got := querytest.Run(f, query.Reader.Query, query.Request{Ask: querytest.Ask("loft", "rent"), Lens: f.Lens("skeptic"), Limit: 1}).Resolution.Explanation.Source
			if (got == string(lens.FromScan)) != c.scanned {
				t.Errorf("the answer comes from %s", got)
			}
		})
	}
}

func TestAQuestionKeepsItsSumsAmongManyEditions(t *testing.T) {
	f := querytest.Empty(t)
	var entries []assertion.Entry
	for i := range 150 {
		source := fmt.Sprint("file ", i)
		entries = append(entries, querytest.Rent("barn", float64(i%2), source, now-900), querytest.Edition(source, now-800))
	}
	for i := range 33 { // one more than a question has without sums
		entries = append(entries, querytest.Rent("loft", float64(i%3), fmt.Sprint("site ", i), now-900))
		if i > 0 {
			entries = append(entries, querytest.Rent("attic", float64(i%3), fmt.Sprint("site ", i), now-900))
		}
	}
	f.Write(entries...)
	for subject, want := range map[string]lens.Source{"loft": lens.FromAggregates, "attic": lens.FromAggregates, "barn": lens.FromScan} {
		request := query.Request{Ask: querytest.Ask(subject, "rent"), Lens: f.Lens("skeptic"), Limit: 1}
		got := querytest.Run(f, query.Reader.Query, request).Resolution
		request.Explain = true // which takes a scan
		scanned := querytest.Run(f, query.Reader.Query, request).Resolution
		if got.Explanation.Source != string(want) || scanned.Explanation.Source != string(lens.FromScan) {
			t.Errorf("%s: the answer comes from %s, and its explanation from %s", subject, got.Explanation.Source, scanned.Explanation.Source)
		}
		if got.Explanation.Decision != scanned.Explanation.Decision || got.Explanation.Voices != scanned.Explanation.Voices {
			t.Errorf("%s: %s, but a scan gives %s", subject, querytest.AsJSON(got), querytest.AsJSON(scanned))
		}
	}
}
