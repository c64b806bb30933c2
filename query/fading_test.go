package query_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestByDefaultOnlyHearsayFades(t *testing.T) {
	const day = 24 * 60 * 60
	old := func(class assertion.SourceClass, source string) *assertion.Assertion {
		return querytest.Rent("loft", 1, source, now-3650*day, func(a *assertion.Assertion) { a.SourceClass = class })
	}
	fresh := querytest.Rent("loft", 2, "post", now-day, func(a *assertion.Assertion) { a.SourceClass = assertion.Anecdotal })
	for name, c := range map[string]struct {
		class                assertion.SourceClass
		imported, setting    bool
		requested, described string
		wantOld              bool
		wantDecay            string
	}{
		"a fresh post against two old trials": {class: assertion.Clinical, wantOld: true, wantDecay: "hearsay"},
		"against old experts":                 {class: assertion.Expert, wantOld: true, wantDecay: "hearsay"},
		"against old wikis":                   {class: assertion.Community, wantDecay: "hearsay"},
		"against old mentions":                {class: assertion.Anecdotal, wantDecay: "hearsay"},
		"against imported mentions":           {class: assertion.Anecdotal, imported: true, wantOld: true, wantDecay: "hearsay"},
		"trials with a requested decay":       {class: assertion.Expert, requested: "class", wantDecay: "class"},
		"imports with a described decay":      {class: assertion.Community, imported: true, described: "1y", wantDecay: "365d"},
		"mentions without decay":              {class: assertion.Anecdotal, requested: "none", wantOld: true, wantDecay: "none"},
		"trials with the setting":             {class: assertion.Clinical, setting: true, wantDecay: "class"},
		"imports with the setting":            {class: assertion.Community, imported: true, setting: true, wantDecay: "class"},
		"a request outranks the setting":      {class: assertion.Clinical, setting: true, requested: "none", wantOld: true, wantDecay: "none"},
	} {
		t.Run(name, func(t *testing.T) {
			f, a := querytest.Empty(t), querytest.Ask("loft", "rent")
			first, second := old(c.class, "first"), old(c.class, "second")
			f.Engine.AgeByClass = c.setting
			f.Write(first, second, fresh, &assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Decay: c.described})
			if c.imported {
				f.Write(querytest.Importing(first), querytest.Importing(second))
			}
			if decay, err := assertion.ParseDecay(c.requested); err == nil {
				a.Decay = &decay
			}
			for _, a.Receipt = range []bool{false, true} {
				for _, name := range []string{"skeptic", "confidence"} {
					page := querytest.Run(f, query.Reader.Query, query.Request{Ask: a, Lens: f.Lens(name), Limit: 3})
					r, left := page.Resolution, *page.Assertions[2].EffectiveConfidence
					if (r.Winner.Object == first.Object) != c.wantOld || r.Explanation.Decay != c.wantDecay || (left == first.Confidence) != c.wantOld {
						t.Errorf("%s: %v wins with the decay %s, and an old claim has the confidence %g", name, r.Winner.Object, r.Explanation.Decay, left)
					}
					if !a.Receipt {
						continue
					}
					signed := page.Receipt
					if _, err := receipt.Verify(signed); err != nil || (signed.Statement.DefaultDecay == "class") != c.setting ||
						slices.Contains(signed.Evidence.Imported, first.SourceHash) != c.imported || slices.Contains(signed.Evidence.Imported, fresh.SourceHash) {
						t.Errorf("%s: the receipt has the default %q and the imports %v (%v)", name, signed.Statement.DefaultDecay, signed.Evidence.Imported, err)
					}
				}
			}
		})
	}
}

func TestByDefaultAnEditionRenewsNoWeight(t *testing.T) {
	for class := range assertion.SourceClass(assertion.NumTiers) {
		t.Run(fmt.Sprint(class), func(t *testing.T) {
			f, row := querytest.Empty(t), querytest.Rent("loft", 1, "list", now-1e8, func(a *assertion.Assertion) { a.SourceClass = class })
			f.Write(row)
			for _, date := range []uint64{now - 1e8, now - 1e7, now} {
				f.Write(querytest.Importing(row, func(step *assertion.ImportStep) {
					step.Action, step.Hashes, step.Timestamp = assertion.ImportEdition, nil, date
				}))
				got := querytest.Run(f, query.Reader.Query, query.Request{Ask: querytest.Ask("loft", "rent"), Lens: f.Lens("skeptic"), Limit: 1}).Resolution.Winner.Support
				if want := row.Confidence * class.Weight(); math.Abs(got-want) > 1e-9 {
					t.Errorf("with an edition of %d the support is %g, want %g", date, got, want)
				}
			}
		})
	}
}

func TestAnImportKeepsOnlyItsOwnClaimsFromFading(t *testing.T) {
	hearsay := func(a *assertion.Assertion) { a.SourceClass = assertion.Anecdotal }
	f, row := querytest.Empty(t), querytest.Rent("attic", 500, "crm", now-1e8, hearsay)
	f.Write(querytest.Rent("loft", 700, "crm", now-1e8, hearsay), querytest.Rent("loft", 800, "chat", now, hearsay))
	f.Write(row, querytest.Rent("attic", 600, "chat", now-1e7, hearsay), querytest.Importing(row))
	for flat, want := range map[string]string{"loft": "800", "attic": "500"} {
		if got := onEveryPath(t, f, flat, query.ParsedDefaultLens); got.Text != want {
			t.Errorf("the %s costs %s, want %s", flat, got.Text, want)
		}
	}
}

func TestAnImportThatRepeatsAClaimKeepsItFromFadingUntilItIsUndone(t *testing.T) {
	hearsay := func(a *assertion.Assertion) { a.SourceClass = assertion.Anecdotal }
	for _, bystanders := range []int{0, 40, query.SampledForSources + 1} { // claims, sums and prepared claims
		f, old := querytest.Empty(t), querytest.Rent("loft", 700, "crm", now-1e8, hearsay)
		f.Options.At = now + 1000
		claims := []assertion.Entry{old, querytest.Rent("loft", 800, "chat", now-1e6, hearsay)}
		for i := range bystanders {
			claims = append(claims, querytest.Rent("loft", float64(i), fmt.Sprint("post ", i), now-2e8, hearsay))
		}
		f.Write(claims...)
		expect := func(when, rent string, ages bool) {
			t.Helper()
			existing := querytest.Run(f, func(r query.Reader, a *assertion.Assertion) (*v1.Existing, error) {
				existing, _, err := r.Existing(a, a.ContentHash())
				return existing, err
			}, old)
			if got := onEveryPath(t, f, "loft", query.ParsedDefaultLens); got.Text != rent || existing.Ages != ages || existing.Withdrawn {
				t.Errorf("%s, beside %d others: the rent is %s, and the claim is %+v", when, bystanders, got.Text, existing)
			}
		}
		expect("before the import", "800", true)
		step := querytest.Importing(old, func(s *assertion.ImportStep) { s.Action = assertion.ImportRepeated })
		if assertion.FormatOf(step) != assertion.RepeatedFormat {
			t.Errorf("the step needs format %d", assertion.FormatOf(step))
		}
		f.Write(step)
		expect("after the import", "700", false)
		imported := f.Store.Clock - 1
		f.Write(querytest.Undo(step))
		expect("after the undo", "800", true)
		f.Options.Consistency.KnownAt = &imported
		if got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask("loft", "rent"), Lens: query.ParsedDefaultLens}); got.Text != "700" {
			t.Errorf("as it was known before the undo, the rent is %s", got.Text)
		}
	}
}
