package lens_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// itemized is a decision on values such as "x + not y", made at a log index.
func itemized(values string, index uint64) *lens.Decision {
	d := &lens.Decision{Index: index, Detail: &lens.DecisionDetail{Itemized: true}}
	for text := range strings.SplitSeq(values, " + ") {
		text, denied := strings.CutPrefix(text, "not ")
		d.Detail.Rulings = append(d.Detail.Rulings, assertion.Ruling{Value: valueOf(text), Denied: denied, LogIndex: index})
	}
	d.Value = d.Detail.Rulings[0].Value
	return d
}

func TestItemizedDecisions(t *testing.T) {
	for _, c := range []struct {
		description, claims, values string
		index                       uint64
		shown                       string
		verdict                     lens.AnswerVerdict
		reason                      string
	}{
		{"", "a: x + y", "y", 1, "y", lens.Settled, `Without the decision, the answer would be`},
		{"", "a: x|b: y", "y + X", 2, "y, X", lens.Settled, `settled the question on "y" and "X".`},
		{"", "a: x + y|b: y + x", "x + y", 1, "x, y", lens.Settled, ""},
		{"", "a: x + y|b: x", "x + y", 1, "x, y", lens.Challenged, `contradicts the decision on "y"`},
		{"", "a: x|b: x + y", "x", 1, "x", lens.Challenged, "A claim with another value"},
		{"", "a: x + y|b: unknown", "x", 1, "x", lens.Settled, ""},
		{"", "a: x", "not x", 1, "not x", lens.Settled, `on not "x".`},
		{"", "a: not 10 to 20|b: 15", "not 10 to 20", 1, "not 10 to 20", lens.Challenged, ""},
		{changes, "a 9d: x|b: y|c 9d: z", "x", 2, "x", lens.Challenged, "A claim that contradicts"},
		{changes, "a: x|b: y|c 9d: z", "x", 2, "x", lens.Settled, ""},
		{changes, "a 9d: x|b: y|c 9d: z", "x", 3, "x", lens.Settled, ""},
		{many, "a: egg|b: not egg|a: nuts", "egg", 2, "egg, nuts", lens.Settled, "The other values are those that the sources give."},
		{many, "a: egg|a: nuts|b Community: not nuts", "egg", 2, "egg, nuts", lens.Disputed, `Nobody has decided on "nuts"`},
		{many, "a: egg|a: nuts|b Community: not nuts", "not nuts", 3, "not nuts, egg", lens.Settled, ""},
		{many, "a: egg|a: nuts|b: nuts", "not nuts", 2, "not nuts, egg", lens.Challenged, ""},
		{many, "a: egg|a: nuts|b Community: not nuts|c: not egg", "egg", 2, "egg, nuts", lens.Challenged, ""},
		{many, "a: egg|a: nuts", "none", 2, "none", lens.Settled, ""},
		{many, "a: egg", "not Egg + egg", 1, "not Egg", lens.Settled, ""},
		{many, "a Regulatory: none|b: egg|b: nuts", "egg", 3, "egg, nuts", lens.Disputed, `Nobody has decided on "nuts"`},
		{many, "a Regulatory: none|b: egg", "not egg", 3, "not egg, none", lens.Disputed, ""},
		{many, "", "egg + none", 1, "egg", lens.Settled, ""},
	} {
		rules := described(t, c.description)
		rules.Decision = itemized(c.values, c.index)
		j := judged(t, "skeptic", story(t, c.claims), rules).Judgement
		if got := rules.Text(j, 10); got != c.shown || j.Verdict != c.verdict || !strings.Contains(j.Reason, c.reason) {
			t.Errorf("%s, decided %s: %s (%s): %s", c.claims, c.values, got, j.Verdict, j.Reason)
		}
	}
}

func TestLostSupportChallengesADecisionFromVersion4On(t *testing.T) {
	for _, c := range []struct {
		ruling  assertion.Ruling
		version int
		verdict lens.AnswerVerdict
		reason  string
	}{
		{assertion.Ruling{}, 0, lens.Settled, ""},
		{assertion.Ruling{Lapsed: true}, 0, lens.Challenged, "A claim that the decision cites has stopped counting"},
		{assertion.Ruling{Dropped: true}, 0, lens.Challenged, `The last source that gave "x" no longer does.`},
		{assertion.Ruling{Dropped: true, Denied: true}, 0, lens.Challenged, `The last source that denied "x"`},
		{assertion.Ruling{Dropped: true, Lapsed: true}, lens.RulesV3, lens.Settled, ""},
	} {
		rules := lens.Rules{Version: c.version, Decision: itemized("x", 1)}
		c.ruling.Value, c.ruling.LogIndex = valueOf("x"), 1
		rules.Decision.Detail.Rulings[0] = c.ruling
		if j := judged(t, "skeptic", nil, rules).Judgement; j.Verdict != c.verdict || !strings.Contains(j.Reason, c.reason) {
			t.Errorf("%+v: %s: %s", c, j.Verdict, j.Reason)
		}
	}
}

func TestWhatASourceStillSays(t *testing.T) {
	for _, c := range []struct {
		description, claims string
		denied, byA, byAny  bool
	}{
		{"", "a: 6 weeks", false, true, true},
		{"", "a: 6 weeks", true, false, false},
		{"", "a: not 6 weeks", true, true, true},
		{"", "a 3d: 42 days|a: 9 days|b: 42 days", false, false, true},
		{"", "a until=2001: 42 days", false, false, false},
		{changes, "a 9d: 6 weeks|b: 9 days", false, true, true},
	} {
		claims := story(t, c.claims)
		in, v := weigh(claims, described(t, c.description)), assertion.DecidedValue{Value: valueOf("42 days"), Denied: c.denied}
		if byA, byAny := in.Says(&claims[0].SourceHash, v), in.Says(nil, v); byA != c.byA || byAny != c.byAny {
			t.Errorf("%+v: %t, %t", c, byA, byAny)
		}
	}
}

func TestASourceStillSaysANumberWithinTheTolerance(t *testing.T) {
	claims := story(t, "a: 14.5|b: 16|c: 16")
	in := weigh(claims, described(t, `"tolerance":"1"`))
	if !in.Says(&claims[0].SourceHash, assertion.DecidedValue{Value: valueOf("15")}) {
		t.Error("14.5 does not count for 15")
	}
}
