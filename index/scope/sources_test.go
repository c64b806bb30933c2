package scope_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
)

func keyFor(id, prefix string) *assertion.APIKey {
	return &assertion.APIKey{ID: id, Revision: 1, Name: id, Role: assertion.RoleWrite, SubjectPrefix: prefix}
}

func described(name, uri, title, content string) *assertion.Source {
	return &assertion.Source{Hash: hashOf(name), URI: uri, Title: title, Content: content, SourceClass: assertion.Expert}
}

func TestWhomADescriptionBelongsTo(t *testing.T) {
	x := newTeams(t)
	x.write(keyFor("of-a", "a/"), keyFor("of-b", "b/"), keyFor("below-b", "b/x/"), keyFor("above-a", "a"), keyFor("above-b", "b"),
		claim("a/1 size ann atlas"), claim("b/1 size bob atlas"))
	for authority, want := range map[string]string{"": "a", "of-a": "a", "of-b": "b", "below-b": "b", "@b/": "b", "above-a": "a", "above-b": "", "unknown": ""} {
		x.only(want, "a description by "+authority, func(s *scope.Scope) (bool, error) {
			return s.Owns(assertion.Recorded[*assertion.Source]{Entry: described("atlas", "", "Atlas", ""), Authority: authority})
		})
	}
	for key, want := range map[*assertion.APIKey]string{
		keyFor("admin", ""): "", keyFor("eve@example.org", ""): "", keyFor("of-a", "a/"): "of-a", keyFor("eve@example.org", "a/"): "@a/",
	} {
		if got := scope.Owner(key); got != want {
			t.Errorf("the owner for %+v is %q, want %q", key, got, want)
		}
	}
}

func TestAPrefixHasTheSourcesThatItCitesOrHasDescribed(t *testing.T) {
	x := newTeams(t)
	x.write(keyFor("of-a", "a/"), keyFor("of-b", "b/"), claim("a/1 size ann cited"), described("public", "", "Public", ""),
		by("of-b", described("own", "", "Own", "")), by("of-a", described("both", "", "First", "")), by("of-b", described("both", "", "Second", "")))
	for name, want := range map[string]string{"cited": "a", "public": "", "own": "b", "both": "ab"} {
		x.only(want, name, func(s *scope.Scope) (bool, error) { return s.HasSource(hashOf(name)) })
	}
}

func TestWhatAPrefixIsToldOfASource(t *testing.T) {
	retracted := &assertion.SourceStatus{Source: hashOf("atlas"), Retracted: true, Reason: "forged"}
	for name, c := range map[string]struct {
		entries []assertion.Entry
		a, b    string
	}{
		"nothing":            {nil, "", ""},
		"only its name":      {[]assertion.Entry{described("atlas", "", "atlas", "")}, "|atlas|", "|atlas|"},
		"its title and more": {[]assertion.Entry{described("atlas", "https://a", "atlas", "text")}, "https://a|atlas|text", "|atlas|"},
		"its URI and more":   {[]assertion.Entry{described("atlas", "atlas", "Secret", "")}, "atlas|Secret|", "atlas||"},
		"other texts":        {[]assertion.Entry{described("atlas", "https://a", "Secret", "")}, "https://a|Secret|", ""},
		"the newest name": {[]assertion.Entry{described("atlas", "atlas", "Old", ""), described("atlas", "https://a", "atlas", "")},
			"https://a|atlas|", "|atlas|"},
		"a description by each": {[]assertion.Entry{by("of-b", described("atlas", "", "Ours", "")), described("atlas", "https://a", "atlas", "")},
			"https://a|atlas|", "|Ours|"},
		"the name by another's key": {[]assertion.Entry{described("atlas", "", "Ours", ""), by("of-b", described("atlas", "", "atlas", ""))}, "|Ours|", "|atlas|"},
		"a retraction":              {[]assertion.Entry{retracted}, " true forged", " true " + scope.WithheldReason},
	} {
		t.Run(name, func(t *testing.T) {
			x := newTeams(t)
			x.write(append([]assertion.Entry{keyFor("of-b", "b/"), claim("a/1 size ann atlas"), claim("b/1 size bob atlas")}, c.entries...)...)
			for prefix, want := range map[string]string{"a/": c.a, "b/": c.b} {
				record, err := x.scope(prefix).Source(hashOf("atlas"))
				got := ""
				if d := record.Source; d != nil {
					got = d.Entry.URI + "|" + d.Entry.Title + "|" + d.Entry.Content
				}
				for _, status := range record.Statuses {
					got += fmt.Sprintf(" %v %s", status.Entry.Retracted, status.Entry.Reason)
				}
				if got != want || err != nil {
					t.Errorf("%s is told %q (%v), want %q", prefix, got, err, want)
				}
			}
		})
	}
}

func TestAnErasureHandsASourceToTheNextPrefixThatCitedIt(t *testing.T) {
	x, first := newTeams(t), claim("a/1 size ann atlas")
	citedFirst := func(s *scope.Scope) (bool, error) { return s.CitedFirst(first.SourceHash) }
	x.only("", "a source without claims", citedFirst)
	x.write(first, claim("b/1 size bob atlas"))
	x.only("a", "the source", citedFirst)
	x.write(erasing(first))
	x.only("b", "the source after the erasure", citedFirst)
}
