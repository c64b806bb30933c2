package lens_test

import "testing"

func TestAnswersSideBySide(t *testing.T) {
	for claims, want := range map[string]string{
		"a apart: x|a apart: y":                                  "x or y, tied",
		"a: x|a apart: y":                                        "x or y, tied",
		"a apart: x|a apart: x":                                  "x, single_source",
		"a apart: x|a apart: not x":                              "x or not x, tied",
		"a apart: x|a too: y":                                    "x, y, single_source",
		"a too: y":                                               "y, single_source",
		"a by=me: x|b by=me too: y|c by=me too: z":               "x, y, z, single_source",
		"a by=me too: x|b by=me too: y":                          "x, y, single_source",
		"a by=me: x|b by=me: x|c by=me too: y":                   "x, y, single_source",
		"a: x|b too: y":                                          "x or y, tied",
		"a by=me too: x|b by=me apart: y":                        "x or y, tied",
		"a by=me: x|b by=me too: y|c: x|d: x":                    "x, disputed; against y",
		"a by=me: x|b by=me sure=0.5: y|c by=me too sure=0.4: z": "x, z, disputed; against y",
	} {
		rules := described(t, "")
		if got := inShort(rules, judged(t, "skeptic", story(t, claims), rules).Judgement); got != want {
			t.Errorf("%s: %q, want %q", claims, got, want)
		}
	}
}
