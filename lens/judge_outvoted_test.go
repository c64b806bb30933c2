package lens_test

import (
	stdcmp "cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/lens"
)

func TestAnOutvotedValueIsDissent(t *testing.T) {
	shops := func(n int, value string) (lines string) {
		for i := range n {
			lines += fmt.Sprintf("|shop%d: %s", i, value)
		}
		return lines
	}
	for _, c := range []struct {
		lens, description, claims, want string
		dissent                         float64
	}{
		{"", "", "label Regulatory: milk + peanuts" + shops(3, "milk"), "milk, disputed; against peanuts", 1 / 2.35},
		{"", "", "a: x + y" + shops(8, "x"), "x, disputed; against y", 1.0 / 9},
		{"", "", "a: x + y" + shops(9, "x"), "x, leading; against y", 0.1},
		{"", "", "a sure=0: x + y" + shops(2, "x"), "x, leading; against y", 0},
		{"", "", "a: x + y + z" + shops(3, "x + y"), "x, y, disputed; against z", 0.25},
		{"", "", "a: x + y|b: x + z|c: x + z" + shops(4, "x"), "x, disputed; against z, y", 2.0 / 7},
		{"", "", "a: x + y|b: x + y|c: z" + shops(3, "x"), "x, disputed; against y, z", 2.0 / 6},
		{"consensus", "", "label Regulatory: x + y|b Anecdotal: x|c Anecdotal: x", "x, disputed; against y", 1 / 1.2},
		// One more rival weighs against the outvoted value too, but does not end the dispute.
		{"", "", "a: x + y|b: z" + shops(8, "x"), "x, disputed; against y, z", lens.DisputedFrom},
		// Denials and "none" outvote a value as well.
		{"", "", "a: x + y" + shops(2, "not y"), "x, disputed; against y", 1.0 / 3},
		{"", mg, "a: 10-20 mg|b: 15" + shops(3, "not 15"), "10-20 mg, disputed; against 15 mg", 0.25},
		{"", many, "a Regulatory sure=1: nuts|b sure=0.15: none|c sure=0.05: soy", "nuts, disputed; against none, soy", 0.25},
		{"", many, "a sure=0.9: nuts|b sure=0.1: none", "nuts, leading; against none", 0.1},
		// The dissent of a value that excludes the answer is already that of the answer.
		{"", "", "a Regulatory sure=1: x|b sure=0.1: y|c sure=0.2: not y", "x, leading; against y", 0.045 / 1.045},
	} {
		rules := described(t, c.description)
		for way, in := range inBothWays(story(t, c.claims), rules) {
			r := resolve(t, stdcmp.Or(c.lens, "skeptic"), in)
			if got := inShort(rules, r.Judgement); got != c.want || math.Abs(r.Judgement.Dissent-c.dissent) > 1e-6 {
				t.Errorf("%s, %s\n got %s, %g\nwant %s, %g", way, c.claims, got, r.Judgement.Dissent, c.want, c.dissent)
			}
			if r.Conflict.Status == lens.Unanimous || (r.Conflict.Status == lens.Contested) != r.Judgement.Verdict.Open() {
				t.Errorf("%s, %s: %+v", way, c.claims, r.Conflict)
			}
		}
	}
}

func TestTheRulesOfVersion3KeepTheirVerdictsAndTexts(t *testing.T) {
	rules := lens.Rules{Version: lens.RulesV3}
	for claims, want := range map[string]string{
		"a: x + y|b: x|c: x": "x, confirmed; against y",
		"a: x|b: y|c: z":     "x, y, z, tied",
		"a: x|b: y":          "x or y, tied",
		"a: x|b: not x":      "x or not x, tied",
	} {
		if got := inShort(rules, judged(t, "skeptic", story(t, claims), rules).Judgement); got != want {
			t.Errorf("%s: got %s, want %s", claims, got, want)
		}
	}
}

