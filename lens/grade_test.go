package lens_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/lens"
)

func TestGrades(t *testing.T) {
	const right, wrong, none = "right", "wrong", "none"
	for _, c := range []struct{ description, claims, want string }{
		{"", "a: 15 mg", right},
		{"", "a: 0.015 g", right},
		{"", "a: 30 mg", wrong},
		{"", "a: 10-20 mg", none},
		{"", "a: unknown", none},
		{"", "a: not 15 mg", wrong},
		{"", "a: not 10-20 mg", wrong},
		{"", "a: not 30 mg", none},
		{"", "a until=2020: 30 mg", none},
		{"", "a 9d: 15 mg|a: 30 mg", wrong},
		{"", "a 9d: 15 mg|b by=a: 30 mg", wrong},
		{"", "a 9d: 30 mg|b by=a: 15 mg", right},
		{"", "a 9d: 15 mg|a: not 30 mg", right},
		{"", "a 9d: 30 mg|a: not 40 mg", wrong},
		{"", "a 9d: 30 mg|a: not unknown", wrong},
		{"", "a 9d: not 15 mg|b by=a: 10-20 mg", none},
		{"", "a: 15 mg + 30 mg", right},
		{"", "a: 30 mg + 15 mg", right},
		{"", "a 9d: 15 mg + 30 mg|b by=a: 30 mg + 40 mg", wrong},
		{many, "a 9d: 15 mg|a: 30 mg", right},
		{many, "a: 30 mg", none},
		{many, "a: none", wrong},
	} {
		rules := described(t, c.description)
		want := map[string][]lens.Grade{right: {{Agent: agentNamed("a"), Right: true}}, wrong: {{Agent: agentNamed("a")}}}[c.want]
		if got := rules.Grades("nausea_rate", story(t, c.claims), at, valueOf("15 mg")); !slices.Equal(got, want) {
			t.Errorf("{%s} %s: got %v, want %s", c.description, c.claims, got, c.want)
		}
	}
	got := new(lens.Rules).Grades("nausea_rate", story(t, "a 1d: X|b also=c: y|d 2d: X"), at, valueOf("x"))
	if want := []lens.Grade{{Agent: agentNamed("b")}, {Agent: agentNamed("c")}, {Agent: agentNamed("a"), Right: true}, {Agent: agentNamed("d"), Right: true}}; !slices.Equal(got, want) {
		t.Errorf("several agents get %v, want %v", got, want)
	}
}
