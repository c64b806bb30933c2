package httpapi_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// linted returns a line for each finding of every page, sorted.
func linted(f *fixture, query string) (lines []string) {
	for cursor := ""; ; {
		page := fetched[v1.LintResponse](f, "/v1/lint?"+query+cursor)
		for _, finding := range page.Findings {
			lines = append(lines, fmt.Sprint(finding.Kind, " ", finding.Subject, finding.Names, finding.Joinable))
		}
		if page.NextCursor == "" {
			slices.Sort(lines)
			return lines
		}
		cursor = "&cursor=" + page.NextCursor
	}
}

func TestLint(t *testing.T) {
	f := drugs(newFixture(t))
	prints(t, "tidy data", linted(f, ""), "[]")
	old := func(a *assertion.Assertion) { a.Timestamp, a.SourceClass = now-10*365*86400, assertion.Community }
	from := func(premise *assertion.Assertion) func(*assertion.Assertion) {
		return func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{premise.ContentHash()} }
	}
	f.record(
		fact("ORLISTAT", "Dose", 1), fact("Métformin", "p", 1), fact("Liraglutid", "p", 1), fact("hiddenbysource", "p", 1),
		fact("a", "dose", "a spoonful"),
		fact("b", "p", 1, old), fact("b", "p", 2, old),
		fact("Semaglutide", "price", 1, old), // an alias has fresh evidence
		fact("c", "p", 1, old, ofClass(assertion.Regulatory)),
		fact("d", "p", 1, from(fact("HiddenBySource", "treats", "obesity"))),
		fact("e", "p", 1, from(fact("never", "stored", 1))),
		fact("f", "p", 1, from(fact("Ozempic", "price", 900))),
	)
	want := fmt.Sprint([]string{
		"misfit a[] false", "near_predicates [dose Dose] true", "near_subjects [Liraglutide Liraglutid] false",
		"near_subjects [Metformin Métformin] false", "near_subjects [Orlistat ORLISTAT] true",
		"orphaned d[] false", "orphaned e[] false", "stale b[] false",
	})
	prints(t, "one page", linted(f, ""), want)
	prints(t, "many pages", linted(f, "limit=1"), want)

	joining := fetched[v1.LintResponse](f, "/v1/lint?kind=near_predicates").Findings[0].Description
	prints(t, "the description keeps its unit", []any{joining.Name, joining.Unit, joining.Aliases}, "[dose mg [Dose]]")
	f.record(joining, &assertion.Alias{Name: "ORLISTAT", Canonical: "Orlistat"})
	prints(t, "after joining", linted(f, "subject=O"), "[]")
}

func TestLintFindsNamesInDifferentChunks(t *testing.T) {
	f := newFixture(t)
	entries := []assertion.Entry{fact("Apple", "p", 1), fact("apple", "p", 1)}
	for i := range 1100 {
		entries = append(entries, fact(fmt.Sprint("Item ", i), "p", 1))
	}
	f.record(entries...)
	prints(t, "findings", linted(f, ""), "[near_subjects [Apple apple] true]")
}

func TestLintComparesAllPredicates(t *testing.T) {
	suite.NoRace(t, suite.MuchData)
	f := newFixture(t)
	entries := []assertion.Entry{fact("a", "Width", 1), fact("a", "width", 1), fact("a", "zirconium", 1), fact("a", "zirconum", 1)}
	for i := range 10_050 {
		entries = append(entries, &assertion.Schema{Name: fmt.Sprint("field ", i), Values: assertion.ValuesOne})
	}
	f.record(entries...)
	prints(t, "findings", linted(f, "kind=near_predicates"), "[near_predicates [Width width] true near_predicates [zirconium zirconum] false]")
}
