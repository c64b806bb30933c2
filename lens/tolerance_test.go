package lens_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

const within1 = `"type":"number","tolerance":"1"`

func TestAToleranceIsMeasuredFromThePreferredValue(t *testing.T) {
	for _, c := range []struct{ claims, today, before string }{
		{"a: 15|w: 16|x: 16|y: 17", "15; disputed; by a", "15; confirmed; by a"},
		{"a: 15|w: 16|x: 16|y: not 17", "15; confirmed; by a", "15; disputed; by a"},
		{"a: 15|w: 14|x: 14|y: 16", "15; confirmed; by a", "15; disputed; by a"},
		// The evidence alone gives 17, although more sources are near to 15.
		{"a: 15|u: 14|v: 16|x: 17|y: 17", "15; disputed; by a outvoted", "15; disputed; by a outvoted"},
	} {
		if today, before := todayAndBefore(t, "skeptic", preferring(t, within1, "a"), c.claims); today != c.today || before != c.before {
			t.Errorf("%s: %q and before %q, want %q and %q", c.claims, today, before, c.today, c.before)
		}
	}
}

func TestWithoutADescribedUnitAToleranceIsInTheWrittenOne(t *testing.T) {
	for _, c := range []struct{ fields, claims, today, before string }{
		{`"tolerance":"1"`, "a: 41 days|b: 41 days|c: 42 days", "41 days; confirmed", "41 days; disputed"},
		{`"tolerance":"1"`, "a: 41 days|b: 41 days|c: 43 days", "41 days; disputed", "41 days; disputed"},
		{`"tolerance":"1"`, "a: 15%|b: 15%|c: 16%", "15%; confirmed", "15%; disputed"},
		{`"tolerance":"1"`, "a: 200 g|b: 200 g|c: 1 kg", "200 g; disputed", "200 g; disputed"},
		{`"tolerance":"1"`, "a: 41 days|b: 41 days|c: 41", "41 days; disputed", "41 days; disputed"},
		{`"tolerance":"2%"`, "a: 100 EUR|b: 100 EUR|c: €101", "100 EUR; confirmed", "100 EUR; disputed"},
		{`"tolerance":"2%"`, "a: 100 EUR|b: 100 EUR|c: 101 USD", "100 EUR; disputed", "100 EUR; disputed"},
		{`"tolerance":"1"`, "a: 5 EUR/kg|b: 5 EUR/kg|c: 9 EUR/kg", "5 EUR/kg; disputed", "5 EUR/kg; disputed"},
		{`"tolerance":"2%"`, "a: 20 °C|b: 20 °C|c: 22 °C", "20 °C; disputed", "20 °C; disputed"},
		{`"type":"number","unit":"mg","tolerance":"1"`, "a: 5 mL|b: 5 mL|c: 6 mL", "5 mL; disputed", "5 mL; disputed"},
	} {
		if today, before := todayAndBefore(t, "skeptic", described(t, c.fields), c.claims); today != c.today || before != c.before {
			t.Errorf("%s {%s}: %q and before %q, want %q and %q", c.claims, c.fields, today, before, c.today, c.before)
		}
	}
	for _, claims := range []string{"a: 42 days|w: 43 days|x: 43 days|y: 44 days", "a: 6 weeks|u: 42 days|v: 42 days|w: 43 days|x: 43 days|y: 43 days|z: 43 days|s: 44 days"} {
		if today, _ := todayAndBefore(t, "skeptic", preferring(t, `"tolerance":"1"`, "a"), claims); strings.Contains(today, "confirmed") {
			t.Errorf("%s: %s", claims, today)
		}
	}
}

func TestGroupingAroundADecidedNumberLeavesTheAnswerOfTheEvidence(t *testing.T) {
	rules, claims := described(t, within1), story(t, "u: 16|v: 16|w: 16|x: 17|y: 17")
	rules.Decision = &lens.Decision{Value: assertion.Number(15), Index: 100}
	r := judged(t, "skeptic", claims, rules)
	if j := r.Judgement; j.Shown[0].Voices != 3 || len(j.Rivals) != 1 || j.Rivals[0].Object != assertion.Number(17) || r.Conflict.Status != lens.Unanimous {
		t.Errorf("%+v against %+v, with the status %s", j.Shown, j.Rivals, r.Conflict.Status)
	}
}

func TestExactlyTheNumbersNearTheShownOneSupportIt(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var lines []string
		for i := range rapid.IntRange(1, 9).Draw(t, "sources") {
			lines = append(lines, fmt.Sprintf("%c %s %dd sure=%v: %d", 'a'+i, rapid.SampledFrom([]string{"Expert", "Clinical", "Community"}).Draw(t, "class"),
				rapid.IntRange(0, 90).Draw(t, "age"), rapid.SampledFrom([]float64{0.3, 0.8, 0.9}).Draw(t, "confidence"), rapid.IntRange(10, 15).Draw(t, "value")))
		}
		claims, rules := told(t, lines...), described(t, within1)
		switch rapid.IntRange(0, 2).Draw(t, "rule") {
		case 1:
			rules.Description.Prefer = []string{claims[0].SourceHash.String()}
		case 2:
			rules.Decision = &lens.Decision{Value: assertion.Number(float64(rapid.IntRange(20, 30).Draw(t, "decided")) / 2), Index: 100}
		}
		name := rapid.SampledFrom(strings.Fields("skeptic recency consensus confidence authority layered votes trust truth epoch")).Draw(t, "lens")
		l, err := lens.Parse(name)
		in := weigh(claims, rules)
		if err != nil || in.AdaptTo(l, nil) != nil {
			t.Fatal("the input cannot be adapted", err)
		}
		j := judged(t, name, claims, rules).Judgement
		if j.Verdict == lens.Tied {
			return
		}
		shown, _ := j.Shown[0].Object.Number()
		near := slices.DeleteFunc(slices.Clone(claims), func(c *assertion.Claim) bool {
			number, _ := c.Object.Number()
			return math.Abs(number-shown) > 1
		})
		behind := in.Behind(j.Shown[0], len(claims))
		if int(j.Shown[0].Voices) != len(near) || len(behind) != len(near) || (len(j.Rivals) == 0) != (len(near) == len(claims)) {
			t.Fatalf("%q: %+v has %d claims behind it and the rivals %+v, but %d are near", lines, j.Shown[0], len(behind), j.Rivals, len(near))
		}
	})
}