// The law: confirmed and single_source mean that no counted claim is a rival.
func TestACalmVerdictHidesNothing(t *testing.T) {
	// The test knows by itself which of someValues can be true together.
	spans := map[string][2]float64{"10 mg": {10, 10}, "0.01 g": {10, 10}, "15 mg": {15, 15}, "19 mg": {19, 19}, "30 mg": {30, 30},
		"10-20 mg": {10, 20}, "14-16 mg": {14, 16}, "none": {-1, -1}, "unknown": {math.Inf(-1), math.Inf(1)}}
	overlap := func(a, b string) bool { return spans[a][0] <= spans[b][1] && spans[b][0] <= spans[a][1] }
	calm := func(v lens.AnswerVerdict) bool { return v == lens.Confirmed || v == lens.SingleSource }
	withRule := map[string]lens.Rules{}
	for _, description := range someDescriptions {
		withRule[description] = preferring(t, description, "a", "shop0")
	}
	rapid.Check(t, func(t *rapid.T) {
		description := rapid.SampledFrom(someDescriptions).Draw(t, "description")
		// Most sources repeat one answer, because a value is only hidden where a majority outvotes it.
		lines, usual := drawHistory(t), rapid.SampledFrom(someValues).Draw(t, "usual value")
		lines = lines[:min(len(lines), rapid.IntRange(1, 7).Draw(t, "kept"))]
		if rapid.Bool().Draw(t, "a longer list") {
			lines = append(lines, drawSource(t, "e")+": "+usual+" + "+rapid.SampledFrom(someValues).Draw(t, "further value"))
		}
		if rapid.IntRange(0, 3).Draw(t, "denied") == 0 {
			usual = "not " + usual
		}
		for i := range rapid.IntRange(0, 4).Draw(t, "majority") {
			lines = append(lines, drawSource(t, fmt.Sprint("shop", i))+": "+usual)
		}
		rules, claims := described(t, description), told(t, lines...)
		if j := judged(t, "skeptic", claims, withRule[description]).Judgement; calm(j.Verdict) && (len(j.Rivals) > 0 || j.Dissent > 0) {
			t.Fatalf("%q with a preferred source: %s", lines, inShort(rules, j))
		}
		for _, name := range someLenses {
			r := judged(t, name, claims, rules)
			j := r.Judgement
			if !calm(j.Verdict) {
				explained := slices.ContainsFunc(j.Shown, func(v lens.Value) bool { return v.Verdict == j.Verdict }) || strings.Contains(j.Reason, "is outvoted")
				if len(j.Shown) > 0 && (!explained || r.Conflict.Status == lens.Unanimous) {
					t.Fatalf("%s of %q: %s, %s. %s", name, lines, inShort(rules, j), r.Conflict.Status, j.Reason)
				}
				continue
			}
			if len(j.Rivals) > 0 || j.Dissent > 0 {
				t.Fatalf("%s of %q: %s with the dissent %g", name, lines, inShort(rules, j), j.Dissent)
			}
			// Nor is a rival passed off as compatible.
			for _, other := range j.Compatible {
				word := rules.Words(lens.Value{Object: other.Object})
				fits := func(v lens.Value) bool { return !v.Denied && overlap(rules.Words(v), word) }
				if !other.Denied && word != "unknown" && !slices.ContainsFunc(j.Shown, fits) || other.Denied && slices.ContainsFunc(j.Shown, func(v lens.Value) bool { return v.Object == other.Object }) {
					t.Fatalf("%s of %q: %s, but %s is called compatible", name, lines, inShort(rules, j), rules.Words(other))
				}
			}
			// Nor is a counted value left out.
			listed := slices.Concat(j.Shown, j.Compatible)
			for _, v := range weigh(claims, rules).Tally.Values {
				if !slices.ContainsFunc(listed, func(l lens.Value) bool { return l.Object == v.Object && !l.Denied }) {
					t.Fatalf("%s of %q: %s, but %s is counted and not listed", name, lines, inShort(rules, j), v.Object)
				}
			}
		}
	})
}
