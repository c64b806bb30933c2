package query_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestSuggestionsHaveClaimsThatTheReaderMaySee(t *testing.T) {
	f := querytest.New(t)
	f.Write(querytest.Says("CVE-1", "severity", "high", "a"), querytest.Says("CVE-2", "severity", "low", "a"))
	for _, c := range []struct{ subject, predicate, scope, want string }{
		{"Semaglutide", "dose", "", ""},
		{"Semaglutid", "dose", "", "Semaglutide dose;"},
		{"Semaglutide", "dosee", "", "Semaglutide dose;"},
		{"Semaglutide", "colour", "", "Semaglutide dose;"},
		{"cve-1", "", "", "CVE-1 ;"},
		{"", "severty", "", " severity;"},
		{"", "severty", "Sema", ""},
		{"Semaglutid", "dose", "CVE", ""},
	} {
		f.Options.Scope = c.scope
		got := ""
		for _, s := range querytest.Run(f, query.Reader.Suggest, querytest.Ask(c.subject, c.predicate)) {
			got += s.Subject + " " + s.Predicate + ";"
		}
		if got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestTheSpellingInUseIsPreferred(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(querytest.Says("Old Town", "floor_space", "1", "a"), querytest.Says("old town", "floor_space", "1", "a"), querytest.Says("old town", "floor_space", "1", "b"),
		&assertion.Schema{Name: "built_in"})
	for exact, want := range map[bool]string{
		false: "Old Town;old town*;New Town;New Town*;floor_space*;built_in*;",
		true:  "Old Town;OLD TOWN;New Town;new town;Floor Space;Built In;",
	} {
		out := querytest.Run(f, query.Reader.Spellings, v1.SpellingsRequest{Exact: exact,
			Subjects: []string{"Old Town", "OLD TOWN", "New Town", "new town"}, Predicates: []string{"Floor Space", "Built In"}})
		got := ""
		for _, s := range slices.Concat(out.Subjects, out.Predicates) {
			got += s.Use + map[bool]string{true: "*"}[s.Changed && s.Note != ""] + ";"
		}
		if got != want || exact != slices.Equal(out.Predicates[0].Similar, []string{"floor_space"}) {
			t.Errorf("exact is %t: %s with the similar %q, want %s", exact, got, out.Predicates[0].Similar, want)
		}
	}
}

func TestAliasesArePagedAndChained(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Alias{Name: "a/1", Canonical: "a/2"}, &assertion.Alias{Name: "a/2", Canonical: "a/3"}, &assertion.Alias{Name: "a/4", Canonical: "b/1"})
	for scope, want := range map[string]string{"": "a/1 a/2 a/4 ", "a/": "a/1 a/2 "} {
		f.Options.Scope = scope
		got := ""
		for req := (query.AliasesRequest{Limit: 1}); len(got) < 100; {
			page := querytest.Run(f, query.Reader.Aliases, req)
			got += page.Aliases[0].Name + " "
			if page.NextCursor == "" {
				break
			}
			var err error
			if req.After, err = query.ParseAliasCursor(page.NextCursor); err != nil {
				t.Fatal(err)
			}
		}
		if got != want {
			t.Errorf("in the scope %q: %q, want %q", scope, got, want)
		}
	}
	for canonical, want := range map[string]string{
		"a/2": `"a/1" and "a/2" are still joined, because "a/1" is an alias of "a/2"; to separate them, remove that alias`,
		"a/3": `"a/1" and "a/3" are still joined, because "a/1" is an alias of "a/2" and "a/2" is an alias of "a/3"; to separate them, remove one of these aliases`,
		"a/4": "",
	} {
		got := querytest.Run(f, func(r query.Reader, removed *assertion.Alias) (message string, _ error) {
			_, warnings, err := r.StillJoined(removed)
			for _, warning := range warnings {
				message += warning.Message
			}
			return message, err
		}, &assertion.Alias{Name: "a/1", Canonical: canonical})
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAConceptHasItsNamesAndNeighbours(t *testing.T) {
	f := querytest.New(t)
	for _, path := range []string{"code://go/net", "code://go/net/http/client", "code://go/net/http/server", "code://go/net/url"} {
		f.Write(querytest.Says(path, "owner", "Ada", "a"))
	}
	for name, want := range map[string]string{
		"Ozempic":            "Semaglutide [Ozempic Semaglutide] [dose] [] ",
		"code://go/net/http": "code://go/net/http [code://go/net/http] [] [code://go/net/http/client code://go/net/http/server] code://go/net",
		"code://go/net":      "code://go/net [code://go/net] [owner] [code://go/net/http code://go/net/url] code://go",
	} {
		c := querytest.Run(f, query.Reader.Concept, name)
		if got := fmt.Sprintf("%s %v %v %v %s", c.Canonical, c.Names, c.Predicates, c.Children, c.Parent); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if _, err := querytest.Try(f, query.Reader.Concept, "Semaglutid"); err == nil || fault.Of(err).Fix != `did you mean "Semaglutide"?` {
		t.Errorf("an unknown name: %v", err)
	}
}

func TestASourceIsFoundByItsRegistrationOrItsClaims(t *testing.T) {
	f, unused := querytest.New(t), assertion.Hash{1}
	f.Write(&assertion.Source{Hash: f.Blog.SourceHash, Title: "a blog", Content: "its text"}, &assertion.Source{Hash: unused, Title: "unused"},
		&assertion.SourceStatus{Source: f.Blog.SourceHash, Retracted: true, Reason: "a test"})
	for hash, want := range map[assertion.Hash]string{
		f.Blog.SourceHash: "true a blog its text retracted 1", f.Label.SourceHash: "false   active 0", unused: "true unused  active 0",
	} {
		s := querytest.Run(f, query.Reader.Source, hash)
		if got := fmt.Sprintf("%t %s %s %s %d", s.Registered, s.Title, s.Content, s.Status, len(s.Changes)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	first := querytest.Run(f, query.Reader.Sources, query.SourcesRequest{Limit: 1})
	rest := querytest.Run(f, query.Reader.Sources, query.SourcesRequest{Limit: 1, After: &unused})
	if first.NextCursor != unused.String() || rest.NextCursor != "" || rest.Sources[0].Title != "a blog" || rest.Sources[0].Content != "" {
		t.Errorf("the pages are %+v and %+v", first, rest)
	}
	f.Options.Scope = "Sema"
	if _, err := querytest.Try(f, query.Reader.Source, unused); err == nil || fault.Of(err).Code != v1.CodeNotFound {
		t.Errorf("a source outside the scope: %v", err)
	}
}

func TestOnlyAMemoryIgnoresTheCapitalOfAShortName(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(querytest.ClaimOf("chat: ann/user city Graz"))
	f.Options.Scope = "ann/" // the prefix of the API key
	for scope, want := range map[string]string{"ann/": "ann/user", "": "ann/User"} {
		got := querytest.Run(f, query.Reader.Spellings, v1.SpellingsRequest{Scope: scope, Subjects: []string{"ann/User"}})
		if got.Subjects[0].Use != want {
			t.Errorf("in the scope %q: %+v", scope, got.Subjects)
		}
	}
}
