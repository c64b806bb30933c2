package query_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// The hints are the same whether or not this node has applied the write.
func TestAWriteIsToldWhatItReplacesAndWhatStillCounts(t *testing.T) {
	type claims = []*assertion.Assertion
	rent, listed := querytest.Rent, withMetadata(`{"`+assertion.MetaList+`":"1"}`)
	var run claims // long enough for its source to be looked up as a whole
	for i := range 16 {
		run = append(run, rent(fmt.Sprint("flat ", i), 1, "a", now))
	}
	var crowd claims // newer claims on other sources, more than are ever read for one write
	for i := range 1100 {
		crowd = append(crowd, rent("loft", 2, fmt.Sprint("source ", i), now-3))
	}
	since := func(year string) func(*assertion.Assertion) {
		return withMetadata(`{"valid_from":"` + year + `-01-01"}`)
	}
	asLease := func(a *assertion.Assertion) { a.Predicate = "lease" }
	plain := claims{rent("loft", 8, "a", now-9), rent("loft", 9, "a", now-8)}
	for name, c := range map[string]struct {
		before, written claims
		many            bool
		replaced, own   string
	}{
		"a first claim":      {nil, claims{rent("loft", 2, "a", now)}, false, "", ""},
		"the same source":    {claims{rent("loft", 0, "a", now-9), rent("loft", 1, "a", now-5)}, claims{rent("loft", 2, "a", now)}, false, "1", ""},
		"another source":     {claims{rent("loft", 1, "b", now-5)}, claims{rent("loft", 2, "a", now)}, false, "", "1"},
		"the same value":     {claims{rent("loft", 2, "a", now-5), rent("loft", 2, "b", now-5)}, claims{rent("loft", 2, "a", now)}, false, "", ""},
		"an older claim":     {claims{rent("loft", 1, "a", now)}, claims{rent("loft", 2, "a", now-5)}, false, "", "1"},
		"many values":        {claims{rent("loft", 1, "a", now-5), rent("loft", 3, "b", now-5)}, claims{rent("loft", 2, "a", now)}, true, "", ""},
		"a list":             {claims{rent("loft", 1, "a", now-6, listed), rent("loft", 3, "a", now-5, listed)}, claims{rent("loft", 2, "a", now)}, false, "13", ""},
		"a value of a list":  {claims{rent("loft", 1, "a", now-5, listed)}, claims{rent("loft", 2, "a", now, listed)}, false, "", ""},
		"a denial":           {claims{rent("loft", 1, "a", now-5)}, claims{rent("loft", 2, "a", now, withMetadata(`{"denies":true}`))}, false, "", ""},
		"behind a crowd":     {slices.Concat(claims{rent("loft", 1, "a", now-5), rent("loft", 3, "b", now-5)}, crowd), claims{rent("loft", 2, "a", now)}, false, "1", "3"},
		"a list with a gap":  {claims{rent("loft", 1, "a", now-7, listed), rent("loft", 4, "a", now-6), rent("loft", 3, "a", now-5, listed)}, claims{rent("loft", 2, "a", now)}, false, "13", ""},
		"after a period":     {slices.Concat(plain, claims{rent("loft", 1, "a", now-5, since("2020"))}), claims{rent("loft", 2, "a", now)}, false, "1", ""},
		"an announcement":    {plain, claims{rent("loft", 2, "a", now, since("2090"))}, false, "", ""},
		"a new announcement": {slices.Concat(plain, claims{rent("loft", 1, "a", now-5, since("2090"))}), claims{rent("loft", 2, "a", now, since("2090"))}, false, "1", ""},
		"another subject":    {claims{rent("attic", 1, "a", now-5)}, claims{rent("loft", 2, "a", now)}, false, "1", ""},
		"another predicate":  {claims{rent("loft", 1, "a", now-5, asLease)}, claims{rent("loft", 2, "a", now)}, false, "1", ""},
		"under both names":   {claims{rent("loft", 3, "a", now-9), rent("attic", 1, "a", now-5)}, claims{rent("loft", 2, "a", now)}, false, "1", ""},
		"rows of one file":   {claims{rent("attic", 1, "a", now)}, claims{rent("loft", 2, "a", now)}, false, "", ""},
		"two names at once":  {nil, claims{rent("attic", 1, "a", now-5), rent("loft", 2, "a", now)}, false, "1", ""},
		"a later period":     {slices.Concat(plain, claims{rent("loft", 1, "a", now-5, since("2020")), rent("loft", 3, "a", now-4, since("2021"))}), claims{rent("loft", 2, "a", now, since("2020"))}, false, "3", ""},
		"one request":        {nil, claims{rent("loft", 1, "a", now), rent("loft", 2, "a", now)}, false, "1", ""},
		"a new source":       {nil, slices.Concat(claims{rent("loft", 1, "a", now)}, run, claims{rent("loft", 2, "a", now)}), false, "1", ""},
		"a known source":     {claims{rent("loft", 1, "a", now-5)}, slices.Concat(run, claims{rent("loft", 2, "a", now)}), false, "1", ""},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			description := &assertion.Schema{Name: "rent", Values: map[bool]string{true: assertion.ValuesMany, false: assertion.ValuesOne}[c.many]}
			rules := []assertion.Entry{description}
			if slices.ContainsFunc(slices.Concat(c.before, c.written), func(a *assertion.Assertion) bool { return a.Subject == "attic" || a.Predicate == "lease" }) {
				description.Aliases = []string{"lease"}
				rules = append(rules, &assertion.Alias{Name: "attic", Canonical: "loft"})
			}
			f.Write(rules...)
			var stored []assertion.Entry
			for _, claim := range c.before {
				stored = append(stored, claim)
			}
			if len(stored) > 0 {
				f.Write(stored...)
			}
			index, last := uint64(1+min(len(stored), 1)+len(c.written)), c.written[len(c.written)-1]
			values := func(claims []v1.OwnClaim) (text string) {
				for _, claim := range claims {
					text += claim.Object.String()
				}
				return text
			}
			check := func(r query.Reader) error {
				replaced, err := r.Replaced(index, c.written...)
				own, ownErr := r.OwnClaims(last, index, nil)
				if values(replaced[last]) != c.replaced || values(own.Claims) != c.own {
					t.Errorf("at index %d of %d: it replaces %q and leaves %q, want %q and %q", r.Index(), index, values(replaced[last]), values(own.Claims), c.replaced, c.own)
				}
				return errors.Join(err, ownErr)
			}
			before := f.Engine.With(t.Context(), f.Options, check)
			for _, claim := range c.written {
				f.Write(claim)
			}
			if err := errors.Join(before, f.Engine.With(t.Context(), f.Options, check)); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func TestANewNameIsWarnedOfOnce(t *testing.T) {
	f := querytest.New(t)
	f.Write(&assertion.Alias{Name: "OZEMPIC", Canonical: "Ozempic"})
	for i, c := range []struct{ subject, predicate, want string }{
		{"Semaglutide", "dose", ""},
		{"semaglutide", "dose", `the new subject "semaglutide" differs only in spelling from "Semaglutide"; their claims are not read together`},
		{"semaglutide", "dose", ""},
		{"OZEMPIC", "dose", ""},
		{"Metformin", "Dose", `the new predicate "Dose" differs only in spelling from "dose"; their claims are not read together`},
	} {
		claim := querytest.Says(c.subject, c.predicate, fmt.Sprint(i), "a")
		f.Write(claim)
		got := querytest.Run(f.Restarted(), func(r query.Reader, a *assertion.Assertion) (text string, _ error) {
			warnings, err := r.NameWarnings(a)
			for _, warning := range warnings[a] {
				text += warning.Message
			}
			return text, err
		}, claim)
		if got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestAClaimThatIsSentAgainIsToldWhetherItCounts(t *testing.T) {
	f := querytest.Empty(t)
	old, newer, retracted := querytest.Rent("loft", 1, "a", now-5), querytest.Rent("loft", 2, "a", now), querytest.Rent("barn", 1, "a", now)
	f.Write(old, newer, retracted, querytest.Supersede(retracted, assertion.Retracts, now))
	for claim, want := range map[*assertion.Assertion]string{
		old: "outdated true, hint false", newer: "outdated false, hint false", retracted: "outdated false, hint true", querytest.Rent("shed", 1, "a", now): "unknown",
	} {
		got := querytest.Run(f, func(r query.Reader, a *assertion.Assertion) (string, error) {
			existing, hint, err := r.Existing(a, a.ContentHash())
			if existing == nil {
				return "unknown", err
			}
			return fmt.Sprintf("outdated %t, hint %t", existing.Outdated, hint != ""), err
		}, claim)
		if got != want {
			t.Errorf("%s %s: %s, want %s", claim.Subject, claim.Object, got, want)
		}
	}
}

func TestOnlyACompleteClaimOutdatesOneOfManyValues(t *testing.T) {
	for _, complete := range []bool{false, true} {
		f := querytest.Empty(t)
		old := querytest.Rent("loft", 1, "a", now-5)
		newer := querytest.Rent("loft", 2, "a", now, func(a *assertion.Assertion) {
			a.SourceMetadata = fmt.Appendf(nil, `{%q:%t}`, assertion.MetaComplete, complete)
		})
		f.Write(&assertion.Schema{Name: "rent", Values: assertion.ValuesMany}, old, newer)

		existing := querytest.Run(f, func(r query.Reader, a *assertion.Assertion) (*v1.Existing, error) {
			existing, _, err := r.Existing(a, a.ContentHash())
			return existing, err
		}, old)
		if existing.Outdated != complete {
			t.Errorf("complete %t: %+v", complete, existing)
		}
	}
}
