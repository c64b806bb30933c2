package lens_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

func TestTheReasonNamesWhatDecided(t *testing.T) {
	const monthly, byClass = `"decay":"30d"`, `"decay":"class"`
	for _, c := range []struct{ lens, description, claims, want string }{
		{"skeptic", "", "a: x|b: x|c: x|d: y", `3 of 4 sources say "x"; 1 source says "y".`},
		{"skeptic", monthly, "a 9d: x|b 9d: x|c: y", `2 of 3 sources say "x"; 1 source says "y".`},
		{"skeptic", "", "a Regulatory: x|b Anecdotal: y|c Anecdotal: y", `"x" wins because a Regulatory source outranks 2 Anecdotal sources.`},
		{"skeptic", monthly, "a Regulatory: x|b 9d: y", `because a Regulatory source outranks an Expert source.`},
		{"skeptic", "", "a Regulatory: x|b Clinical: x|c: y|d: y", `because a Regulatory source and a Clinical source outrank 2 Expert sources.`},
		{"skeptic", "", "a: x|b sure=0.3: y|c sure=0.3: y", `because the claims for it are more confident.`},
		{"skeptic", "", "a Clinical sure=1: x|b Regulatory sure=0.3: y", `because the claims for it are more confident.`},
		{"skeptic", "", "a Anecdotal: x|b Anecdotal 90d: y|c Anecdotal 90d: y", `because the evidence for it is newer.`},
		{"skeptic", "", "a Anecdotal: x|b Anecdotal 9d: y", `because the evidence for it is newer.`},
		{"skeptic", byClass, "a Regulatory 400d sure=0.15: x|b 390d sure=0.3: y|c 390d sure=0.3: y", `because the evidence for it has faded less with age.`},
		{"consensus", "", "a Regulatory: y|b Anecdotal: x|c Anecdotal: x", `2 of 3 sources say "x"; 1 source says "y".`},
		{"consensus", "", "a Regulatory: x|b: y", `because a Regulatory source outranks an Expert source; the consensus lens itself favours neither side.`},
		{"confidence", "", "a sure=0.9: x|b: y|c: y", `because the best claim for it is more confident.`},
		{"confidence", monthly, "a: x|b 90d sure=0.9: y", `because the best claim for it has faded less with age.`},
		{"authority", "", "a sure=0.9: x|b: y|c: y", `because the best claim for it is more confident.`},
		{"layered", "", "a: x|b: x|c: y|d Community: y|e Community: y", `"x" wins among the Expert sources because more sources are for it (2 to 1).`},
		{"layered", "", "a Regulatory sure=0: x|b: y", `because a Regulatory source outranks an Expert source.`},
		{"trust", "", "a: x|b sure=0.3: y|c sure=0.3: y", `because the claims for it are more confident.`},
		{"recency", "", "a 1d: y|b: x", `because the claim for it is newer.`},
		{"recency", "", "a 1d: x|b 1d: x|c 1d: y|d: unknown", `"x" wins because more sources are for it (2 to 1); the recency lens itself favours neither side.`},
		// Denials and lists.
		{"skeptic", "", "a: x|b: x|c: not x", `2 of 3 sources say "x"; 1 source denies it.`},
		{"skeptic", "", "a: x|b: not x|c: not x", `2 of 3 sources deny "x"; 1 source says "x".`},
		{"recency", "", "a 1d: x|b: not x", `"x" is ruled out because the claim against it is newer.`},
		{"skeptic", "", "a: x + y|b: x + y|c: x", `2 sources say "y"; 1 source leaves it out.`},
		{"skeptic", "", "a Regulatory: milk + nuts|b: milk|c: milk|d: milk",
			`4 sources say "milk". 1 source says "nuts", which is outvoted because more sources are against it (3 to 1).`},
		{"skeptic", many, "a Regulatory sure=1: x|b sure=0.15: none|c sure=0.05: y", `1 source says "y", which is outvoted because the claims for "none" are more confident.`},
	} {
		for way, in := range inBothWays(story(t, c.claims), described(t, c.description)) {
			if way == "prepared" && c.lens == "trust" { // it reads single voices
				continue
			}
			if got := resolve(t, c.lens, in).Judgement.Reason; !strings.Contains(got, c.want) {
				t.Errorf("%s, %s, %s:\n got %s\nwant %s", way, c.lens, c.claims, got, c.want)
			}
		}
	}
}

