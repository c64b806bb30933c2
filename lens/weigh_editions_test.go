package lens_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

type editions = map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]

// editionBy is an edition of the source "a" that is one day old, at the log index 5.
func editionBy(agent string) editions {
	source := assertion.Hash(agentNamed("a"))
	step := &assertion.ImportStep{Action: assertion.ImportEdition, Source: source, AgentID: agentNamed(agent), Timestamp: at - aDay}
	return editions{source: {Entry: step, Commit: assertion.Commit{Position: assertion.Position{Index: 5}, At: at}}}
}

// ages lists the value and the age in days of every statement that counts.
func ages(in lens.Input) string {
	var all []string
	for c := range in.Current() {
		all = append(all, fmt.Sprintf("%s %dd", c.Object, (at-c.Timestamp)/aDay))
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

// inBothWays weighs claims one by one, and as prepared claims.
func inBothWays(claims []*assertion.Claim, rules lens.Rules) map[string]lens.Input {
	prepared := new(lens.Prepared).With(nil, claims, rules.Editions)
	scanned := weigh(claims, rules)
	rules.Editions = nil // prepared claims bring their own
	return map[string]lens.Input{"scanned": scanned, "prepared": prepared.Weigh("Semaglutide", "nausea_rate", at, lens.Grouping{}, rules)}
}

func TestAnEditionRenewsOnlyWhatItsSignerSays(t *testing.T) {
	for name, c := range map[string]struct{ description, claims, ages, newest string }{
		"its signer's claim":    {"", "a 9d by=ann: x|b 5d: y", "x 1d, y 5d", "x, disputed; against y"},
		"another source":        {"", "b 9d by=ann: x", "x 9d", "x, single_source"},
		"another signer":        {"", "a 9d by=ben: x", "x 9d", "x, single_source"},
		"a newer claim":         {"", "a by=ann: x", "x 0d", "x, single_source"},
		"a denial":              {"", "a 9d by=ann: not x|b 5d: x", "x 5d", "not x, disputed; against x"},
		"not the co-signer":     {"", "a 9d by=ann also=ben: x", "x 1d, x 9d", "x, single_source"},
		"not the first signer":  {"", "a 9d by=ben also=ann: x", "x 1d, x 9d", "x, single_source"},
		"a replaced value":      {"", "a 9d by=ann: x|a 5d by=ann: y|b 3d until=2020: z", "y 1d", "y, single_source; previously z, x"},
		"what a co-signer kept": {"", "a 9d by=ann also=ben: x|a 5d by=ann: y", "x 9d, y 1d", "y, disputed; against x"},

		"a repetition is not overtaken, and overtakes nothing": {changes, "a 9d by=ann: 100|b 5d: 120", "100 1d, 120 5d", "100, disputed; against 120"},
		"a repetition is the latest reading of its source":     {changes, "a 9d by=ann: 100|a 5d by=ben: 120", "100 1d", "100, single_source; previously 120"},
		"a later reading replaces a repetition":                {changes, "a 9d by=ann: 100|a by=ben: 120", "120 0d", "120, single_source; previously 100"},
	} {
		rules := described(t, cmp.Or(c.description, `"decay":"class"`))
		rules.Editions = editionBy("ann")
		for way, in := range inBothWays(story(t, c.claims), rules) {
			if got, newest := ages(in), inShort(rules, resolve(t, "recency", in).Judgement); got != c.ages || newest != c.newest {
				t.Errorf("%s, %s: got %q and %q, want %q and %q", name, way, got, newest, c.ages, c.newest)
			}
		}
	}
}

func TestAnEditionByASuccessorRenewsTheClaimsOfItsLine(t *testing.T) {
	succession := &assertion.Succession{AgentID: agentNamed("ann"), Successor: agentNamed("ann's new key")}
	claims := story(t, "a 9d by=ann also=ben: x")
	claims[0].JudgeBy(assertion.NewKeyHistory([]assertion.Recorded[assertion.Entry]{{Entry: succession}}))
	for way, in := range inBothWays(claims, lens.Rules{Decay: new(assertion.Decay), Editions: editionBy("ann's new key")}) {
		if got := ages(in); got != "x 1d, x 9d" {
			t.Errorf("%s: %s", way, got)
		}
	}
}

func TestARenewedClaimChallengesNoDecision(t *testing.T) {
	rules := lens.Rules{Editions: editionBy("a"), Decision: &lens.Decision{Value: valueOf("y"), Index: 3}}
	for way, in := range inBothWays(story(t, "a 9d: x|b 9d: y"), rules) {
		if got := inShort(rules, resolve(t, "skeptic", in).Judgement); got != "y, settled; against x" {
			t.Errorf("%s: %s", way, got)
		}
	}
}

// An edition stores a changed row after the others, whatever their order in the file.
func TestOverlappingPeriodsOfAnEditionDoNotDependOnTheOrderOfTheirClaims(t *testing.T) {
	for name, c := range map[string]struct{ source, one, other, want string }{
		"the later start":          {"file1", "from=2001: 10", "from=2002: 12", "12, single_source; previously 10"},
		"a period within the rest": {"file1", "sure=0.8: 10", "from=2002 until=2999: 8", "8, single_source; previously 10"},
		"the earlier end":          {"file1", "from=2002: 10", "from=2002 until=2999: 8", "8, single_source; previously 10"},
		"lists":                    {"file1", "from=2001: x + y", "from=2002: y + z", "y, z, single_source; previously x"},
		"a period that has ended":  {"file1", "from=2001: 10", "from=2002 until=2003: 8", "10, single_source; previously 8"},
		"rows of one date":         {"dated1", "3d from=2001: 10", "3d from=2002: 12", "12, single_source; previously 10"},
		"rows of different dates":  {"dated1", "3d from=2001: 10", "4d from=2002: 12", "10, single_source; previously 12"},
		"separate claims":          {"a", "3d from=2001: 10", "4d from=2002: 12", "10, single_source; previously 12"},
	} {
		for _, description := range []string{"", changes} {
			for _, rows := range [][]any{{c.source, c.one, c.other}, {c.source, c.other, c.one}} {
				claims, rules := story(t, fmt.Sprintf("%s 9d %s|%[1]s 1d %[3]s", rows...)), described(t, description)
				rules.Editions = editionsOfFiles(claims, someFiles...)
				for way, in := range inBothWays(claims, rules) {
					if got := inShort(rules, resolve(t, "skeptic", in).Judgement); got != c.want {
						t.Errorf("%s, %s, %s, %q: got %q, want %q", name, description, way, rows, got, c.want)
					}
				}
			}
		}
	}
}
