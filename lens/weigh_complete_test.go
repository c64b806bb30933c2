package lens_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

func TestACompleteStatementReplacesEarlierValues(t *testing.T) {
	begun := "from=" + time.Unix(int64(at-3*aDay), 0).UTC().Format(time.DateOnly)
	for _, c := range []struct{ fields, claims, today, inVersion6 string }{
		{many, "a 9d: x + y + z|a complete: x + y", "x,y", "x,y,z"},
		{many, "a: x|a: y|a complete: z", "z", "x,y,z"},
		{many, "a 9d: x|a 5d complete: y|a: z", "y,z", "x,y,z"},
		{many, "a: x|a 9d complete: y", "x,y", "x,y"},
		{many, "a 9d: x|a 5d: x|a complete: unknown", "unknown", "x"},
		{many, "a 9d: x|b 9d: y|a complete: unknown", "y", "x,y"},
		{many, "a by=ann 9d: x|a by=ben complete: y", "x,y", "x,y"},
		{many, "a 9d: not x|a complete: y", "not x,y", "not x,y"},
		{many, "a 9d: x|a complete: not y", "not y,x", "not y,x"},
		{many, "a 9d: x|a complete until=2001: y", "x", "x"},
		{many, "a 20d: w|a 9d " + begun + ": x|a 5d complete: y", "x,y", "w,x,y"},
		{many, "a 9d complete " + begun + ": x|a 5d complete: y", "x", "x,y"},
		{many, "a 9d complete " + begun + ": x|a 5d complete " + begun + ": y", "y", "x,y"},
		{many, "a 9d " + begun + ": x|a complete: y", "y", "x,y"},
		{"", "a 9d " + begun + ": x|a 5d complete: y", "x", "x"},
		{"", "a apart: x|a complete: y", "y", "x,y"},
	} {
		claims, rules := story(t, c.claims), described(t, c.fields)
		for version, want := range map[int]string{lens.RulesV7: c.today, lens.RulesV6: c.inVersion6} {
			rules.Version = version
			var shown []string
			for _, v := range judged(t, "skeptic", claims, rules).Judgement.Shown {
				shown = append(shown, rules.Words(v))
			}
			slices.Sort(shown)
			if got := strings.Join(shown, ","); got != want {
				t.Errorf("%s {%s} by version %d: %q, want %q", c.claims, c.fields, version, got, want)
			}
			if diff := preparedDiffers(t, "skeptic", claims, new(lens.Prepared).With(nil, claims, nil), rules); diff != "" {
				t.Errorf("%s from prepared claims:\n%s", c.claims, diff)
			}
		}
	}
}

// The rule is tested on every pair of sources, which the lens avoids by pruning its updates.
func TestAValueOvertakesWhenItIsStatedLateEnough(t *testing.T) {
	type run struct{ value, began, last int } // in quarters of a day ago
	rapid.Check(t, func(t *rapid.T) {
		runs := make([]run, rapid.IntRange(2, 8).Draw(t, "sources"))
		var lines []string
		for i := range runs {
			r := run{value: rapid.IntRange(1, 2).Draw(t, "value"), began: rapid.IntRange(0, 10).Draw(t, "began")}
			r.last = rapid.IntRange(0, r.began).Draw(t, "last")
			runs[i] = r
			for _, age := range []int{r.began, r.last} {
				lines = append(lines, fmt.Sprintf("s%d %vd: %d", i, float64(age)/4, r.value))
			}
		}
		claims, rules := told(t, lines...), described(t, changes)

		for _, rules.Version = range []int{lens.RulesV6, lens.RulesV7} {
			in := weigh(claims, rules)
			current := slices.Collect(in.Current())
			for i, old := range runs {
				overtaken := slices.ContainsFunc(runs, func(r run) bool {
					if rules.Version == lens.RulesV6 {
						r.last = r.began
					}
					return r.value != old.value && r.began < old.last && r.last <= old.last-4
				})
				counts := slices.ContainsFunc(current, func(c *assertion.Claim) bool { return c.SourceHash == claims[2*i].SourceHash })
				if counts == overtaken {
					t.Fatalf("%q by version %d: s%d counts: %v", lines, rules.Version, i, counts)
				}
			}
			if diff := preparedDiffers(t, "skeptic", claims, new(lens.Prepared).With(nil, claims, nil), rules); diff != "" {
				t.Fatalf("%q from prepared claims:\n%s", lines, diff)
			}
		}
	})
}
