package lens_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// shownBy returns the sorted values of the answer by a version of the rules, and checks that prepared claims agree.
func shownBy(t *testing.T, version int, fields string, claims []*assertion.Claim) string {
	t.Helper()
	rules := described(t, fields)
	rules.Version = version
	if diff := preparedDiffers(t, "skeptic", claims, new(lens.Prepared).With(nil, claims, nil), rules); diff != "" {
		t.Errorf("from prepared claims:\n%s", diff)
	}

	var shown []string
	for _, v := range judged(t, "skeptic", claims, rules).Judgement.Shown {
		shown = append(shown, rules.Words(v))
	}
	slices.Sort(shown)
	return strings.Join(shown, ",")
}

func TestAnEndEndsTheFact(t *testing.T) {
	const lastWeek = "until=LAST_WEEK"
	for _, c := range []struct{ fields, claims, today, inVersion7 string }{
		{"", "a from=2001: x|a from=2001 until=2005: x", "", "x"},
		{"", "a from=2001 until=2999: x|a from=2001-01-01 until=2005: X", "", "x"},
		{"", "a: x|a until=2005: x", "", "x"},
		{"", "a from=2001: x|a until=2005: x", "", "x"},
		{changes, "a 9d: x|a until=2005: x", "", "x"},
		{many, "a: x|a: y|a until=2005: x", "y", "x,y"},
		{"", "a: x + y|a until=2005: x", "y", "x,y"},
		{"", "a from=2001: not x|a from=2001 until=2005: not x", "", "not x"},

		// Only a temporary value gives way to the one before it.
		{"", "a: w|a: x|a until=2005: x", "", "x"},
		{"", "a from=1999: w|a from=2001: x|a from=2001 until=2005: x", "", "x"},
		{many, "a: w|a complete: x|a until=2005: x", "", "x"},
		{"", "a: w|a from=2001 until=2999: x|a from=2001 until=2005: x", "w", "x"},
		{"", "a from=2005: w|a from=2001: x|a from=2001 until=2005: x", "w", "x"},

		// These end nothing.
		{"", "a 30d: x|a 20d " + lastWeek + ": x", "x", "x"},
		{"", "a from=2010: x|a from=2001 until=2005: x", "x", "x"},
		{"", "a from=2010: x|a until=2005: x", "x", "x"},
		{"", "a until=2005: x|a: x", "x", "x"},
		{"", "a: x|a until=2005: x|a: x", "x", "x"},
		{"", "a: x|a until=2005: y", "x", "x"},
		{"", "a: x|a until=2005: not x", "x", "x"},
		{"", "a: x|b until=2005: x", "x", "x"},
		{"", "a: x|a by=ben until=2005: x", "x", "x"},
		{"", "a from=2001: x|a from=2001 until=2001: x", "x", "x"},
		{"", "a from=2001: x|a from=2001 until=2005: x|a from=2001 until=2999: x", "x", "x"},
	} {
		t.Run(c.claims, func(t *testing.T) {
			claims := story(t, strings.ReplaceAll(c.claims, "LAST_WEEK", dayBefore(7)))
			for version, want := range map[int]string{lens.RulesV8: c.today, lens.RulesV7: c.inVersion7} {
				if got := shownBy(t, version, c.fields, claims); got != want {
					t.Errorf("{%s} by version %d: %q, want %q", c.fields, version, got, want)
				}
			}
		})
	}
}

func dayBefore(days uint64) string {
	return time.Unix(int64(at-days*aDay), 0).UTC().Format(time.DateOnly)
}
