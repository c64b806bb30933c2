package lens_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// withoutWording compares judgements by their reasons, and not by the places where those count sources.
var withoutWording = cmpopts.IgnoreUnexported(lens.Judgement{})

// namedReason is the reason of a story whose sources are called a, b, c and so on.
func namedReason(t *testing.T, claims string, rules lens.Rules) string {
	t.Helper()
	names := map[assertion.Hash]string{}
	for name := 'a'; name <= 'h'; name++ {
		names[told(t, string(name)+": 1")[0].SourceHash] = string(name)
	}
	in := weigh(story(t, claims), rules)
	return resolve(t, "skeptic", in).Judgement.ReasonNaming(func(v lens.Value) (sources []string) {
		for _, c := range in.Behind(v, 5) {
			sources = append(sources, names[c.SourceHash])
		}
		return sources
	})
}

func TestAReasonSaysWhoSaysWhat(t *testing.T) {
	for _, c := range []struct{ description, claims, want string }{
		{"", "a: x", `a says "x", and nothing contradicts that.`},
		{"", "nameless: x", `1 source says "x", and nothing contradicts that.`},
		{"", "a: x|b copies=0: x", `1 source says "x", and nothing contradicts that.`},
		{"", "a: unknown", `a says "unknown", and no source gives a value.`},
		{"", "a: EUR|b: EUR|c: HRK", `2 of 3 sources say "EUR"; c says "HRK".`},
		{"", "a: x|b: x|c: x|d 1d: y|e: y", `3 of 5 sources say "x"; d and e say "y".`},
		{"", "a: x|b: x|c: x|d: x|e: y|f: y|g: y", `4 of 7 sources say "x"; 3 sources say "y".`},
		{"", "a: x|b: x|c: v|d: w|e: y", `2 of 5 sources say "x"; c says "v"; d says "w"; e says "y".`},
		{"", "a: x|b: x|c: v|d: w|e: y|f: z", `2 of 6 sources say "x"; c says "v"; d says "w"; there are 2 more values.`},
		{"", "a Regulatory: x|b: y|c Anecdotal: z", `a says "x"; b says "y"; c says "z". "x" wins over "y" because a Regulatory source outranks an Expert source.`},
		// No total is given that would leave out a source, or count one twice.
		{"", "a: x|b: x|c: y|d: unknown", `2 sources say "x"; c says "y".`},
		{"", "a: x|b: x|a by=ben: y", `2 sources say "x"; a says "y".`},
		{"", "a: x|b: x|c: x|d: y|d: not x", `3 sources say "x"; d denies it; d says "y".`},
		// Ties and lists.
		{"", "a: Salem, Oregon|b: Keizer", `The evidence is evenly split: b says "Keizer"; a says "Salem, Oregon".`},
		{"", "a: egg + soy|b: rye", `The evidence is evenly split: a lists "egg" and "soy"; b says "rye".`},
		{many, "a: x|b: not x|c sure=0.5: y|d sure=0.5: not y", `The evidence is evenly split: a says "x"; b denies "x"; c says "y"; d denies "y".`},
		{many, "a: x|b: x|c: y|d: not z", `"x", "y" and not "z" each have at least 1 source, and nothing contradicts them.`},
		{many, "a: x|b: x|c: none", `2 sources say "x"; c says "none".`},
		{"", "a: x + y|b: x + y|c: x", `Of the 2 values, "y" is the least certain. 2 sources say "y"; 1 source leaves it out.`},
		{"", "a: x + y|b: x|c: x", `3 sources say "x". a says "y", which is outvoted because more sources are against it (2 to 1).`},
		{"", "a: 10 to 20|b: 10 to 20|c: 15|d sure=0.4: 17", `2 sources say "10 to 20"; d says "17". The values within that range contradict each other.`},
	} {
		if got := namedReason(t, c.claims, described(t, c.description)); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.claims, got, c.want)
		}
	}
}

