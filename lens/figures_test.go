package lens_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// An anecdote loses half of its confidence in 30 days, and a claim has 0.8 unless it says otherwise.

func TestWhatTheFiguresOfAConflictAreMadeOf(t *testing.T) {
	const monthly = `"decay":"30d"`
	for _, c := range []struct {
		description, claims string
		weights             []float64
		aged                bool
	}{
		{"", "a: x|b sure=0.4: y", []float64{0.8, 0.4}, false},
		{"", "a: x|b: unknown", []float64{0.8}, false},
		{"", "a sure=0: x|b sure=0: x|c sure=0: y", []float64{2, 1}, false},
		{"", "a: 15|b sure=0.4: 30|c sure=0.2: 10 to 20", []float64{0.8, 0.4}, false},
		{"", "a: x|b sure=0.4: y|c sure=0.1: not y", []float64{0.8, 0.4, 0.1}, false},
		{"", "a: 15|b sure=0.4: 10 to 20|c sure=0.1: not 10 to 20", []float64{0.8}, false},
		{"", "a Anecdotal: x|b Anecdotal 300d: y", []float64{0.8, 0.8}, true},
		{monthly, "a: x|b 300d: y", []float64{0.8, 0.8 / 1024}, false},
		{"", "a: x + y", []float64{0.8}, false},
		{"", "a: x + y + z|b sure=0.2: x + y|c sure=0.2: x", []float64{0.8, 0.4}, false},
		{"", "a Anecdotal: x + y|b Anecdotal 30d: x", []float64{0.8, 0.8}, false},
		{monthly, "a: x + y|b 30d: x", []float64{0.8, 0.4}, false},
		{many, "a: x|b: y", []float64{0.8}, false},
		{many, "a sure=0.9: x|b sure=0.1: not x|c: y|d sure=0.4: not y", []float64{0.8, 0.4}, false},
		{many, "a sure=0.9: x|b sure=0.6: not x|c: y|d sure=0.1: not y", []float64{0.9, 0.6}, false},
		{many, "a: x|b sure=0.3: none|c sure=0.1: not x", []float64{0.8, 0.4}, false},
		{many, "a: x|b sure=0.3: none", []float64{0.8, 0.3}, false},
	} {
		t.Run(c.description+c.claims, func(t *testing.T) {
			var sum, entropy float64
			for _, w := range c.weights {
				sum += w
			}
			for _, w := range c.weights {
				entropy -= w / sum * math.Log(w/sum) / math.Log(max(2, float64(len(c.weights))))
			}
			got := judged(t, "skeptic", story(t, c.claims), described(t, c.description)).Conflict
			near(t, "score", got.Score, entropy)
			near(t, "disagreement", got.Disagreement, 1-slices.Max(c.weights)/sum)
			if got.Aged != c.aged {
				t.Errorf("Aged = %t", got.Aged)
			}
		})
	}
}

func TestDissent(t *testing.T) {
	for _, c := range []struct {
		description, claims string
		want                float64
	}{
		{"", "a: x|b sure=0.1: y|c sure=0.1: z", 0.2},
		{"", "a sure=0: x|b sure=0: x|c sure=0: x|d sure=0: y", 0.25},
		{"", "a sure=0: x|b sure=0: x|c sure=0: x|d sure=0: y|e sure=0: z", 0.4},
		{"", "a Anecdotal 30d: x|b Anecdotal sure=0.1: y", 0.2},
		{"", "a Anecdotal: x|b Anecdotal 30d sure=0.1: y|c Anecdotal 30d sure=0.1: z", 0.2},
		{many, "a: none|b sure=0.2: x|c sure=0.1: y", 0.2},
		{mg, "a: not 10-20 mg|b sure=0.1: 11|c sure=0.1: 19", 0.2},
		{mg, "a: 10-20 mg|b sure=0.2: 11|c sure=0.5: 19", 0.2},
		{mg, "a Anecdotal: 10-20 mg|b Anecdotal sure=0.2: 11|c Anecdotal 60d sure=0.5: 19", 0.2},
		{"", "a: x + y|b sure=0.2: x|c sure=0.2: z|b by=ben sure=0.1: x", 1.0 / 3},
		{"", "a sure=1: x + y|b sure=0.25: v + w|b by=ben sure=0.25: w + v", 0.2},
	} {
		if got := judged(t, "skeptic", story(t, c.claims), described(t, c.description)).Judgement.Dissent; math.Abs(got-c.want) > 1e-9 {
			t.Errorf("{%s} %s: the dissent is %g, want %g", c.description, c.claims, got, c.want)
		}
	}
}

