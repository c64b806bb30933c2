package query_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

func TestOnlyListsCopiesAndChangingFactsAreScanned(t *testing.T) {
	listed := func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"` + assertion.MetaList + `":"1"}`) }
	original := rent("loft", 700, "advert", now-900)
	copyOf := func(h assertion.Hash) func(*assertion.Assertion) {
		return func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{h} }
	}
	exact := rent("loft", 700, "portal", now-800, copyOf(original.ContentHash()))
	list := []assertion.Entry{rent("loft", 1, "rooms", now-800, listed), rent("loft", 2, "rooms", now-800, listed)}
	var corrections []assertion.Entry
	for i := range 300 {
		corrections = append(corrections, rent("loft", 650, fmt.Sprint(i), now-20), rent("loft", 700, fmt.Sprint(i), now-10))
	}
	for name, c := range map[string]struct {
		entries []assertion.Entry
		scanned bool
	}{
		"corrections":               {corrections, false},
		"a copy elsewhere":          {[]assertion.Entry{rent("barn", 700, "portal", now-800, copyOf(original.ContentHash()))}, false},
		"a retracted copy":          {[]assertion.Entry{exact, supersede(exact, assertion.Retracts, now)}, false},
		"a list of many values":     {append(list, &assertion.Predicate{Name: "rent", Values: assertion.ValuesMany}), false},
		"a list":                    {list, true},
		"a list among corrections":  {slices.Concat(list, corrections), true},
		"a copy among corrections":  {slices.Concat(corrections, []assertion.Entry{exact}), true},
		"a copy of another's claim": {[]assertion.Entry{rent("loft", 701, "portal", now-800, copyOf(assertion.Hash{1}))}, true},
		"a fact that changes":       {[]assertion.Entry{&assertion.Predicate{Name: "rent", Values: assertion.ValuesOne, Changes: true}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.write(original)
			f.write(c.entries...)
			got := run(f, query.Reader.Query, query.Request{Ask: ask("loft", "rent"), Lens: f.lens("skeptic"), Limit: 1}).Resolution.Explanation.Source
			if (got == string(lens.FromScan)) != c.scanned {
				t.Errorf("the answer comes from %s", got)
			}
		})
	}
}