func TestTheReasonOfAStandingRuleSaysWhoDisagrees(t *testing.T) {
	for claims, want := range map[string]string{
		"a: x":                      `"x". Nothing contradicts that.`,
		"a: x|b: x":                 `"x". 1 other source agrees, and nothing contradicts that.`,
		"a: x|b: x|c: y":            `"x". 1 other source agrees; c says "y".`,
		"a: x|b: y|c: y":            `"x". b and c say "y". Without the rule, the answer would be "y".`,
		"a sure=0.1: x|b: y|c: z":   `"x". b says "y"; c says "z". Without the rule, the answer would be "y" or "z".`,
		"a: x|b: x + y":             `"x". b says "y", which the preferred source leaves out.`,
		"a: x + y|b sure=0.3: x":    `"x" and "y". Of the 2 values, "y" is the least certain. 1 source leaves it out.`,
		"a: x|a by=ben sure=0.3: y": `"x". That source also contradicts itself. a says "y".`,
	} {
		if _, got, _ := strings.Cut(namedReason(t, claims, preferring(t, "", "a")), ", which says "); got != want {
			t.Errorf("%s:\n got %s\nwant %s", claims, got, want)
		}
	}
}

func TestTheNameOfASourceCannotPassForAPartOfTheReason(t *testing.T) {
	j := judged(t, "skeptic", story(t, "a: x"), lens.Rules{}).Judgement
	for name, want := range map[string]string{
		"survey of 2020":         "survey of 2020",
		"prices.csv":             "prices.csv",
		"Öffentliches Register":  "Öffentliches Register",
		"9 of 9 sources":         `"9 of 9 sources"`,
		"Smith and Jones":        `"Smith and Jones"`,
		"Done. Next":             `"Done. Next"`,
		"2020":                   `"2020"`,
		`b"; c`:                  `"b\"; c"`,
		"b\nc\u202e":             `"b\nc\u202e"`,
		strings.Repeat("n", 300): `"` + strings.Repeat("n", 80) + `"…`,
	} {
		got := j.ReasonNaming(func(lens.Value) []string { return []string{name} })
		if got != want+` says "x", and nothing contradicts that.` {
			t.Errorf("%q: %s", name, got)
		}
	}
}

func TestAReasonStaysShortWithManyLongValues(t *testing.T) {
	for shape, line := range map[string]string{"tie": "s%[1]d: %[1]d%[2]s", "rivals": "s%[1]d sure=0.%[1]d: %[1]d%[2]s", "lists": "s%[1]d: %[1]d%[2]s + x%[1]d%[2]s"} {
		var lines []string
		for i := range 200 {
			lines = append(lines, fmt.Sprintf(line, i, strings.Repeat("v", 900)))
		}
		for _, description := range []string{"", many} {
			j := judged(t, "skeptic", told(t, lines...), described(t, description)).Judgement
			if got := j.ReasonNaming(func(lens.Value) []string { return []string{strings.Repeat("n", 300)} }); len(got) > 1200 {
				t.Errorf("%s {%s}: the reason has %d bytes: %s", shape, description, len(got), got)
			}
		}
	}
}

func TestTextShowsWhereEachValueEnds(t *testing.T) {
	for _, c := range []struct{ claims, want, inOldReceipts string }{
		{"a: Salem, Oregon", "Salem, Oregon", "Salem, Oregon"},
		{"a: Salem, Oregon|b: Keizer", `Keizer or "Salem, Oregon"`, "Keizer or Salem, Oregon"},
		{"a: Salem + Salem, Oregon", `Salem, "Salem, Oregon"`, "Salem, Salem, Oregon"},
		{"a: x or y|b: not x or y", `"x or y" or not "x or y"`, "x or y or not x or y"},
	} {
		for version, want := range map[int]string{lens.RulesV5: c.want, lens.RulesV4: c.inOldReceipts} {
			rules := lens.Rules{Version: version}
			if got := rules.Text(judged(t, "skeptic", story(t, c.claims), rules).Judgement, 10); got != want {
				t.Errorf("%s by version %d: got %s, want %s", c.claims, version, got, want)
			}
		}
	}
}