func TestTheReasonSaysThatAStrongerSourceDoesNotKnow(t *testing.T) {
	for claims, want := range map[string]string{
		"label Regulatory: unknown|review Clinical: Unknown|post Anecdotal sure=0.3: yes": "a Regulatory source and a Clinical source",
		"a Regulatory: unknown|b: x|c: x|d: x":                                            "a Regulatory source",
		"a Regulatory: unknown|b: x|c: y":                                                 "a Regulatory source",
		"a Regulatory: unknown|b: not x":                                                  "a Regulatory source",
		"a: unknown|b: unknown|c: x":                                                      "2 Expert sources",
		"a sure=1: unknown|b: x|c: x":                                                     "an Expert source",
		"a: unknown|b: x":                                                                 "",
		"a: unknown|b Regulatory: x|c Anecdotal: x":                                       "",
		"a Anecdotal: unknown|b Anecdotal 2d: x":                                          "",
		"a: unknown":                                                                      "",
	} {
		reason := judged(t, "skeptic", story(t, claims), lens.Rules{}).Judgement.Reason
		if strings.Contains(reason, "Stronger evidence") != (want != "") || want != "" && !strings.Contains(reason, "from "+want+", says that the answer is unknown.") {
			t.Errorf("%s: %s", claims, reason)
		}
	}
	if reason := judged(t, "skeptic", story(t, "a Regulatory: unknown|b: x"), preferring(t, "", "a", "b")).Judgement.Reason; !strings.Contains(reason, "says that the answer is unknown") {
		t.Errorf("under a standing rule: %s", reason)
	}
}

func TestTheNewestEvidenceIsNotCalledOld(t *testing.T) {
	for claims, want := range map[string]bool{
		"a Regulatory 250d: x|b Community 340d: y":     true,
		"a Regulatory 340d: x|b Community 250d: y":     false,
		"a Regulatory 340d: x|b Community 340d: y":     false,
		"a Regulatory 340d: x|b Community 250d: not x": false,
		"a Regulatory 250d: x + y|b Community 340d: x": true,
		"a Regulatory 340d: x + y|b Community 250d: x": false,
		"a Regulatory 250d: x|b Community 340d: x + y": true,
		"a Regulatory 340d: x|b Community 250d: x + y": false,
	} {
		if r := judged(t, "skeptic", story(t, claims), lens.Rules{}); r.Judgement.Verdict != lens.Disputed || r.Conflict.Aged != want {
			t.Errorf("%s: %s, Aged = %t", claims, r.Judgement.Verdict, r.Conflict.Aged)
		}
	}
}

func TestATieDoesNotReadLikeAList(t *testing.T) {
	for _, c := range []struct {
		description, claims string
		most                int
		want                string
	}{
		{"", "a: x|b: y|c: z", 10, "x, y or z"},
		{"", "a: x + y + z", 10, "x, y, z"},
		{"", "a: w|b: x|c: y|d: z", 2, "w, x or 2 more"},
		{many, "a: x|b: not x|c sure=0.5: y", 10, "y; x or not x"},
		{many, "a: x|b: not x|c sure=0.5: y|d sure=0.5: not y", 10, "x or not x; y or not y"},
	} {
		rules := described(t, c.description)
		if got := rules.Text(judged(t, "skeptic", story(t, c.claims), rules).Judgement, c.most); got != c.want {
			t.Errorf("%s: got %q, want %q", c.claims, got, c.want)
		}
	}
}

func TestNoDeniedValueWinsALayer(t *testing.T) {
	for claims, want := range map[string]string{
		"a: not x":                            "nothing",
		"a: x|b Regulatory: not x":            "nothing, Expert x",
		"a: x|b: not x|c: not x":              "nothing",
		"a: 15|b Regulatory: not 10 to 20":    "nothing, Expert 15",
		"a: x|b sure=1: not x|c sure=0.5: y":  "y, Expert y",
		"a: x|b sure=1: not x|c Anecdotal: y": "y, Anecdotal y",
		"a: x|b sure=0.5: not x":              "x, Expert x",
	} {
		result, got := lens.Layered(weigh(story(t, claims), lens.Rules{})), "nothing"
		if result.Winner != nil {
			got = result.Winner.Object.String()
		}
		for _, tier := range result.Tiers {
			got += ", " + tier.Class.String() + " " + tier.Winner.Object.String()
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", claims, got, want)
		}
	}
}

func TestAnOriginalIsListedBeforeItsCopies(t *testing.T) {
	claims := story(t, "a 9d sure=0.5: x|b copies=0: x|c Regulatory copies=1: x|d Clinical: x")
	for most, want := range map[int][]int{1: {0}, 3: {0, 2, 3}, 9: {0, 2, 3, 1}} {
		for way, in := range inBothWays(claims, lens.Rules{}) {
			got := in.Behind(lens.Value{Object: valueOf("x"), Voices: 2}, most)
			if !slices.EqualFunc(got, want, func(c *assertion.Claim, i int) bool { return c == claims[i] }) {
				t.Errorf("%s: the first %d sources are not those of the claims %v", way, most, want)
			}
		}
	}
}
