package lens_test

import (
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

func TestTheSidesOfADecidedValue(t *testing.T) {
	const near = `"tolerance":"1"`
	for _, c := range []struct {
		description, claims string
		// decided are the values of the decision, of which the first is asked about.
		decided      string
		pro, against string
	}{
		{"", "a: x|b: X|c: y|d: unknown|e: not x|f: not y", "x", "X, x", "not x, y"},
		{"", "a 3d: y|a: x", "x", "x", ""},
		{"", "a: x|b: N/A|c: not y", "unknown", "N/A", "x"},
		{"", "a until=2001: y|b: x", "x", "x", ""},
		{"", "a: 6 weeks|b: 40 to 50 days|c: not 30 to 60 days", "42 days", "6 weeks", "not 30 to 60 days"},
		{"", "a: 15|b: 25", "10 to 20", "15", "25"},
		{"", "a: 15|b: not 15|c: not 5 to 30|d: 25", "not 10 to 20", "not 5 to 30", "15"},
		{"", "a: x + y|b: y", "x + y", "x", "y"},
		{"", "a: x + z", "x + y", "x", "z"},
		{"", "a: x + y", "x", "x", "y"},
		{many, "a: egg|a: nuts|b: none|c: not egg", "egg", "egg", "none, not egg"},
		{many, "a: egg|b: none", "none", "none", "egg"},
		{near, "a: 16|b: 16|c: 17|d: 14", "15", "14, 16, 16", "17"},
		{near, "a: 16|b: not 16|c: 17", "not 15", "not 16", "16"},
		{changes, "a 9d: y|b: x", "x", "x", ""},
		{changes, "a 9d: x|b: y|c 9d: z", "x", "x", "y, z"},
		{changes, "a 9d: y|b: z", "not y", "", ""},
	} {
		var whole []assertion.DecidedValue
		for _, r := range itemized(c.decided, 1).Detail.Rulings {
			whole = append(whole, assertion.DecidedValue{Value: r.Value, Denied: r.Denied})
		}
		claims, rules := story(t, c.claims), described(t, c.description)
		prepared := new(lens.Prepared).With(nil, claims, nil)
		for _, in := range []lens.Input{weigh(claims, rules), prepared.Weigh("Semaglutide", "nausea_rate", at, lens.Grouping{}, rules)} {
			sides := in.Sides(whole[0], whole)
			if pro, against := testified(sides.For), testified(sides.Against); pro != c.pro || against != c.against {
				t.Errorf("%+v: for %q, against %q", c, pro, against)
			}
		}
	}
}

func testified(side iter.Seq[lens.Testimony]) string {
	var values []string
	for one := range side {
		said := []assertion.DecidedValue{{Value: one.Claim.Object, Denied: one.Claim.Qualifiers().Denies}}
		values = append(values, strings.ReplaceAll(assertion.DecidedText(said, assertion.ObjectValue.String), "→stemedb:", ""))
	}
	slices.Sort(values)
	return strings.Join(values, ", ")
}

func TestAnOlderDecisionLeavesTheRestOfAListOpen(t *testing.T) {
	in := weigh(story(t, "a: x + y|b: y"), lens.Rules{})
	if against := testified(in.Sides(assertion.DecidedValue{Value: valueOf("x")}, nil).Against); against != "y" {
		t.Errorf("against it: %q", against)
	}
}

func TestAComparedRulingIsChallengedOnItsGroundsAlone(t *testing.T) {
	for sentence, ruling := range map[string]assertion.Ruling{
		"": {},
		"A source that did not contradict the decision when it was made now does.":     {Opposed: true},
		"A source that contradicted the decision now does so with another value.":      {Changed: true},
		"A source has agreed with the decision since it was made, but contradicts it":  {Repeated: true},
		"At least half of the support for the decision is gone.":                       {Weakened: true},
		"The question had sources when the decision was made, and has none left that ": {Abandoned: true, Weakened: true},
	} {
		rules := lens.Rules{Decision: itemized("x", 1)}
		ruling.Value, ruling.LogIndex, ruling.Compared = valueOf("x"), 1, true
		rules.Decision.Detail.Rulings[0] = ruling
		j := judged(t, "skeptic", story(t, "a: x|b: y|c: x + z"), rules).Judgement
		if (j.Verdict == lens.Settled) != (sentence == "") || !strings.Contains(j.Reason, sentence) {
			t.Errorf("%+v: %s: %s", ruling, j.Verdict, j.Reason)
		}
	}
}

// Otherwise an upgrade would challenge each decision that has filled in such a cell.
func TestADashIsAsKnownAsWhenVersion6StoredADecision(t *testing.T) {
	for claims, want := range map[string]bool{"a: -": true, "a: NULL": true, "a: N/A": false} {
		in := weigh(story(t, claims), described(t, ""))
		if got := in.Sides(assertion.DecidedValue{Value: assertion.Text("oak")}, nil).Known; got != want {
			t.Errorf("%s is known: %t", claims, got)
		}
	}
}
