package lens_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

const changingWithin1 = `"type":"number","changes":true,"tolerance":"1"`

func TestADescriptionMakesNoAnswerWorse(t *testing.T) {
	for _, c := range []struct{ fields, claims, today, inVersion5 string }{
		{`"type":"number","unit":"EUR"`, "a: 12.50 EUR|b: 12.50 EUR|c: €12.50", "12.50 EUR; confirmed", "12.50 EUR; disputed"},
		{`"type":"integer"`, "a: 9,007,199,254,740,993|b: 9,007,199,254,740,993|c: 9,007,199,254,740,992", "9,007,199,254,740,993; disputed", "9,007,199,254,740,993; confirmed"},
		{`"type":"number","unit":"m"`, "a: 9,007,199,254,740,993|b: 9,007,199,254,740,993|c: 9,007,199,254,740,992", "9,007,199,254,740,993; disputed", "9,007,199,254,740,993; confirmed"},
		{`"type":"text"`, "a: oak|b: N/A|c: N/A", "oak; single_source", "N/A; disputed"},
		{changingWithin1, "a 200d: 20|b 200d: 20|c: 20.5", "20.5; confirmed", "20; confirmed"},
		{changingWithin1, "a 200d: 20|c: 20.5", "20.5; confirmed", "20.5; confirmed"},
		{changingWithin1, "a 200d: 20|a: 20.5", "20.5; single_source", "20.5; single_source"},
		{changingWithin1, "a: 20|b: 20|c: 20.5", "20; confirmed", "20; confirmed"},
	} {
		rules := described(t, c.fields)
		for version, want := range map[int]string{lens.RulesV6: c.today, lens.RulesV5: c.inVersion5} {
			rules.Version = version
			if got := ruled(rules, judged(t, "skeptic", story(t, c.claims), rules).Judgement); got != want {
				t.Errorf("%s {%s} by version %d: %q, want %q", c.claims, c.fields, version, got, want)
			}
		}
	}
}

func TestAToleranceDoesNotHideTheNewestValue(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var lines []string
		var newest float64
		for age := rapid.IntRange(2, 8).Draw(t, "claims"); age > 0; age-- {
			newest = float64(rapid.IntRange(40, 46).Draw(t, "halves")) / 2
			lines = append(lines, fmt.Sprintf("%c %dd: %v", 'a'+age, 30*age, newest))
		}
		claims := told(t, lines...)
		rules := described(t, changingWithin1)
		if j := judged(t, "skeptic", claims, rules).Judgement; len(j.Shown) != 1 || j.Shown[0].Object != assertion.Number(newest) {
			t.Fatalf("%q give %s", lines, inShort(rules, j))
		}
		if diff := preparedDiffers(t, "skeptic", claims, new(lens.Prepared).With(nil, claims, nil), rules); diff != "" {
			t.Fatalf("%q from prepared claims:\n%s", lines, diff)
		}
	})
}

func TestMarksBooleansAndCountsFromVersion7On(t *testing.T) {
	for _, c := range []struct{ fields, claims, today, inVersion6 string }{
		{`"type":"text"`, "a: oak|b: -|c: -", "oak; single_source", "-; disputed"},
		{`"values":"one"`, "a: oak|b: NULL|c: NULL", "oak; single_source", "NULL; disputed"},
		{`"values":"one"`, "a: Null|b: NULL|c: NULL", "Null; single_source", "NULL; confirmed"},
		{`"values":"one"`, "a: -", "-; single_source", "-; single_source"},
		{`"type":"number"`, "a: -", "unknown; single_source", "-; single_source"},
		{`"type":"code"`, "a: B|b: -|c: -", "-; disputed", "-; disputed"},
		{`"type":"boolean"`, "a: Y|b: Y|c: 1|d: true", "Y; confirmed", "Y; disputed"},
		{`"values":"one"`, "a: Y|b: Y|c: true", "Y; disputed", "Y; disputed"},
		{`"values":"one"`, "a: 1,200 seats|b: 1,200 seats|c: 1200 seats", "1,200 seats; confirmed", "1,200 seats; disputed"},
		{`"type":"number","tolerance":"1"`, "a: 12 seats|b: 12 seats|c: 13 seats", "12 seats; confirmed", "12 seats; disputed"},
	} {
		rules := described(t, c.fields)
		for version, want := range map[int]string{lens.RulesV7: c.today, lens.RulesV6: c.inVersion6} {
			rules.Version = version
			if got := ruled(rules, judged(t, "skeptic", story(t, c.claims), rules).Judgement); got != want {
				t.Errorf("%s {%s} by version %d: %q, want %q", c.claims, c.fields, version, got, want)
			}
		}
	}
}

func TestTimesAndTheirDaysFromVersion8On(t *testing.T) {
	rules := described(t, `"type":"date"`)
	for _, c := range []struct {
		one, other        string
		today, inVersion7 bool
	}{
		{"2024-06-30T21:00:00-07:00", "2024-06-30", true, false},
		{"2024-06-30T21:00:00-07:00", "2024-06", true, false},
		{"2024-06-30T21:00:00-07:00", "2024-07-01", false, true},
		{"2024-06-30T21:00:00-07:00", "2024-07-01T04:00:00Z", true, true},
		{"2024-06-30 21:00:00-07", "2024-07-01 04:00 UTC", true, false},
		{"2024-07-01T00:00:00+02:00", "2024-06-30T22:00:00Z", true, false},
		{"2024-07-01T00:00:00Z", "2024-06-30T20:00:00-04:00", true, true},
		{"2024-07-01T00:00:00+02:00", "2024-07-01", true, true},
		{"2024-07-01T09:00:00+02:00", "2024-07-01T09:00:00Z", false, false},
	} {
		for version, want := range map[int]bool{lens.RulesV8: c.today, lens.RulesV7: c.inVersion7} {
			rules.Version = version
			for _, claims := range []string{"a: " + c.one + "|b: " + c.other, "a: " + c.other + "|b: " + c.one} {
				got := ruled(rules, judged(t, "skeptic", story(t, claims), rules).Judgement)
				if strings.HasSuffix(got, "tied") == want {
					t.Errorf("%s by version %d: %q, but agreement should be %t", claims, version, got, want)
				}
			}
		}
	}
}
