package ingest_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
)

func TestRulesAreCopiedBeforeTheLogUnlessAWriteIsVerbatim(t *testing.T) {
	for verbatim, want := range map[bool][]string{false: {"staff"}, true: nil} {
		f := newFixture(t).holds(&assertion.Predicate{Name: "hue", Values: assertion.ValuesOne, Prefer: []string{"staff"}})
		for _, status := range []v1.Status{v1.StatusCreated, v1.StatusExists} {
			answer, err := f.Put(t.Context(), ingest.Request{Verbatim: verbatim}, alsoCalled("colour", "hue"))
			f.must(err)

			told := slices.ContainsFunc(answer.Warnings, func(w v1.NameWarning) bool { return w.Field == v1.WarningRules })
			if answer.Status != status || told != (!verbatim && status == v1.StatusCreated) {
				t.Errorf("verbatim %t: got %+v", verbatim, answer)
			}
		}

		if got := f.sent[0].Entry.(*assertion.Predicate).Prefer; !slices.Equal(got, want) {
			t.Errorf("verbatim %t: the log gets the preferred sources %q", verbatim, got)
		}
	}
}

// Older clients import an export without hints, and stage an undo. Neither sends X-Verbatim.
func TestImportsAndUndosOfOlderClientsCopyNoRules(t *testing.T) {
	for name, req := range map[string]ingest.Request{
		"without hints": {NoHints: true},
		"staged":        {Staged: true, Import: assertion.NewStageID().String()},
	} {
		f := newFixture(t).holds(&assertion.Predicate{Name: "hue", Values: assertion.ValuesOne, Prefer: []string{"staff"}})
		_, err := f.Put(t.Context(), req, alsoCalled("colour", "hue"))
		f.must(err)

		if got := f.sent[0].Entry.(*assertion.Predicate).Prefer; got != nil {
			t.Errorf("%s: the log gets the preferred sources %q", name, got)
		}
	}
}
