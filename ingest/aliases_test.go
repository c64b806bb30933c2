package ingest_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
)

func TestEachAliasOfABatchHasItsOwnResult(t *testing.T) {
	cases := []struct{ line, want string }{
		{`{"alias":"a/1","canonical":"a/main"}`, "created "},
		{`{"alias":"a/held","canonical":"a/main"}`, "exists "},
		{`{"alias":"a/2","canonical":"a/2"}`, "refused alias_invalid"},
		{`{"alias":"a/3"}`, "refused missing_field"},
		{`{"alias":"b/1","canonical":"a/main"}`, "refused out_of_scope"},
		{`{"alias":"a/held","canonical":"a/main","removed":true}`, "created "},
	}
	var lines []ingest.Line
	for i, c := range cases {
		lines = append(lines, ingest.Line{Number: i + 1, Text: []byte(c.line)})
	}
	f := newFixture(t).holds(&assertion.Alias{Name: "a/held", Canonical: "a/main"})
	answer, err := f.AliasBatch(t.Context(), with(assertion.RoleReviewer, "a/"), lines)
	f.must(err)
	for i, r := range answer.Results {
		if got := fmt.Sprintf("%s %s", r.Status, r.Code); got != cases[i].want || r.Line != i+1 || answer.Index == 0 {
			t.Errorf("%s gives %q in line %d at index %d", cases[i].line, got, r.Line, answer.Index)
		}
	}
	if answer, err := f.AliasBatch(t.Context(), with(assertion.RoleReviewer, "c/"), lines); err != nil || answer.Index != 0 {
		t.Errorf("a batch of which nothing is allowed gives %+v and %v", answer, err)
	}
}

func TestTheFirstAliasesOfABatchGetWarnings(t *testing.T) {
	f := newFixture(t)
	var lines []ingest.Line
	for i := range v1.MaxExaminedAliases + 1 {
		name := fmt.Sprint("colour ", i)
		f.holds(says("ann", "car", name), says("ann", name, "red"))
		lines = append(lines, ingest.Line{Number: i + 1, Text: fmt.Appendf(nil, `{"alias":%q,"canonical":"shade %d"}`, name, i)})
	}
	answer, err := f.AliasBatch(t.Context(), with(assertion.RoleReviewer, ""), lines)
	f.must(err)
	for i, r := range answer.Results {
		if got, want := len(r.Warnings) > 0, i < v1.MaxExaminedAliases; got != want {
			t.Errorf("alias %d has the warnings %v", i, r.Warnings)
		}
	}
}
