package query_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAnAliasHoldsForEverySpellingOfAValue(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Alias{Name: "NYC", Canonical: "New York"}, &assertion.Alias{Name: "SP", Canonical: "São Paulo"},
		&assertion.Alias{Name: "US", Canonical: "America"}, &assertion.Alias{Name: "Us", Canonical: "A film"},
		&assertion.Alias{Name: "Wien", Canonical: "Vienna"},
		&assertion.Schema{Name: "loose", LooseText: true}, &assertion.Schema{Name: "code", Type: assertion.TypeCode})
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

func TestAnAliasForOnePredicate(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Schema{Name: "country", Aliases: []string{"nation"}},
		&assertion.Alias{Name: "CA", Canonical: "Canada", Predicate: "country"},
		&assertion.Alias{Name: "CA", Canonical: "California", Predicate: "state"},
		&assertion.Alias{Name: "Kanada", Canonical: "CA"},
		&assertion.Schema{Name: "iso", Type: assertion.TypeCode}, &assertion.Alias{Name: "CA", Canonical: "CAN", Predicate: "iso"},
		&assertion.Alias{Name: "DE", Canonical: "Germany", Predicate: "nation"},
		&assertion.Alias{Name: "Holland", Canonical: "NL", Predicate: "country"}, &assertion.Alias{Name: "NL", Canonical: "Holland"},
		&assertion.Alias{Name: "FR", Canonical: "France", Predicate: "country"}, &assertion.Alias{Name: "FR", Canonical: "France", Predicate: "origin"},
		querytest.Says("Canada", "capital", "Ottawa", "atlas"), querytest.Says("CA", "capital", "Sacramento", "atlas"))
	f.Write(&assertion.Alias{Name: "FR", Canonical: "France", Predicate: "country", Removed: true})
	answer := func(a query.Ask) *v1.AnswerResponse {
		return querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens("skeptic")})
	}
	for i, c := range []struct{ predicate, values, verdict, text string }{
		{"country", "CA|Canada", "confirmed", "Canada"},
		{"country", "ca|CANADA", "confirmed", "Canada"},
		{"country", "CA", "single_source", "Canada"}, // although that is also a subject
		{"country", "Kanada|Canada", "confirmed", "Canada"},
		{"country", "CA|California", "tied", ""},
		{"country", "DE|Germany", "confirmed", "Germany"},
		{"nation", "CA|Canada", "confirmed", "Canada"},
		{"country", "Holland|NL", "confirmed", "NL"},
		{"state", "CA|California", "confirmed", "California"},
		{"state", "CA|Canada", "tied", ""},
		{"grade", "CA", "single_source", "CA"},
		{"grade", "Holland|NL", "confirmed", "Holland"},
		{"iso", "CA|CAN", "confirmed", "CAN"},
		{"iso", "CA", "single_source", "CAN"},
		{"iso", "Kanada|CAN", "tied", ""},
		{"iso", "Holland|NL", "tied", ""},
		{"country", "FR|France", "tied", ""},
		{"origin", "FR|France", "confirmed", "France"},
	} {
		subject := fmt.Sprint("a/customer", i)
		for value := range strings.SplitSeq(c.values, "|") {
			f.Write(querytest.Says(subject, c.predicate, value, value))
		}
		a := querytest.Ask(subject, c.predicate)
		a.Receipt = true
		for _, f.Options.Scope = range []string{"a/", ""} {
			got := answer(a)
			if got.Verdict != c.verdict || c.text != "" && f.Options.Scope == "" && got.Text != c.text {
				t.Errorf("%s of %s in the scope %q: got %s %s, want %s %s", c.values, c.predicate, f.Options.Scope, got.Verdict, got.Text, c.verdict, c.text)
			}
			if _, err := receipt.Verify(got.Receipt); err != nil {
				t.Errorf("%s of %s: %v", c.values, c.predicate, err)
			}
		}
	}
	if got := answer(querytest.Ask("CA", "capital")); got.Text != "Sacramento" {
		t.Errorf("the subjects were merged: %s", got.Text)
	}
}

func TestAliasesForOnePredicateAreListedApart(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Alias{Name: "x", Canonical: "y"}, &assertion.Alias{Name: "b", Canonical: "c", Predicate: "p"},
		&assertion.Alias{Name: "a/1", Canonical: "a/2", Predicate: "p"}, &assertion.Alias{Name: "b", Canonical: "c", Predicate: "pq"})
	for _, c := range []struct{ scope, predicate, want string }{
		{"", "", " :x"},
		{"", "p", " p:a/1 p:b"},
		{"", query.AnyPredicate, " p:a/1 p:b pq:b"},
		{"a/", query.AnyPredicate, " p:a/1"},
	} {
		f.Options.Scope = c.scope
		got := ""
		for req := (query.AliasesRequest{Predicate: c.predicate, Limit: 1}); ; {
			page := querytest.Run(f, query.Reader.Aliases, req)
			for _, a := range page.Aliases {
				got += " " + a.Predicate + ":" + a.Name
			}
			if page.NextCursor == "" {
				break
			}
			var err error
			if req.After, err = query.ParseAliasCursor(page.NextCursor); err != nil {
				t.Fatal(err)
			}
		}
		if got != c.want {
			t.Errorf("%q in the scope %q: got %q, want %q", c.predicate, c.scope, got, c.want)
		}
	}
}

func TestAnAliasOfUnknownIsNoValue(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Alias{Name: "tbc", Canonical: "unknown"})
	f.Write(querytest.Says("loft", "city", "tbc", "advert"), querytest.Says("loft", "city", "tbc", "blog"), querytest.Says("loft", "city", "Liege", "lease"))
	a := querytest.Ask("loft", "city")
	for _, a.Receipt = range []bool{false, true} {
		got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
		if got.Text != "Liege" || got.Verdict != v1.VerdictSingleSource {
			t.Errorf("got %s (%s): %s", got.Text, got.Verdict, got.Reason)
		}
		if !a.Receipt {
			continue
		}
		if _, err := receipt.Verify(got.Receipt); err != nil {
			t.Error(err)
		}
	}
}
