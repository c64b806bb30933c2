package lens_test

import (
	"testing"

	"github.com/stemedb/stemedb/lens"
)

// todayAndBefore says the answers that a lens gives by today's rules and by those of version 4. Prepared claims must give the same.
func todayAndBefore(t *testing.T, name string, rules lens.Rules, lines string) (today, before string) {
	t.Helper()
	claims, answers := story(t, lines), map[int]string{}
	for _, rules.Version = range []int{lens.RulesV4, lens.RulesV6} {
		answers[rules.Version] = ruled(rules, judged(t, name, claims, rules).Judgement)
		if diff := preparedDiffers(t, name, claims, new(lens.Prepared).With(nil, claims, nil), rules); diff != "" {
			t.Errorf("%s by version %d, from prepared claims:\n%s", lines, rules.Version, diff)
		}
	}
	return answers[lens.RulesV6], answers[lens.RulesV4]
}

func TestNotReportedIsNoValue(t *testing.T) {
	for _, c := range []struct{ fields, claims, today, before string }{
		{mg, "a: 15|b: not_reported|c: not_reported", "15 mg; single_source", "not_reported; disputed"},
		{"", "a: 15|b: N/A|c: n/a|d: no data", "15; single_source", "N/A; disputed"},
		{"", "b: N/A|c: no data|d: unknown", "unknown; confirmed", "N/A or no data; tied"},
		{many, "a: gout|b: no data", "gout; single_source", "gout, no data; single_source"},
		{changes, "a 9d: 15|b: N/A", "15; single_source", "N/A; leading"},
		{"", "a: soy + nuts|b: N/A", "soy, nuts; single_source", "N/A or (soy, nuts); tied"},
		{"", "a: 15|b: none|c: none", "none; disputed", "none; disputed"},
		{`"type":"text"`, "a: 15|b: N/A|c: N/A", "15; single_source", "N/A; disputed"},
		{`"type":"code"`, "a: 15|b: N/A|c: N/A", "N/A; disputed", "N/A; disputed"},
	} {
		if today, before := todayAndBefore(t, "skeptic", described(t, c.fields), c.claims); today != c.today || before != c.before {
			t.Errorf("%s {%s}: %q and before %q, want %q and %q", c.claims, c.fields, today, before, c.today, c.before)
		}
	}
	if got, _ := todayAndBefore(t, "skeptic", preferring(t, "", "a", "b"), "a: N/A|b: 2"); got != "2; single_source; by b" {
		t.Errorf("a preferred source that says N/A gives %s", got)
	}
}