func TestTheFiguresOfEachValue(t *testing.T) {
	in := weigh(story(t, "a Regulatory 30d sure=0.6: 1|b Anecdotal 3d: 2|c Anecdotal sure=0: 2|d Anecdotal 9d: 3"), described(t, changes+`,"decay":"none"`))
	j := resolve(t, "skeptic", in).Judgement
	var got []string
	for _, v := range slices.Concat(j.Shown, j.Rivals) {
		got = append(got, fmt.Sprintf("%s: %.2f, share %.2f, %d voices, %dd", v.Object, v.Support, v.Share, v.Voices, (at-v.Newest)/aDay))
	}
	// The last one was overtaken by a rival, so it is dissent without a share.
	if want := []string{"1: 0.60, share 0.88, 1 voices, 30d", "2: 0.08, share 0.12, 2 voices, 0d", "3: 0.08, share 0.00, 1 voices, 9d"}; !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestWhichValuesHold(t *testing.T) {
	for _, c := range []struct{ description, claims, want string }{
		{"", "a: x|b sure=0.4: y", "x"},
		{"", "a: x|b: y", "x"},
		{"", "a: x + y", "x y"},
		{"", "a: unknown", ""},
		{"", "a sure=0.4: x|b: not x", ""},
		{many, "a: x|b: y|c sure=0.4: z|d: not z", "x y"},
	} {
		r := judged(t, "skeptic", story(t, c.claims), described(t, c.description))
		var got []string
		for _, candidate := range append([]lens.Candidate{*r.Winner}, r.RunnersUp...) {
			if candidate.Holds {
				got = append(got, candidate.Object.String())
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("{%s} %s: %q hold, want %q", c.description, c.claims, got, c.want)
		}
	}
}

func TestAVoiceCountsWithItsStrongestStatement(t *testing.T) {
	for _, c := range []struct {
		claims  string
		support float64
	}{
		{"a Regulatory by=ann sure=0.3: x|a Regulatory by=ben sure=0.6: x|a Regulatory by=cem sure=0.4: x", 0.6},
		{"a Anecdotal by=ann sure=1: x|a Regulatory by=ben sure=0.3: x|a Anecdotal by=cem sure=1: x", 0.3},
	} {
		claims := story(t, c.claims)
		for way, in := range inBothWays(claims, lens.Rules{}) {
			if w := resolve(t, "skeptic", in).Winner; w.Voices != 1 || w.Keys != 3 || w.Support != c.support || w.Stated != c.support {
				t.Errorf("%s, %s: %+v", c.claims, way, w)
			}
		}
		var e lens.Explanation
		lens.Explain(weigh(claims, lens.Rules{}), &e)
		if len(e.Weights) != 1 || e.Weights[0].Claim != claims[1].Hash {
			t.Errorf("%s is explained by %+v", c.claims, e.Weights)
		}
	}
}

func TestAgentsOnOneSourceConfirmNothing(t *testing.T) {
	for claims, want := range map[string]lens.AnswerVerdict{"a: x|a by=ben: x": lens.SingleSource, "a: x|b: x": lens.Confirmed} {
		j := judged(t, "skeptic", story(t, claims), lens.Rules{Agents: true}).Judgement
		if j.Verdict != want || j.Reason != `2 voices say "x", and nothing contradicts that.` {
			t.Errorf("%s: %s. %s", claims, j.Verdict, j.Reason)
		}
	}
}

func TestTheClaimsBehindAValue(t *testing.T) {
	claims := story(t, "a sure=0.5: 42 days|b Regulatory sure=0.1: 6 weeks|c: 42 days|c by=ben sure=0.7: 42 days|d sure=0.5: 42 days|"+
		"e: not 42 days|f: 9 days|g until=2020: 1 day|h until=2020: 9 days")
	for _, c := range []struct {
		value lens.Value
		most  int
		want  []int
	}{
		{lens.Value{Object: valueOf("42 days"), Voices: 4}, 9, []int{1, 2, 4, 0}},
		{lens.Value{Object: valueOf("42 days"), Voices: 4}, 2, []int{1, 2}},
		{lens.Value{Object: valueOf("42 days"), Voices: 4}, 3, []int{1, 2, 4}},
		{lens.Value{Object: valueOf("1008 h")}, 1, []int{1}},
		{lens.Value{Object: valueOf("42 days"), Denied: true}, 9, []int{5}},
		{lens.Value{Object: valueOf("9 days"), Voices: 1}, 9, []int{6}},
		{lens.Value{Object: valueOf("1 day"), Voices: 1}, 9, []int{7}},
		{lens.Value{Object: valueOf("1 day")}, 9, nil}, // a decided value that nobody gives
	} {
		for way, in := range inBothWays(claims, lens.Rules{}) {
			var got []int
			for _, claim := range in.Behind(c.value, c.most) {
				got = append(got, slices.Index(claims, claim))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: at most %d claims behind %+v are %v, want %v", way, c.most, c.value, got, c.want)
			}
		}
	}
}

func TestAJudgementFromSumsLearnsItsPreviousValuesFromClaims(t *testing.T) {
	for lines, want := range map[string]string{
		"a: x|b: X":                         "X, confirmed",
		"a 9d: w|a: x|b: X":                 "X, confirmed; previously w",
		"a 9d: w|a: x|b: X|c 9d: v|c 3d: u": "X, disputed; against u; previously w",
	} {
		var rules lens.Rules
		claims := story(t, lines)
		sums := assertion.Count("Semaglutide", "nausea_rate", claims, at, rules.Summing("nausea_rate", lens.Grouping{}))
		j := resolve(t, "skeptic", lens.FromSums(sums, lens.Grouping{}, rules)).Judgement
		some := weigh(slices.DeleteFunc(claims, func(c *assertion.Claim) bool { return c.Object == valueOf("X") }), rules)
		j.Previous = []lens.Value{{Object: valueOf("stale")}}
		j.Previous = some.Previous(j)
		if inShort(rules, j) != want {
			t.Errorf("%s: got %s, want %s", lines, inShort(rules, j), want)
		}
	}
}

func TestTheOrderOfVerdicts(t *testing.T) {
	order := []lens.AnswerVerdict{lens.Unclaimed, lens.Tied, lens.Disputed, lens.Challenged, lens.Leading, lens.SingleSource, lens.Settled, lens.Confirmed}
	for i, a := range order {
		for j, b := range order {
			if got := lens.Weaker(a, b); got != order[min(i, j)] {
				t.Errorf("the weaker of %s and %s is %s", a, b, got)
			}
		}
		if a.Open() != (1 <= i && i <= 3) {
			t.Errorf("%s: Open = %t", a, a.Open())
		}
	}
}

func TestBoundsOnTiedValues(t *testing.T) {
	var single, lists []string
	for i := range 102 {
		single, lists = append(single, fmt.Sprintf("s%d: %d", i, i)), append(lists, fmt.Sprintf("s%d: %d + %d", i, i, -i-1))
	}
	for _, lines := range [][]string{single, lists} {
		claims := told(t, lines...)
		j := judged(t, "skeptic", claims, lens.Rules{}).Judgement
		if len(j.Shown) > 101 || len(j.Shown) < 100 || len(j.Shown)+len(j.Rivals) != len(claims) || len(claims) == 102 && len(j.Shown) != 100 {
			t.Errorf("of %d values, %d are shown and %d are rivals", len(claims), len(j.Shown), len(j.Rivals))
		}
	}
}
