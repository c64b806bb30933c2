package erasure_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func aliasFor(predicate, name, canonical string) *assertion.Alias {
	return &assertion.Alias{Predicate: predicate, Name: name, Canonical: canonical}
}

// plansAndKeeps checks the plan of a request, and the names that it lists as not erased.
func (s *store) plansAndKeeps(r erasure.Request, want ...string) *erasure.Plan {
	s.Helper()
	p := s.planner(r)
	plan := s.next(p)
	if !slices.Equal(p.Summary.Kept, want) {
		s.Errorf("%q are listed as not erased, want %q", p.Summary.Kept, want)
	}
	return plan
}

func TestAValueThatIsShownAsThePersonIsAMention(t *testing.T) {
	newStore(t,
		record{claim("complaint 1", "against", "staff-7"), "claim"}, record{claim("complaint 2", "against", "→badge-9"), "claim"},
		record{claim("door", "model", "staff-7"), ""}, record{claim("complaint 3", "against", "staff-8"), ""}, record{claim("memo", "by", "a clerk"), ""},
		record{label("complaint 1", "against", "staff-7"), "staff-7"},
		record{aliasFor("against", "staff-7", "Jane Doe"), "whole"}, record{aliasFor("against", "badge-9", "staff-7"), ""},
		record{aliasFor("against", "staff-8", "Bob"), ""}, record{aliasFor("by", "Jane Doe", "a clerk"), "whole"},
	).plansAndKeeps(erasure.Request{Subjects: []string{"Jane Doe"}}, "a clerk", "badge-9", "staff-7")
}

func TestFactsGoWithTheirPassage(t *testing.T) {
	chat := querytest.Passages("ann/", "chat", "My boss Jane Doe has gout.", "I have a cat.")
	first := []assertion.Hash{chat[0].ContentHash()}
	for _, request := range []erasure.Request{{Subjects: []string{"Jane Doe"}}, {Claims: first}} {
		fact := querytest.Extracted(chat[0], "ann/boss", "illness", "gout")
		plan := newStore(t, record{chat[0], "claim"}, record{chat[1], ""}, record{fact, "claim"},
			record{querytest.Extracted(chat[1], "ann/user", "pet", "cat"), ""}, record{label("ann/boss", "illness", "gout"), "gout"},
			record{claim("ann/user", "employed", "yes", func(a *assertion.Assertion) { a.DerivedFrom = first }), ""},
		).plansAndKeeps(request)
		if plan.Claims[0] != fact.ContentHash() {
			t.Errorf("%+v: the passage goes first, so a second try would not find its fact", request)
		}
	}
}

func TestAPrefixTakesTheAliasesThatOnlyItUses(t *testing.T) {
	for _, predicate := range []string{"against", ""} {
		newStore(t,
			record{aliasFor(predicate, "staff-7", "Jane Doe"), "first whole"}, record{aliasFor(predicate, "badge-9", "Jane Doe"), "first whole"},
			record{aliasFor(predicate, "staff-6", "Eva Roth"), "first whole"}, record{aliasFor(predicate, "staff-8", "Bob"), ""},
			record{aliasFor(predicate, "CA", "Canada"), ""},
			record{claim("legal/1", "against", "staff-7"), "claim"}, record{claim("legal/Eva Roth", "against", "staff-8"), "claim"},
			record{claim("sales/1", "against", "Bob"), ""},
		).plansAndKeeps(erasure.Request{Prefixes: []string{"legal/"}}, "Bob", "staff-8")
	}
}

func TestAPersonIsErasedWithinOneTeam(t *testing.T) {
	for _, given := range []string{"Jane Doe", "legal/Jane Doe"} {
		var records []record
		for team, erased := range map[string]bool{"legal/": true, "sales/": false} {
			add := func(entry assertion.Entry, want string) {
				records = append(records, record{entry, map[bool]string{true: want}[erased]})
			}
			add(claim(team+"Jane Doe", "illness", "gout"), "claim")
			add(aliasFor("", team+"Mrs Roe", team+"Jane Doe"), "whole")
			for i, mention := range []string{"ask jane doe", "→Jane Doe", "Mrs Roe", "→" + team + "Jane Doe"} {
				add(claim(fmt.Sprint(team, i), "client", mention, citing(team)), "claim")
			}
			add(source(team, "", "Call with Jane Doe"), "Call with Jane Doe")
			add(decision(team+"9", "fee", "high", "Jane Doe agrees"), "Jane Doe agrees")
			add(claim(team+"Jane Doe-Smith", "name", "Jane Doe-Smith"), "")
		}
		records = append(records, record{claim("Jane Doe", "age", "40"), ""}, record{aliasFor("", "sales/contact", "legal/Jane Doe"), "whole"},
			record{claim("sales/contact", "age", "41"), ""})
		plan := newStore(t, records...).plansAndKeeps(erasure.Request{Subjects: []string{given}, Team: "legal/"},
			"Jane Doe", "Mrs Roe", "legal/Jane Doe-Smith", "sales/contact")
		if slices.Contains(plan.Names, assertion.HashName("Jane Doe")) {
			t.Error("the name would be blocked for every team")
		}
	}
}

func TestWithinATeamAnAliasOutlastsTheClaimsThatItLeadsTo(t *testing.T) {
	newStore(t, record{aliasFor("against", "staff-7", "Jane Doe"), "whole"}, record{claim("legal/1", "against", "staff-7"), "claim"}).
		plansAndKeeps(erasure.Request{Subjects: []string{"Jane Doe"}, Team: "legal/"}, "staff-7")
}

func TestTheTextBehindAnErasedFactIsListed(t *testing.T) {
	chat := querytest.Passages("ann/", "chat", "She lives in Ghent.")
	newStore(t, record{chat[0], ""}, record{querytest.Extracted(chat[0], "ann/Jane Doe", "city", "Ghent"), "claim"}).
		plansAndKeeps(erasure.Request{Subjects: []string{"ann/Jane Doe"}}, chat[0].Subject)
}
