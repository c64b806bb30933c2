package lens_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/lens"
)

func TestTheSpellingOfAListedValue(t *testing.T) {
	in := weigh(story(t, "a: 42 days|b sure=0.4: 6 weeks|c sure=0.4: 9 days|d until=2020: 1 day|e: not 2 days"), lens.Rules{})
	j := resolve(t, "skeptic", in).Judgement
	for asked, want := range map[string]string{"42 days": "42 days", "6 weeks": "42 days", "1008 h": "42 days", "216 h": "9 days", "48 h": "2 days", "1 day": "1 day", "3 days": ""} {
		if got, listed := in.Listed(j, valueOf(asked)); listed != (want != "") || listed && got != valueOf(want) {
			t.Errorf("%s is listed as %s (%t), want %q", asked, got, listed, want)
		}
	}
}

func TestAboutOneValue(t *testing.T) {
	for _, c := range []struct{ description, claims, value, want string }{
		{"", "a: x|b sure=0.4: y|c sure=0.2: z", "x", "x, disputed; against y, z | Contested, 3 voices, x y z"},
		{"", "a: x|b sure=0.4: y|c sure=0.2: z", "z", "x, disputed; against z, y | Contested, 3 voices, x y z"},
		{"", "a: x|b until=2020: y|c until=2020 5d: z", "z", "x, single_source; previously z, y | Unanimous, 1 voices, x"},
		{"", "a: x|b: y|c: unknown", "y", "y, tied; against x | Contested, 2 voices, y x"},
		{"", "a: x + y|b: x", "x", "x, confirmed | Unanimous, 2 voices, x"},
		{"", "a: x + y|b: x", "y", "y, disputed | Contested, 1 voices, y"},
		{"", "a: x + y|b: x|c: x", "x", "x, confirmed | Unanimous, 3 voices, x"},
		{"", "a Regulatory 3d: x|b Anecdotal: y", "x", "x, leading; against y | Agreed, 2 voices, x y, newer y"},
		{"", "a: not x", "x", "not x, single_source | Unanimous, 0 voices, x"},
		{many, "a 3d: x|b 3d: x|c 3d: y|d sure=0.4: not y", "x", "x, confirmed | Unanimous, 2 voices, x"},
		{many, "a 3d: x|b 3d: x|c 3d: y|d sure=0.4: not y", "y", "y, disputed; against not y | Contested, 1 voices, y, newer not y"},
		{many, "a: x|b: y|c sure=0.4: none|d sure=0.4: not y", "x", "x, disputed; against none | Contested, 2 voices, x →stemedb:none"},
		{many, "a: x|b until=2020: y", "y", "none; previously y | NoClaims, 0 voices,"},
		{many, "b until=2020: y", "y", "none; previously y | NoClaims, 0 voices,"},
		{many, "a: x|b: y|c sure=0.4: none", "none", "x, y, disputed; against none | Contested, 3 voices, x y →stemedb:none"},
	} {
		rules := described(t, c.description)
		in := weigh(story(t, c.claims), rules)
		whole := resolve(t, "skeptic", in)
		before := inShort(rules, whole.Judgement)
		r := in.About(whole, valueOf(c.value))
		got := fmt.Sprintf("%s | %s, %d voices,", inShort(rules, r.Judgement), r.Conflict.Status, r.Explanation.Voices)
		if r.Winner != nil {
			got += " " + r.Winner.Object.String()
		}
		for _, other := range r.RunnersUp {
			got += " " + other.Object.String()
		}
		if r.Judgement.Newer != nil {
			got += ", newer " + rules.Words(*r.Judgement.Newer)
		}
		if got != c.want || r.Conflict.Status == lens.Unanimous && r.Conflict.Score != 0 || inShort(rules, whole.Judgement) != before {
			t.Errorf("{%s} %s, about %s, with the score %g\n got %s\nwant %s", c.description, c.claims, c.value, r.Conflict.Score, got, c.want)
		}
	}
}

func TestAboutADecidedValue(t *testing.T) {
	for index, verdict := range map[uint64]lens.AnswerVerdict{1: lens.Challenged, 2: lens.Settled} {
		in := weigh(story(t, "a Regulatory: x|b Anecdotal: y"), lens.Rules{Decision: &lens.Decision{Value: valueOf("x"), Index: index}})
		r := in.About(resolve(t, "skeptic", in), valueOf("x"))
		if r.Judgement.Verdict != verdict || r.Conflict.Status != lens.Agreed || r.Judgement.Reason != "This is the verdict on one of 2 values." {
			t.Errorf("decided at %d: %+v with the status %s", index, r.Judgement, r.Conflict.Status)
		}
	}
}
