package recall_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestACorrectedLastingFactStaysFirstAndUndated(t *testing.T) {
	for _, predicate := range []string{"allergy", "allergic_to"} {
		m := newMemory(t, "ann/")
		m.Put(&assertion.Schema{Name: "allergic_to", Aliases: []string{"allergy"}, Values: assertion.ValuesOne})
		lasting := func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"stemedb:lasting":true}`) }
		old := m.update(querytest.Extracted(m.chat(400, "user: peanuts")[0], "ann/user", "allergy", "peanuts", lasting))
		m.say(300, "I meant walnuts.", predicate, "walnuts", old)
		m.say(1, "I drive a Volvo.", "car", "Volvo")

		lines := sectionOf(m.context("dinner", 30), "facts").Lines
		if want := "user " + predicate + " = walnuts"; len(lines) != 2 || lines[0].Text != want {
			t.Errorf("the facts are %v, want %q first", lines, want)
		}
	}
}
