package lint_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/lint"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const now = querytest.Now

var (
	says     = querytest.Says
	allKinds = []string{v1.LintNearPredicates, v1.LintNearSubjects, v1.LintNearSources, v1.LintMisfit, v1.LintStale, v1.LintOrphaned}
)

type entries = []assertion.Entry

// findings reads all pages, and returns each finding as a line.
func findings(f *querytest.Fixture, req lint.LintRequest) (lines []string) {
	f.Helper()
	for range 100 {
		page := querytest.Run(f, lint.Lint, req)
		if len(page.Findings) > req.Limit {
			f.Errorf("%d findings on a page of %d", len(page.Findings), req.Limit)
		}
		for _, found := range page.Findings {
			line := found.Kind + ": " + found.Message
			if found.Joinable {
				line += ", joinable"
			}
			if d := found.Description; d != nil {
				line += fmt.Sprintf(", as %s %v", d.Name, d.Aliases)
			}
			lines = append(lines, line)
		}
		req.Cursor = page.NextCursor
		if req.Cursor == "" {
			return lines
		}
	}
	f.Fatal("the pages do not end")
	return nil
}

func derived(flat string, premise *assertion.Assertion) *assertion.Assertion {
	return querytest.Rent(flat, 1, "sums", now, func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{premise.ContentHash()} })
}

// cited registers a source under a name, with a claim on it.
func cited(flat, name string) entries {
	return entries{&assertion.Source{Hash: query.SourceHash(name), Title: name, SourceClass: assertion.Expert}, querytest.Rent(flat, 1, name, now)}
}

func TestFindings(t *testing.T) {
	const day, spelled = 86_400, " differ only in case, spaces or underscores"
	premise := querytest.Rent("barn", 700, "advert", now)
	orphan := "orphaned: loft/rent: derived from " + premise.ContentHash().Short()
	daily := &assertion.Schema{Name: "rent", Decay: "1d"}
	until := func(at uint64) *assertion.Assertion {
		return querytest.Offer("loft", "rent", assertion.Number(1), "a", `{"valid_until":"`+time.Unix(int64(at), 0).UTC().Format(time.RFC3339)+`"}`)
	}
	mention := querytest.Rent("loft", 1, "a", now-100*day, func(a *assertion.Assertion) { a.SourceClass = assertion.Anecdotal })
	stale := "stale: loft/rent: all evidence has decayed or expired; the newest is from "
	twoSubjects := entries{says("Loft", "city", "x", "a"), says("loft", "city", "x", "a"), says("loft", "city", "x", "b")}
	twoPredicates := entries{says("loft", "floor space", "1", "a"), says("loft", "floor_space", "1", "a"), says("barn", "floor_space", "1", "a")}
	twoForms := slices.Concat(cited("loft", "10.1000/abc"), cited("barn", "https://doi.org/10.1000/abc"))
	for name, c := range map[string]struct {
		entries       entries
		scope, prefix string
		want          []string
	}{
		"nothing wrong":                 {entries: slices.Concat(cited("shed", "10.1000/abc"), cited("hut", "a book"), entries{premise, derived("loft", premise)})},
		"the most used name is first":   {entries: twoSubjects, want: []string{`near_subjects: "loft", "Loft"` + spelled + ", joinable"}},
		"a chosen name is first":        {entries: append(entries{&assertion.Alias{Name: "attic", Canonical: "Loft"}}, twoSubjects...), want: []string{`near_subjects: "Loft", "loft"` + spelled + ", joinable"}},
		"joined subjects":               {entries: append(entries{&assertion.Alias{Name: "Loft", Canonical: "loft"}}, twoSubjects...)},
		"a spelling outside the prefix": {entries: twoSubjects, prefix: "lo"},
		"a typing error": {entries: entries{says("Semaglutide", "city", "x", "a"), says("Semaglutdie", "city", "x", "a")},
			want: []string{`near_subjects: "Semaglutdie", "Semaglutide" may be the same subject`}},
		"predicates": {entries: twoPredicates, want: []string{`near_predicates: "floor_space", "floor space"` + spelled + ", joinable, as floor_space [floor space]"}},
		"a described predicate is kept": {entries: append(entries{&assertion.Schema{Name: "Floor_Space", Aliases: []string{"area"}}}, twoPredicates[1:]...),
			want: []string{`near_predicates: "Floor_Space", "floor_space"` + spelled + ", joinable, as Floor_Space [area floor_space]"}},
		"two descriptions": {entries: append(entries{&assertion.Schema{Name: "floor space"}, &assertion.Schema{Name: "floor_space"}}, twoPredicates...),
			want: []string{`near_predicates: "floor_space", "floor space"` + spelled}},
		"two forms of a DOI":        {entries: twoForms, want: []string{`near_sources: "10.1000/abc", "https://doi.org/10.1000/abc" are one DOI, but count as separate sources`}},
		"a form outside the prefix": {entries: twoForms, prefix: "loft"},
		"misfits": {entries: entries{&assertion.Schema{Name: "rent", Type: assertion.TypeNumber, Unit: "EUR"}, premise, says("loft", "rent", "cheap", "a")},
			want: []string{`misfit: loft/rent: "cheap" is not of type number in EUR`}},
		"faded evidence":                {entries: entries{daily, querytest.Rent("loft", 1, "a", now-4*day), querytest.Rent("loft", 2, "b", now-5*day)}, want: []string{stale + "2027-01-11"}},
		"fresh evidence under an alias": {entries: entries{daily, querytest.Rent("loft", 1, "a", now-4*day), querytest.Rent("attic", 2, "b", now-2*day), &assertion.Alias{Name: "attic", Canonical: "loft"}}},
		"old hearsay":                   {entries: entries{mention}, want: []string{stale + "2026-10-07"}},
		"old hearsay that was imported": {entries: entries{mention, querytest.Importing(mention)}},
		"an old claim of an expert":     {entries: entries{querytest.Rent("loft", 1, "a", now-3650*day)}},
		"a period that has ended":       {entries: entries{until(now)}, want: []string{stale + "2027-01-15"}},
		"a period that goes on":         {entries: entries{until(now + 1)}},
		"a missing premise":             {entries: entries{derived("loft", premise)}, want: []string{orphan + ", which is not stored here"}},
		"a missing premise in a scope":  {entries: entries{derived("loft", premise)}, scope: "lo", prefix: "lo"},
		"a retracted premise":           {entries: entries{premise, derived("loft", premise), querytest.Supersede(premise, assertion.Retracts, now)}, want: []string{orphan + ", which no longer counts"}},
		"a premise of another scope":    {entries: entries{premise, derived("loft", premise), querytest.Supersede(premise, assertion.Retracts, now)}, scope: "lo", prefix: "lo"},
		"a premise's retracted source":  {entries: entries{premise, derived("loft", premise), &assertion.SourceStatus{Source: premise.SourceHash, Retracted: true}}, want: []string{orphan + ", whose source is retracted"}},
		"an erased premise": {entries: entries{premise, derived("loft", premise), &assertion.Erasure{ID: "request", Reason: "a test", Claims: []assertion.Hash{premise.ContentHash()}}},
			want: []string{orphan + ", which was erased"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			for _, entry := range c.entries {
				f.Write(entry)
			}
			f.Options.Scope = c.scope
			if got := findings(f, lint.LintRequest{Prefix: c.prefix, Kinds: allKinds, Limit: 1}); !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
			for _, kind := range allKinds {
				want := slices.DeleteFunc(slices.Clone(c.want), func(line string) bool { return !strings.HasPrefix(line, kind) })
				if got := findings(f, lint.LintRequest{Prefix: c.prefix, Kinds: []string{kind}, Limit: 10}); !slices.Equal(got, want) {
					t.Errorf("only %s: got %q, want %q", kind, got, want)
				}
			}
		})
	}
}

