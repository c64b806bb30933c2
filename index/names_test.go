package index

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestAliasesJoinNames(t *testing.T) {
	s := newLedger(t)
	expect(t, printed(s.viewAt(0).HasAliases()), "false")
	alias := func(name, canonical string) *assertion.Alias {
		return &assertion.Alias{Name: name, Canonical: canonical}
	}
	s.store(alias("u/b", "u/c"), alias("u/b", "v/x"), alias("v/x", "u/d"), alias("u/a", "u/c"), alias("u/e", "u/c"),
		&assertion.Alias{Name: "u/e", Canonical: "u/c", Removed: true})
	v := s.viewAt(0)
	expect(t, printed(v.HasAliases()), "true")
	within := func(v *View, name, prefix string) string {
		names, joins, err := v.AliasesWithin(name, prefix)
		return printed(names, logIndexes(joins, err))
	}
	expect(t, within(v, "u/c", ""), "[u/c u/a u/b v/x u/d] [4 1 2 3]")
	expect(t, within(v, "u/c", "u/"), "[u/c u/a u/b] [4 1]")
	expect(t, within(v, "u/d", "u/"), "[u/d] []")
	expect(t, within(s.viewAt(1), "u/c", ""), "[u/c u/b] [1]")
	expect(t, fmt.Sprintf("%q %q", v.CommonName("u/d"), v.CommonName("u/e")), `"u/c" ""`)

	expect(t, logIndexes(v.AliasPage(nil, 9)), "[4 1 2 3]")
	expect(t, logIndexes(v.AliasPage(nil, 2)), "[4 1]")
	expect(t, logIndexes(v.AliasPage(alias("u/b", "u/c"), 9)), "[2 3]")
	expect(t, logIndexes(v.AliasPage(alias("u/b", "v/x"), 1)), "[3]") // a removed alias takes no place
	expect(t, logIndexes(v.AliasesBefore("u/c", assertion.EndOf(5))), "[4 1 5]")
	expect(t, logIndexes(v.AliasesBefore("u/c", assertion.EndOf(6))), "[4 1]")
}

func TestAnEntityHasABoundedNumberOfNames(t *testing.T) {
	s := newLedger(t)
	for i := range assertion.MaxEntityNames {
		s.store(&assertion.Alias{Name: fmt.Sprint("name ", i), Canonical: "main"})
	}
	names, _, err := s.viewAt(0).Aliases("main")
	expect(t, printed(len(names), err), printed(assertion.MaxEntityNames))
}

func TestOtherSpellingsOfNames(t *testing.T) {
	s := newLedger(t)
	s.store(stating(ann, "Sea_Eagle", "home port", "1"), stating(ann, "sea eagle", "Home-Port", "1"))
	expect(t, printed(s.viewAt(0).SubjectSpellings("sea eagle", "gull")), "map[sea eagle:[Sea_Eagle]]")
	expect(t, printed(s.viewAt(0).PredicateSpellings("home port", "flag")), "map[home port:[Home-Port]]")
	s.store(&assertion.Alias{Name: "Sea_Eagle", Canonical: "Gull"}, &assertion.Alias{Name: "SEA-EAGLE", Canonical: "Tern"},
		&assertion.Schema{Name: "Flag", Values: assertion.ValuesOne})
	expect(t, printed(s.viewAt(0).SubjectSpellings("sea eagle", "gull")), "map[gull:[Gull] sea eagle:[SEA-EAGLE Sea_Eagle]]")
	expect(t, printed(s.viewAt(0).PredicateSpellings("home port", "flag")), "map[flag:[Flag] home port:[Home-Port]]")
}

func TestPredicatesAreListed(t *testing.T) {
	s := newLedger(t)
	hidden := stating(ann, "a", "hidden", "1")
	s.store(hidden, supersede(ann, hidden, assertion.Retracts, shelfTime), stating(ann, "a", "size", "1"), stating(ann, "a", "size", "2"),
		stating(ann, "a", "size2", "1"), stating(ann, "ab", "weight", "1"),
		&assertion.Schema{Name: "size", Values: assertion.ValuesOne}, &assertion.Schema{Name: "age", Values: assertion.ValuesOne})
	v := s.viewAt(0)
	expect(t, printed(v.Predicates("a", 9)), "[size size2]")
	expect(t, printed(v.Predicates("a", 1)), "[size]")
	expect(t, printed(v.StatedPredicates("a", 9)), "[hidden size size2]")
	expect(t, printed(v.StatedPredicates("a", 2)), "[hidden size]")
	expect(t, printed(v.PredicateNames("", 9)), "[age hidden size size2 weight]")
	expect(t, printed(v.PredicateNames("", 2)), "[age hidden]")
	expect(t, printed(v.PredicateNames("size", 9)), "[size2 weight]")
}

