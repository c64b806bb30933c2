package lens_test

import (
	"encoding/json"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/lens"
)

// witnessedStory is a story whose first claim is an assistant's report. Its agent has also signed the second.
func witnessedStory(t *testing.T, lines string) []*assertion.Claim {
	claims := story(t, lines)
	metadata := map[string]any{}
	json.Unmarshal(claims[0].SourceMetadata, &metadata)
	metadata[extracted.MetaWitnessed] = true
	metadata[assertion.MetaList] = assertion.ApartList + "report"
	claims[0].SourceMetadata, _ = json.Marshal(metadata)
	claims[0].DerivedFrom = []assertion.Hash{{9}}
	claims[0].Signatures = claims[1].Signatures
	return claims
}

func TestWhatAnAssistantHasWitnessedComesFirst(t *testing.T) {
	const report = "w Anecdotal 2d sure=0.4: "
	for _, c := range []struct{ name, lens, fields, claims, today, before string }{
		{"an earlier value", "skeptic", "", report + "red|a Regulatory 5d: green", "red; disputed", "green; leading"},
		{"the same second", "skeptic", "", report + "red|a Anecdotal 2d: green", "red; disputed", "green; disputed"},
		{"a denial", "skeptic", "", report + "not green|a Anecdotal 5d: green", "not green; disputed", "green; disputed"},
		{"against a denial", "skeptic", many, report + "red|a Anecdotal 5d: not red", "red; disputed", "not red; disputed"},
		{"one conversation on a fact that changes", "skeptic", changes, report + "red|w Anecdotal 5d sure=1: green", "red; disputed", "red; single_source"},
		{"a later word", "skeptic", "", report + "red|a Anecdotal 1d: green", "green; disputed", "green; disputed"},
		{"another agent", "skeptic", "", report + "red|a Anecdotal 5d: green|b Anecdotal 5d: green", "green; disputed", "green; disputed"},
		{"another lens", "confidence", "", report + "red|a Anecdotal 5d: green", "green; disputed", "green; disputed"},
	} {
		claims := witnessedStory(t, c.claims)
		rules := described(t, c.fields)
		for version, want := range map[int]string{lens.RulesV5: c.before, lens.RulesV6: c.today} {
			rules.Version = version
			if got := ruled(rules, judged(t, c.lens, claims, rules).Judgement); got != want {
				t.Errorf("%s by version %d: %q, want %q", c.name, version, got, want)
			}
			if diff := preparedDiffers(t, c.lens, claims, new(lens.Prepared).With(nil, claims, nil), rules); diff != "" {
				t.Errorf("%s by version %d, from prepared claims:\n%s", c.name, version, diff)
			}
		}
	}
}

func TestAWitnessGainsNothingAgainstAnotherAgent(t *testing.T) {
	for _, lines := range []string{
		"w Anecdotal 2d sure=0.4: red|a Anecdotal 5d: tan|b Regulatory 5d: green",
		"w Anecdotal 2d sure=0.4: 0 to 100|a Anecdotal 5d: 500|b Regulatory 5d: 15",
		"w Anecdotal 2d sure=0.4: 15|a Anecdotal 5d: 500|b Regulatory 5d: not 10 to 20",
	} {
		for _, inList := range []bool{true, false} {
			claims := witnessedStory(t, lines)
			if !inList { // like the claim of the other agent
				claims[0].SourceMetadata, _ = json.Marshal(map[string]any{extracted.MetaWitnessed: true})
				claims[1].SourceMetadata, _ = json.Marshal(map[string]any{assertion.MetaList: "mine"})
			}
			got := inShort(lens.Rules{}, judged(t, "skeptic", claims, lens.Rules{}).Judgement)
			claims[0].DerivedFrom = nil // which makes it an ordinary claim
			if want := inShort(lens.Rules{}, judged(t, "skeptic", claims, lens.Rules{}).Judgement); got != want {
				t.Errorf("%s, in a list %t: %q, want %q", lines, inList, got, want)
			}
		}
	}
}
