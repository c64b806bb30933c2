package receipt

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestOnlyACorrectedAnswerNeedsANewerVersion(t *testing.T) {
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
		{nil, assertion.Text("oak"), assertion.Text("-"), lens.RulesV7},
		{nil, assertion.Text("1,200 seats"), assertion.Text("1200 seats"), lens.RulesV7},
		{&assertion.Predicate{Type: assertion.TypeBoolean}, assertion.Text("Y"), assertion.Number(1), lens.RulesV7},
		{nil, assertion.Number(4e15), assertion.Number(4e15), lens.RulesV5},
		{nil, assertion.Number(1e-7), assertion.Number(1e-7), lens.RulesV5},
	} {
		claims := []*assertion.Claim{claim(t, 1, "ann", c.a, 0), claim(t, 2, "bob", c.b, 0)}
		first := claims[0]
		if d := c.description; d != nil {
			d.Name = first.Predicate
			d.Values = assertion.ValuesOne
		}
		for version, want := range map[int]int{lens.RulesV5: lens.RulesV5, lens.RulesV6: c.want, lens.RulesV7: c.want} {
			if want > version { // the rules of 0.6 answer as those of 0.5 do
				want = lens.RulesV5
			}
			in := lens.Weigh(first.Subject, first.Predicate, claims, first.Timestamp, lens.Grouping{}, lens.Rules{Description: c.description, Version: version})
			r := travelled(t, makeOf(t, in, claims, nil, "skeptic").receipt)
			if _, err := Verify(r); err != nil || r.Statement.Version != want {
				t.Errorf("%s and %s by version %d: the receipt has version %d, %v", c.a, c.b, version, r.Statement.Version, err)
			}
		}
	}
}

func TestACompleteValueAmongManyNeedsVersion7(t *testing.T) {
	claims := []*assertion.Claim{claim(t, 1, "ann", assertion.Text("oak"), 9), claim(t, 2, "ann", assertion.Text("ash"), 0)}
	last := claims[1]
	last.Signatures = nil
	if err := assertion.MarkComplete("", &last.Assertion); err != nil {
		t.Fatal(err)
	}
	last.Sign(claimtest.Key("ann"), at)
	last.Hash = last.ContentHash()

	for values, want := range map[string]int{assertion.ValuesOne: lens.RulesV5, assertion.ValuesMany: lens.RulesV7} {
		rules := lens.Rules{Description: &assertion.Predicate{Name: last.Predicate, Values: values}}
		in := lens.Weigh(last.Subject, last.Predicate, claims, at, lens.Grouping{}, rules)
		r := travelled(t, makeOf(t, in, claims, nil, "skeptic").receipt)
		if _, err := Verify(r); err != nil || r.Statement.Version != want || r.Statement.Answer.Text != "ash" {
			t.Errorf("with %s: %q by version %d, %v", values, r.Statement.Answer.Text, r.Statement.Version, err)
		}
	}
}

func TestALooseCodeNeedsVersion7(t *testing.T) {
	c := claim(t, 1, "ann", assertion.Text("QX 12"), 0)
	rules := lens.Rules{Description: &assertion.Predicate{Name: c.Predicate, Values: assertion.ValuesOne, Type: assertion.TypeCode, LooseText: true}}
	in := lens.Weigh(c.Subject, c.Predicate, []*assertion.Claim{c}, at, lens.Grouping{}, rules)
	r := travelled(t, makeOf(t, in, in.Stated, nil, "skeptic").receipt)
	if _, err := Verify(r); err != nil || r.Statement.Version != lens.RulesV7 {
		t.Errorf("the receipt has version %d, %v", r.Statement.Version, err)
	}
}
