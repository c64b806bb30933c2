package job_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// derivations says what each claim of a source is derived from, as in "W-1=41 from [W-1=40]". A
// claim that no longer counts shows as "gone".
func (s *site) derivations(source string) (derived []string) {
	s.Helper()
	claims, names := s.claims(), map[assertion.Hash]string{}
	for _, claim := range claims {
		names[claim.Hash] = claim.Subject + "=" + claim.Object.String()
	}
	for _, claim := range claims {
		if claim.SourceHash != client.SourceHash(source) {
			continue
		}
		var originals []string
		for _, hash := range claim.DerivedFrom {
			name, counts := names[hash]
			if !counts {
				name = "gone"
			}
			originals = append(originals, name)
		}
		slices.Sort(originals)
		derived = append(derived, fmt.Sprint(names[claim.Hash], " from ", originals))
	}
	slices.Sort(derived)
	return derived
}

const manyDepths = "predicates: {depth: {values: many}}\n"

func TestACopyNamesTheClaimsOfItsOriginalsOnTheSameQuestion(t *testing.T) {
	s := newSite(t)
	text := "sources:\n" + s.source("atlas", "W-1,1 W-2,9 W-3,5", "copies: [survey, wiki, survey]") + s.source("survey", "W-1,1 W-1,2 W-2,3 W-2,4", "") + s.source("wiki", "W-1,7", "") + manyDepths
	s.load(text)
	// Of each original, the claims with the very same value are enough.
	s.equal("the copy", s.derivations("atlas"), []string{"W-1=1 from [W-1=1 W-1=7]", "W-2=9 from [W-2=3 W-2=4]", "W-3=5 from []"})
	s.equal("an original", s.derivations("wiki"), []string{"W-1=7 from []"})
	s.loadAgain(text)
}

func TestACopyNamesNoMoreOriginalsThanAClaimMayHave(t *testing.T) {
	s := newSite(t)
	var rows []string
	for i := range assertion.MaxDerivedFrom + 1 {
		rows = append(rows, fmt.Sprint("W-1,", i))
	}
	s.load("sources:\n" + s.source("atlas", "W-1,999", "copies: survey") + s.source("survey", strings.Join(rows, " "), "") + manyDepths)
	s.equal("the originals", strings.Count(strings.Join(s.derivations("atlas"), ""), "W-1=")-1, assertion.MaxDerivedFrom)
}

func TestACopyFindsItsOriginalUnderOtherNames(t *testing.T) {
	s := newSite(t)
	s.setAlias("stored", "W-2")
	s.load(aliasJob("left>W-3"))
	s.options.AllowRemovals = true // that alias leaves the job, and so leads to no original
	s.write("atlas.csv", "well,deep\nlisted,1\nstored,2\nleft,3\n")
	text := "sources:\n  atlas: {file: atlas.csv, copies: survey, mapping: {subject_column: well, value_columns: [deep]}}\n" + s.source("survey", "W-1,1 W-2,2 W-3,3", "") +
		"predicates: {depth: {aliases: deep}}\n" + aliasJob("listed>W-1")
	s.load(text)
	s.equal("the copy", s.derivations("atlas"), []string{"left=3 from []", "listed=1 from [W-1=1]", "stored=2 from [W-2=2]"})
}

// The keyring remembers unchanged files, so that they are not compared again. That must not hide what they depend on.
func TestAnUnchangedCopyFollowsItsOriginalAndTheAliases(t *testing.T) {
	s := newSite(t)
	s.options.Recall = true
	atlas := "sources:\n" + s.source("atlas", "W-1,41 other,17", "copies: survey")
	loadAndRemember := func(text string, want ...string) {
		t.Helper()
		s.load(text)
		s.equal("the copy", s.derivations("atlas"), want)
		s.loadAgain(text)
		s.loadAgain(text)
	}
	loadAndRemember(atlas+s.source("survey", "W-1,41 W-2,17 W-3,18", ""), "W-1=41 from [W-1=41]", "other=17 from []")
	text := atlas + s.source("survey", "W-1,42 W-2,17 W-3,18", "")
	loadAndRemember(text, "W-1=41 from [W-1=42]", "other=17 from []")
	loadAndRemember(text+aliasJob("other>W-2"), "W-1=41 from [W-1=42]", "other=17 from [W-2=17]")
	loadAndRemember(text+aliasJob("other>W-3"), "W-1=41 from [W-1=42]", "other=17 from [W-3=18]")
}
