package receipt

import (
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

func TestAReceiptLeavesOutTheOrderOfValues(t *testing.T) {
	claims := []*assertion.Claim{claim(t, 1, "ann", assertion.Text("oak"), 0)}
	first := claims[0]
	schema := &assertion.Schema{Name: first.Predicate, Values: assertion.ValuesOne, Allow: []string{"ash", "oak"}, Ordered: true}
	in := lens.Weigh(first.Subject, first.Predicate, claims, first.Timestamp, lens.Grouping{}, lens.Rules{Description: schema})

	r := travelled(t, makeOf(t, in, claims, nil, "skeptic").receipt)
	if _, err := Verify(r); err != nil || r.Statement.Description.Ordered || !schema.Ordered {
		t.Errorf("the receipt has the schema %+v: %v", r.Statement.Description, err)
	}
}

func TestAReceiptNamesTheRulesThatMadeIt(t *testing.T) {
	claims := []*assertion.Claim{claim(t, 1, "ann", assertion.Text("oak"), 0), claim(t, 2, "bob", assertion.Text("ash"), 0)}
	first := claims[0]

	// All of these rules give the same answer. Zero stands for today's.
	for rules, want := range map[int]int{lens.RulesV5: lens.RulesV5, lens.RulesV6: lens.RulesV6, lens.RulesV7: lens.RulesV7, lens.RulesV9: lens.RulesV9, 0: lens.RulesV8} {
		in := lens.Weigh(first.Subject, first.Predicate, claims, first.Timestamp, lens.Grouping{}, lens.Rules{Version: rules})
		r := travelled(t, makeOf(t, in, claims, nil, "skeptic").receipt)

		if _, err := Verify(r); err != nil || r.Statement.Version != want {
			t.Errorf("by the rules %d, the receipt has version %d, want %d: %v", rules, r.Statement.Version, want, err)
		}
	}
}

func TestOnlyAnEndOrAStandingRuleRaisesTheVersion(t *testing.T) {
	preferred := lens.Judgement{Preferred: &lens.Preference{}}
	shown := lens.Judgement{Shown: make([]lens.Value, 1)}
	settled := lens.Judgement{Shown: shown.Shown, Verdict: lens.Settled}

	for name, c := range map[string]struct {
		judged lens.Judgement
		schema *assertion.Schema
		state  State
		want   int
	}{
		"a plain answer":     {shown, nil, State{Format: 12}, lens.RulesV8},
		"a decision":         {settled, &assertion.Schema{Lens: "recency"}, State{Format: 12, Settled: &v1.Settled{}}, lens.RulesV8},
		"an end":             {settled, nil, State{Format: 12, Settled: &v1.Settled{ValidUntil: 4_000_000_000}}, lens.RulesV9},
		"a preferred source": {preferred, nil, State{Format: 12}, lens.RulesV9},
		"a chosen lens":      {shown, &assertion.Schema{Lens: "recency"}, State{Format: 12}, lens.RulesV9},
		"a cleared lens":     {shown, &assertion.Schema{Lens: assertion.DefaultLens}, State{Format: 12}, lens.RulesV8},
		"during an upgrade":  {preferred, nil, State{Format: 11}, lens.RulesV8},
	} {
		var in lens.Input
		in.Version, in.Rules.Description = lens.RulesV8, c.schema
		if c.state.Settled != nil {
			in.Rules.Decision = &lens.Decision{}
		}

		if got := versionOf(&in, &c.judged, c.state); got != c.want {
			t.Errorf("%s: version %d, want %d", name, got, c.want)
		}
	}
}