func TestPagesOfAnySizeHaveTheSameFindings(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Schema{Name: "rent", Type: assertion.TypeNumber}, says("Loft", "rent", "low", "a"), says("loft", "rent", "high", "a"), says("barn", "rent", "fair", "a"))
	whole := findings(f, lint.LintRequest{Kinds: allKinds, Limit: 100})
	for limit := 1; limit <= 4; limit++ {
		if got := findings(f, lint.LintRequest{Kinds: allKinds, Limit: limit}); len(got) != 4 || !slices.Equal(got, whole) {
			t.Errorf("pages of %d: %q, want the four of %q", limit, got, whole)
		}
	}
	for _, cursor := range []string{"x", "4.0.", "0.x", "0.0.!", "3.0.nohash"} {
		if _, err := querytest.Try(f, lint.Lint, lint.LintRequest{Kinds: allKinds, Limit: 1, Cursor: cursor}); !errors.Is(err, cluster.ErrBadCursor) {
			t.Errorf("the cursor %q: %v", cursor, err)
		}
	}
}

// The two similar names are the last of the first chunk of a thousand and the first of the next.
func TestATypingErrorIsFoundOnceAcrossChunks(t *testing.T) {
	f, template := querytest.Empty(t), says("", "", "x", "a")
	names := []string{"semaglutdie", "semaglutide"}
	for i := range 999 {
		names = append(names, fmt.Sprint("n", i))
	}
	var claims entries
	for _, name := range names {
		claim := *template // the index does not verify signatures
		claim.Subject, claim.Predicate = name, name
		claims = append(claims, &claim)
	}
	f.Write(claims...)
	const pair = `: "semaglutdie", "semaglutide" may be the same `
	want := []string{"near_predicates" + pair + "predicate, as semaglutdie [semaglutide]", "near_subjects" + pair + "subject"}
	if got := findings(f, lint.LintRequest{Kinds: allKinds, Limit: 10}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAMisfitIsListedUntilItIsReplaced(t *testing.T) {
	rent := func(value, source string, at uint64) *assertion.Assertion {
		return querytest.Rent("loft", 0, source, at, func(a *assertion.Assertion) { a.Object = assertion.Text(value) })
	}

	for name, c := range map[string]struct {
		later   *assertion.Assertion
		changes bool
		want    int
	}{
		"replaced":                {later: rent("900", "a", now)},
		"unset":                   {later: rent("unknown", "a", now)},
		"replaced by another one": {later: rent("dear", "a", now), want: 1},
		"outvoted":                {later: rent("900", "b", now), want: 1},
		"a fact that has changed": {later: rent("900", "b", now), changes: true},
	} {
		f := querytest.Empty(t)
		f.Write(&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Type: assertion.TypeNumber, Changes: c.changes}, rent("cheap", "a", now-500_000), c.later)

		got := findings(f, lint.LintRequest{Kinds: []string{v1.LintMisfit}, Limit: 10})
		if len(got) != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
