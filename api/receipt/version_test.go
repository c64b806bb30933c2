package receipt

import (
	"testing"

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
	for rules, want := range map[int]int{lens.RulesV5: lens.RulesV5, lens.RulesV6: lens.RulesV6, lens.RulesV7: lens.RulesV7, lens.RulesV8: lens.RulesV8, 0: lens.RulesV9} {
		in := lens.Weigh(first.Subject, first.Predicate, claims, first.Timestamp, lens.Grouping{}, lens.Rules{Version: rules})
		r := travelled(t, makeOf(t, in, claims, nil, "skeptic").receipt)

		if _, err := Verify(r); err != nil || r.Statement.Version != want {
			t.Errorf("by the rules %d, the receipt has version %d, want %d: %v", rules, r.Statement.Version, want, err)
		}
	}
}
