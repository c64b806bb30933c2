package receipt

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

func TestOnlyACorrectedAnswerNeedsVersion6(t *testing.T) {
	for _, c := range []struct {
		description *assertion.Predicate
		a, b        assertion.ObjectValue
		want        int
	}{
		{nil, assertion.Text("12.50 EUR"), assertion.Text("€12.50"), lens.RulesV5},
		{&assertion.Predicate{Type: assertion.TypeNumber, Unit: "EUR"}, assertion.Text("12.50 EUR"), assertion.Text("€12.50"), lens.RulesV6},
		{&assertion.Predicate{Type: assertion.TypeText}, assertion.Text("oak"), assertion.Text("ash"), lens.RulesV5},
		{&assertion.Predicate{Type: assertion.TypeText}, assertion.Text("oak"), assertion.Text("N/A"), lens.RulesV6},
		{&assertion.Predicate{LooseText: true}, assertion.Text("4 × 5"), assertion.Text("4x5"), lens.RulesV6},
		{nil, assertion.Number(4e15), assertion.Number(4e15), lens.RulesV5},
		{nil, assertion.Number(1e-7), assertion.Number(1e-7), lens.RulesV5},
	} {
		claims := []*assertion.Claim{claim(t, 1, "ann", c.a, 0), claim(t, 2, "bob", c.b, 0)}
		first := claims[0]
		if d := c.description; d != nil {
			d.Name = first.Predicate
			d.Values = assertion.ValuesOne
		}
		for version, want := range map[int]int{lens.RulesV5: lens.RulesV5, lens.RulesV6: c.want} {
			in := lens.Weigh(first.Subject, first.Predicate, claims, first.Timestamp, lens.Grouping{}, lens.Rules{Description: c.description, Version: version})
			r := travelled(t, makeOf(t, in, claims, nil, "skeptic").receipt)
			if _, err := Verify(r); err != nil || r.Statement.Version != want {
				t.Errorf("%s and %s by version %d: the receipt has version %d, %v", c.a, c.b, version, r.Statement.Version, err)
			}
		}
	}
}