func TestAnotherNameBelongsToThePredicateThatClaimedItLast(t *testing.T) {
	s := newLedger(t)
	described := func(name string, aliases ...string) *assertion.Schema {
		return &assertion.Schema{Name: name, Aliases: aliases, Values: assertion.ValuesOne}
	}
	s.store(described("rent", "cost"), described("fee", "cost"), described("toll", "cost"), described("toll"), described("cost"),
		&assertion.Schema{Name: "cost", Values: assertion.ValuesOne, Removed: true})
	for known, want := range []string{"2", "1", "2", "3", "2", "5"} {
		expect(t, logIndexOf(s.viewAt(uint64(known)).Predicate("cost")), want)
	}
}

func TestSubjectsComeInPages(t *testing.T) {
	s := newLedger(t)
	s.store(stating(ann, "a/2", "p", "1"), stating(ann, "a/1", "p", "1"), stating(ann, "a/1", "q", "1"), stating(ann, "a/10", "p", "1"), stating(ann, "b", "p", "1"))
	v := s.viewAt(0)
	first, cursor, err := v.Subjects("a/", "", 1)
	expect(t, printed(first, err), "[a/1]")
	expect(t, printed(v.Subjects("a/", cursor, 2)), "[a/10 a/2] ")
	expect(t, printed(s.viewAt(1).Subjects("", "", 9)), "[a/2] ")
	for prefix, cursor := range map[string]string{"b": cursor, "a/": "!"} {
		if _, _, err := v.Subjects(prefix, cursor, 1); !errors.Is(err, cluster.ErrBadCursor) {
			t.Errorf("the cursor %q with the prefix %q gives %v", cursor, prefix, err)
		}
	}
}

func TestNarrowerSubjects(t *testing.T) {
	s := newLedger(t)
	hidden := stating(ann, "drug:hidden", "dose", "1")
	s.store(hidden, supersede(ann, hidden, assertion.Retracts, shelfTime), stating(ann, "drug:denied", "dose", "1", func(a *assertion.Assertion) {
		a.SourceMetadata = []byte(`{"denies":true}`)
	}))
	for subject, predicates := range map[string][]string{
		"drug": {"dose"}, "drugs:oral": {"dose"}, "drug://a": {"dose"}, "drug://b": {"dose"}, "drug:a": {"age"}, "drug:b": {"weight"},
		"drug:c": {"age", "dose2"}, "drug:oral": {"age", "dose", "weight"}, "drug:oral:child": {"dose"}, "drug:z": {"age"},
	} {
		for _, predicate := range predicates {
			s.store(stating(ann, subject, predicate, "1"))
		}
	}
	v := s.viewAt(0)
	expect(t, printed(v.Narrower("drug", "dose", false, 3)), "[drug:denied drug:oral drug:oral:child] false")
	expect(t, printed(v.Narrower("drug", "dose", false, 2)), "[drug:denied drug:oral] true")
	expect(t, printed(v.Narrower("drug", "dose", true, 9)), "[drug:denied drug:hidden drug:oral drug:oral:child] false")
	expect(t, printed(v.Narrower("drug:oral", "dose", false, 9)), "[drug:oral:child] false")
	past, _, err := s.viewAt(1).Narrower("drug", "dose", false, 9)
	expect(t, printed(slices.Contains(past, "drug:hidden"), err), "true")
}

func TestAClaimThatItsOwnCopyHasReplacedStillCounts(t *testing.T) {
	s := newLedger(t)
	original := stating(ann, "a", "size", "1")
	repeated := stating(ann, "a", "size", "1", func(a *assertion.Assertion) {
		a.Timestamp++
		a.DerivedFrom = []assertion.Hash{original.ContentHash()}
	})
	s.store(original, repeated)
	expect(t, printed(s.viewAt(0).CountValues("a", "size")), "1 0")
	expect(t, printed(s.viewAt(0).Predicates("a", 9)), "[size]")
	s.store(supersede(ann, repeated, assertion.Retracts, shelfTime), supersede(ann, original, assertion.Retracts, shelfTime))
	expect(t, printed(s.viewAt(0).CountValues("a", "size")), "0 0")
}
