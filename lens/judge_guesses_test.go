package lens_test

import (
	"strings"
	"testing"
)

func TestAgeingLetsNoGuessWin(t *testing.T) {
	const old, guess = "a Anecdotal 200d sure=1: Graz|b Anecdotal 190d sure=1: Graz|", "g Anecdotal sure=0.1: "
	for _, c := range []struct{ name, lenses, fields, claims, today, before string }{
		{"another value", "skeptic confidence authority layered", "", old + guess + "Linz", "Graz; disputed", "Linz; disputed"},
		{"a denial", "skeptic confidence authority layered", many, old + guess + "not Graz", "Graz; disputed", "not Graz; disputed"},
		{"against a denial", "skeptic", many, "a Anecdotal 200d sure=1: not Graz|" + guess + "Graz", "not Graz; disputed", "Graz; disputed"},
		{"none", "skeptic", many, old + guess + "none", "Graz; disputed", "none; disputed"},
		{"a list", "skeptic", "", "a Anecdotal 200d sure=1: soy + nuts|" + guess + "soy", "soy, nuts; disputed", "soy; disputed"},
		{"a fact that changes", "skeptic", changes, old + guess + "Linz", "Graz; disputed", "Linz; disputed"},
		{"a chosen decay", "skeptic", `"decay":"30d"`, "a 200d: Graz|g sure=0.1: Linz", "Graz; disputed", "Linz; leading"},
		{"a tie", "skeptic", "", "a Anecdotal 60d sure=0.8: Graz|g Anecdotal sure=0.2: Linz", "Graz; disputed", "Linz or Graz; tied"},
		{"as many sources", "consensus votes", "", "a Anecdotal 200d sure=1: Graz|" + guess + "Linz", "Graz; disputed", "Linz; disputed"},
		{"two guesses", "skeptic", "", old + guess + "Linz|h Anecdotal sure=0.2: Wels", "Graz; disputed", "Wels; disputed"},
		{"it tips the balance", "skeptic", "", old + "c Anecdotal 300d sure=1: Linz|" + guess + "Linz", "Graz; disputed", "Linz; disputed"},
		{"the next best is no guess", "skeptic", "", old + "c Anecdotal 100d sure=0.9: Porto|" + guess + "Linz", "Porto; disputed", "Linz; disputed"},
		{"half as sure is no guess", "skeptic", "", old + "g Anecdotal sure=0.5: Linz", "Linz; disputed", "Linz; disputed"},
		{"it is not needed", "skeptic", "", old + "c Anecdotal sure=0.9: Linz|" + guess + "Linz", "Linz; disputed", "Linz; disputed"},
		{"it wins without ageing", "skeptic", "", old + "g Regulatory sure=0.4: Linz", "Linz; disputed", "Linz; disputed"},
		{"the lens wants the newest", "recency", "", old + guess + "Linz", "Linz; disputed", "Linz; disputed"},
	} {
		for name := range strings.FieldsSeq(c.lenses) {
			rules := described(t, c.fields)
			if name == "votes" { // which prepared claims do not serve
				if got := ruled(rules, judged(t, name, story(t, c.claims), rules).Judgement); got != c.today {
					t.Errorf("%s by %s: %q, want %q", c.name, name, got, c.today)
				}
			} else if today, before := todayAndBefore(t, name, rules, c.claims); today != c.today || before != c.before {
				t.Errorf("%s by %s: %q and before %q, want %q and %q", c.name, name, today, before, c.today, c.before)
			}
		}
	}
	for _, said := range []string{"Linz", "not Graz"} {
		if reason := judged(t, "skeptic", story(t, old+guess+said), described(t, "")).Judgement.Reason; !strings.Contains(reason, "twice as sure") {
			t.Errorf("against %s, the reason is %q", said, reason)
		}
	}
}
