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
	for authority, want := range map[string]string{"": "a", "of-a": "a", "of-b": "b", "below-b": "b", "@b/": "b", "only:of-b": "b", "only:@b/": "b", "above-a": "a", "above-b": "", "unknown": ""} {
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
		"the name after its own":    {[]assertion.Entry{by("of-b", described("atlas", "", "Ours", "")), described("atlas", "", "atlas", "")}, "|atlas|", "|Ours|"},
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

func TestNoTeamChangesTheTitleBehindAnothersClaims(t *testing.T) {
	type entries = []assertion.Entry
	a, b, named := claim("a/1 size ann atlas"), claim("b/1 size bob atlas"), described("atlas", "", "atlas", "")
	titled := func(owner, title string) assertion.Entry { return by(owner, described("atlas", "", title, "")) }
	for name, c := range map[string]struct {
		entries entries
		want    string
	}{
		"nobody cites it":            {entries{titled("of-b", "B")}, "B"},
		"its own source":             {entries{a, named, titled("of-a", "A")}, "A"},
		"a person's":                 {entries{a, named, titled("@a/", "A")}, "A"},
		"another team's source":      {entries{a, named, titled("of-b", "B")}, "atlas"},
		"described before its use":   {entries{titled("of-b", "B"), a}, "<nil>"},
		"only the name counts":       {entries{a, by("of-b", described("atlas", "atlas", "B", ""))}, "atlas"},
		"cited by another later":     {entries{a, titled("of-a", "A"), b, titled("of-b", "B")}, "A"},
		"written while it is shared": {entries{a, titled("of-a", "A"), b, titled("only:of-a", "A2")}, "A"},
		"an administrator's":         {entries{a, titled("of-a", "A"), titled("", "All")}, "All"},
		"an unknown key":             {entries{named, titled("unknown", "U")}, "atlas"},
	} {
		x := newTeams(t)
		x.write(append(entries{keyFor("of-a", "a/"), keyFor("of-b", "b/")}, c.entries...)...)
		record, err := x.view().Source(hashOf("atlas"))
		got := "<nil>"
		if record.Source != nil {
			got = record.Source.Entry.URI + record.Source.Entry.Title
		}
		if got != c.want || err != nil {
			t.Errorf("%s: readers of all subjects get %q (%v), want %q", name, got, err, c.want)
		}
	}
}

func TestAnErasureHandsNoSourceToAnotherTeam(t *testing.T) {
	x := newTeams(t)
	first, second, last := claim("a/1 size ann atlas"), claim("b/1 size bob atlas"), claim("a/2 size ann atlas")
	alone, retracted, titled := claim("a/1 size ann diary"), claim("a/1 size ann forgery"), claim("ab size ann memo")
	citedFirst := func(s *scope.Scope) (bool, error) { return s.CitedFirst(first.SourceHash) }
	erase := func(pins int, c *assertion.Assertion) {
		t.Helper()
		e := erasing(c).(*assertion.Erasure)
		owners, err := scope.OwnersToPin(t.Context(), x.view(), append(e.Claims, assertion.Hash{1}))
		e.ID, e.Owners = fmt.Sprint(x.log.Entries), owners
		if len(owners) != pins || err != nil {
			t.Fatalf("erasing a claim on %s pins %d owners, want %d (%v)", c.Subject, len(owners), pins, err)
		}
		x.write(e)
	}
	x.only("", "a source without claims", citedFirst)
	x.write(keyFor("of-a", "a"), first, second, last, alone, retracted, titled, described("diary", "", "diary", ""), described("memo", "", "Secret", ""),
		&assertion.SourceStatus{Source: hashOf("forgery"), Retracted: true, Reason: "forged"})
	x.only("a", "the source", citedFirst)
	erase(0, last)
	erase(0, alone)
	erase(1, retracted)
	erase(1, titled)
	erase(1, first)
	x.only("a", "the source after the erasure", citedFirst)
	erase(0, second)
	x.write(claim("b/2 size bob memo"))
	x.only("", "a source whose claims were all erased", func(s *scope.Scope) (bool, error) { return s.CitedFirst(hashOf("memo")) })
	if owns, err := x.scope("a").CitedFirst(hashOf("memo")); !owns || err != nil {
		t.Errorf("a prefix without a slash has lost its source: %v", err)
	}
}
