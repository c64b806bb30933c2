package lens_test

import (
	"testing"

	"github.com/stemedb/stemedb/lens"
)

func TestAnAmendmentBelongsToTheAnswerOfItsAgent(t *testing.T) {
	const amends = "a by=admin amends=a"
	for _, c := range []struct {
		fields, claims, shown string
		verdict               lens.AnswerVerdict
	}{
		{"", "a: x + y|" + amends + ": z", "x,y,z", lens.SingleSource},
		{"", "a: x + y|" + amends + ": z|a: v + w", "v,w", lens.SingleSource},
		{"", "a: x + y|" + amends + ": z|a: w", "w", lens.SingleSource},
		{"", "a: w|" + amends + " 9d: z", "w", lens.SingleSource},
		{"", "a: x|" + amends + " too: z", "x,z", lens.SingleSource},
		{"", "a too: x|" + amends + ": z", "x,z", lens.SingleSource},
		{many, amends + ": z|a: w", "w,z", lens.SingleSource},
		{many, amends + ": z|a complete: w", "w", lens.SingleSource},
		{"", amends + ": z|a by=ben: w", "w,z", lens.Tied},
	} {
		claims := story(t, c.claims)
		for _, claim := range claims {
			if _, amends := claim.Amends(); !amends || claim.List() != "" {
				continue
			}
			if err := claim.JoinList("x + y"); err != nil {
				t.Fatal(err)
			}
		}

		verdict := judged(t, "skeptic", claims, described(t, c.fields)).Judgement.Verdict
		if got := shownBy(t, lens.RulesV8, c.fields, claims); got != c.shown || verdict != c.verdict {
			t.Errorf("%s {%s}: %q (%s), want %q (%s)", c.claims, c.fields, got, verdict, c.shown, c.verdict)
		}
	}
}
