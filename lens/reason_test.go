package lens_test

import (
	"math"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

func TestWordsGiveANumberItsUnit(t *testing.T) {
	for unit, want := range map[string]string{"mg": "0.5 mg", "": "0.5", "1": "0.5"} {
		rules := lens.Rules{Description: &assertion.Schema{Unit: unit}}
		if got := rules.Words(lens.Value{Object: assertion.Number(0.5)}); got != want {
			t.Errorf("with the unit %q: got %q, want %q", unit, got, want)
		}
	}
}

func TestWordsUseAnExponentOnlyForExtremeNumbers(t *testing.T) {
	for number, want := range map[float64]string{1e-7: "1e-7", 1e-6: "0.000001", -1e14: "-100000000000000", 1e15: "1000000000000000"} {
		if got := new(lens.Rules).Words(lens.Value{Object: assertion.Number(number)}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTextCountsWhatItLeavesOut(t *testing.T) {
	var rules lens.Rules
	if got := rules.Text(judged(t, "skeptic", story(t, "a: v + w + x + y + z"), rules).Judgement, 2); got != "v, w and 3 more" {
		t.Error(got)
	}
}

func TestTheReasonOfADecision(t *testing.T) {
	for _, c := range []struct{ claims, want string }{
		{"a: x", ""},
		{"a until=2020: y", ""},
		{"a: y", ` Without the decision, the answer would be "y".`},
		{"a: x|b sure=0.4: y", " A claim that contradicts the decision was stored after it."},
	} {
		j := judged(t, "skeptic", story(t, c.claims), lens.Rules{Decision: &lens.Decision{Value: valueOf("x"), Index: 1}}).Judgement
		if want := `A reviewer has settled the question on "x".` + c.want; j.Reason != want {
			t.Errorf("%s:\n got %s\nwant %s", c.claims, j.Reason, want)
		}
	}
	j := judged(t, "skeptic", story(t, "a: X|b 3d: x|c: y"), lens.Rules{Decision: &lens.Decision{Value: valueOf("x"), Index: 3}}).Judgement
	if v := j.Shown[0]; v.Object != valueOf("x") || v.Voices != 2 || v.Verdict != lens.Settled {
		t.Errorf("the decided value is %+v", v)
	}
}

// A lens gives its own reason, unless the judgement has not shown its first value alone.
func TestTheDecisionOfALens(t *testing.T) {
	for _, c := range []struct {
		lens, claims, want string
		confidence         float64
	}{
		{"skeptic", "a: x|b sure=0.2: y", `2 values by 2 voices; "x" has the largest share, 0.8`, 0.8},
		{"skeptic", "a: x + y", `"x" and "y" each have 1 source, and nothing contradicts them.`, 0.5},
		{"skeptic", "a sure=0.2: x|b: not x", `1 source denies "x"; 1 source says "x". "x" is ruled out because the claims against it are more confident.`, 1},
		{"skeptic", "a sure=0.6: unknown|b sure=0.2: x", `1 source says "x", and nothing contradicts that. Stronger evidence, from an Expert source, says that the answer is unknown.`, 0.25},
		{"skeptic", "a until=2020: x", "no claim holds at that time; 1 claim at others", 0},
		{"skeptic", "a until=2020: x|b: y", `1 value by 1 voice; "y" has the largest share, 1`, 1},
		{"skeptic", "", "no claim answers the question", 0},
		{"layered", "a: x|b sure=0.2: y|c Anecdotal: z", `Expert is the strongest of 2 tiers with claims; "x" has the largest support in it`, 0.8},
		{"layered", "a Regulatory: unknown|b: x", `1 source says "x", and nothing contradicts that. Stronger evidence, from a Regulatory source, says that the answer is unknown.`, 0},
		{"recency", "a Regulatory 9d sure=0.4: y|b Regulatory 3d sure=0.1: x|c: unknown", `1 source says "x"; 1 source says "y". "x" wins because the claim for it is newer. Stronger evidence, from an Expert source, says that the answer is unknown.`, 0.1},
		{"truth", "a: x|b: x", `no reliability was learnt yet, so by consensus: 2 of 2 voices say "x"`, 1},
		{"epoch,consensus", "a: x", `0 claims of superseded epochs left out; 1 of 1 voice say "x"`, 1},
	} {
		if r := judged(t, c.lens, story(t, c.claims), lens.Rules{}); r.Explanation.Decision != c.want || math.Abs(r.Confidence-c.confidence) > 1e-9 || r.Explanation.Lens != c.lens {
			t.Errorf("%s, %s:\n got %g, %s\nwant %g, %s", r.Explanation.Lens, c.claims, r.Confidence, r.Explanation.Decision, c.confidence, c.want)
		}
	}
}
