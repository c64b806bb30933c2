package query_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAnAliasHoldsForEverySpellingOfAValue(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Alias{Name: "NYC", Canonical: "New York"}, &assertion.Alias{Name: "SP", Canonical: "São Paulo"},
		&assertion.Alias{Name: "US", Canonical: "America"}, &assertion.Alias{Name: "Us", Canonical: "A film"},
		&assertion.Alias{Name: "Wien", Canonical: "Vienna"},
		&assertion.Predicate{Name: "loose", LooseText: true}, &assertion.Predicate{Name: "code", Type: assertion.TypeCode})
	f.Write(&assertion.Alias{Name: "Wien", Canonical: "Vienna", Removed: true})
	for i, c := range []struct{ predicate, values, want string }{
		{"city", "NYC|new york", "confirmed"},
		{"city", "nyc|NEW YORK", "confirmed"},
		{"city", "NYC|New-York", "tied"},
		{"city", "SP|Sao Paulo", "tied"},
		{"loose", "SP|Sao Paulo", "confirmed"},
		{"code", "NYC|new york", "tied"},
		{"city", "US|america", "confirmed"},
		{"city", "us|America", "tied"},
		{"city", "wien|Vienna", "tied"},
	} {
		subject := fmt.Sprint("a/office", i)
		for value := range strings.SplitSeq(c.values, "|") {
			f.Write(querytest.Says(subject, c.predicate, value, value))
		}
		a := querytest.Ask(subject, c.predicate)
		for _, f.Options.Scope = range []string{"a/", ""} {
			for _, a.Receipt = range []bool{false, true} {
				got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens("skeptic")})
				if got.Verdict != c.want {
					t.Errorf("%s of %s: got %s, want %s", c.values, c.predicate, got.Verdict, c.want)
				}
				if !a.Receipt {
					continue
				}
				if _, err := receipt.Verify(got.Receipt); err != nil {
					t.Errorf("%s of %s: %v", c.values, c.predicate, err)
				}
			}
		}
	}
}
