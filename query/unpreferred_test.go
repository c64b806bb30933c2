package query_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func savedBy(signer, subject, predicate, source string) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: predicate, Object: assertion.Number(45), Confidence: 1,
		SourceClass: assertion.Expert, SourceHash: query.SourceHash(source), Timestamp: querytest.Now}
	a.Sign(claimtest.Key(signer), a.Timestamp)
	return a
}

func unpreferredWarning(f *querytest.Fixture, a *assertion.Assertion) (message string) {
	err := f.Engine.With(f.Context(), f.Options, func(r query.Reader) error {
		warnings, err := r.UnpreferredWarnings(a)
		for _, warning := range warnings[a] {
			message += warning.Message
		}
		return err
	})
	if err != nil {
		f.Fatal(err)
	}
	return message
}

func TestAClaimIsWarnedOfIfAnotherKeySignsThePreferredSourcesEditions(t *testing.T) {
	sheet := querytest.Edition("staff", querytest.Now)
	ofTeam := querytest.Edition("staff", querytest.Now, func(s *assertion.ImportStep) { s.Team = "a/" })
	succession := &assertion.Succession{Timestamp: querytest.Now}
	succession.Sign(claimtest.Key("owner"), claimtest.Key("form"))
	saved := savedBy("form", "a/kettle", "price", "staff")

	for name, c := range map[string]struct {
		stored []assertion.Entry
		claim  *assertion.Assertion
		scope  string
		warns  bool
	}{
		"no edition":              {claim: saved},
		"another key's edition":   {stored: []assertion.Entry{sheet}, claim: saved, warns: true},
		"under an alias":          {stored: []assertion.Entry{sheet}, claim: savedBy("form", "a/kettle", "cost", "staff"), warns: true},
		"the edition's key":       {stored: []assertion.Entry{sheet}, claim: savedBy("owner", "a/kettle", "price", "staff")},
		"its successor":           {stored: []assertion.Entry{sheet, succession}, claim: saved},
		"a claim of the edition":  {stored: []assertion.Entry{savedBy("owner", "a/kettle", "price", "staff"), sheet}, claim: saved},
		"an undone edition":       {stored: []assertion.Entry{sheet, querytest.Undo(sheet)}, claim: saved},
		"no rule":                 {stored: []assertion.Entry{sheet}, claim: savedBy("form", "a/kettle", "weight", "staff")},
		"a source without a rule": {stored: []assertion.Entry{querytest.Edition("shop", querytest.Now)}, claim: savedBy("form", "a/kettle", "price", "shop")},
		"its team's edition":      {stored: []assertion.Entry{ofTeam}, claim: saved, scope: "a/", warns: true},
		"another team's edition":  {stored: []assertion.Entry{ofTeam}, claim: savedBy("form", "b/kettle", "price", "staff"), scope: "b/"},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			f.Options.Scope = c.scope
			f.Write(&assertion.Schema{Name: "price", Aliases: []string{"cost"}, Values: assertion.ValuesOne, Prefer: []string{"staff"}})
			for _, entry := range c.stored {
				f.Write(entry)
			}
			f.Write(c.claim)

			got := unpreferredWarning(f, c.claim)
			if strings.Contains(got, "another key signs") != c.warns {
				t.Errorf("the warning is %q", got)
			}
		})
	}
}

func TestAPreferredSourceIsWarnedOfAValueThatDoesNotFit(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Schema{Name: "price", Values: assertion.ValuesOne, Type: assertion.TypeNumber, Unit: "EUR", Prefer: []string{"staff"}})

	for value, misfit := range map[string]bool{"cheap": true, "$5": true, "": true, "5": false, "5 EUR": false, "unknown": false} {
		for _, source := range []string{"staff", "shop"} {
			got := unpreferredWarning(f, querytest.Says("kettle", "price", value, source))
			if strings.Contains(got, "is not of type number in EUR") != (misfit && source == "staff") {
				t.Errorf("%q from %s gets the warning %q", value, source, got)
			}
		}
	}
}

func TestCostOfTheWarningOfAnUnpreferredClaim(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(querytest.Edition("staff", querytest.Now), querytest.Edition("shop", querytest.Now),
		&assertion.Schema{Name: "price", Values: assertion.ValuesOne, Prefer: []string{"staff"}})

	var keys atomic.Int64
	f.Wrap = func(v query.View) query.View {
		v.(*index.View).CountKeys(&keys)
		return v
	}
	unpreferredWarning(f, savedBy("form", "kettle", "price", "shop"))
	costs.Check(t, "hints, whether a claim is preferred", costs.KeysRead, float64(keys.Load()))
}
