package assertion_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestOnlyATrueMarkAtTheTopMakesAClaimComplete(t *testing.T) {
	for metadata, want := range map[string]bool{
		``:                                       false,
		`{"stemedb:complete":true}`:              true,
		`{"a": [1], "stemedb:complete" : true }`: true,
		`{"stemedb:complete":"true"}`:            false,
		`{"stemedb:complete":false}`:             false,
		`{"a":{"stemedb:complete":true}}`:        false,
		`["stemedb:complete"]`:                   false,
	} {
		a := &assertion.Assertion{SourceMetadata: []byte(metadata)}
		for _, entry := range []assertion.Entry{a, &assertion.Correction{Claim: a}, &assertion.Admitted{Entry: a}} {
			format := assertion.FormatOf(entry)
			if a.Complete() != want || (format == 8) != want {
				t.Errorf("%s in a %T: complete is %v, and the format %d", metadata, entry, a.Complete(), format)
			}
		}
	}
}

func TestMarkComplete(t *testing.T) {
	marked := func(event string, values ...float64) *assertion.Assertion {
		var claims []*assertion.Assertion
		for _, value := range values {
			claims = append(claims, &assertion.Assertion{Subject: "host", Predicate: "port", Object: assertion.Number(value)})
		}
		if err := assertion.MarkComplete(event, claims...); err != nil {
			t.Fatal(err)
		}
		return claims[len(claims)-1]
	}

	for want, a := range map[string]*assertion.Assertion{
		`{"stemedb:complete":true}`:                                          marked("", 22),
		`{"stemedb:complete":true,"stemedb:event":"e1"}`:                     marked("e1", 22),
		`{"stemedb:complete":true,"stemedb:event":"e1","stemedb:list":"e1"}`: marked("e1", 22, 443),
	} {
		if string(a.SourceMetadata) != want {
			t.Errorf("got %s, want %s", a.SourceMetadata, want)
		}
	}

	dated := marked("", 22, 443)
	if dated.List() == "" || dated.List() != marked("", 443, 22).List() || dated.Event() != "" || marked("e1", 22).Event() != "e1" {
		t.Errorf("a dated list has %s", dated.SourceMetadata)
	}
	if assertion.MarkComplete("", &assertion.Assertion{Timestamp: 1}, &assertion.Assertion{Timestamp: 2}) == nil {
		t.Error("a list with two timestamps was marked")
	}
}

func TestAFirstValueSurvivesTheLog(t *testing.T) {
	sent := &assertion.Admitted{Entry: &assertion.Alias{Name: "a", Canonical: "b"}, Admission: assertion.Admission{First: &assertion.FirstValue{Checked: 7, Scope: "east/"}}}
	record, err := assertion.AppendEntry(nil, sent)
	if err != nil {
		t.Fatal(err)
	}

	_, _, got, err := assertion.OpenEntry(record)
	if err != nil || got.First == nil || *got.First != *sent.Admission.First || assertion.FormatOf(sent) != assertion.FirstValueFormat {
		t.Errorf("got %+v, %v", got, err)
	}
}
