package changes_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestADiffFollowsAnAliasToOtherSpellingsOfItsValue(t *testing.T) {
	for _, spelled := range []string{"Gand", "gand"} {
		f := querytest.Empty(t)
		f.Write(querytest.Says("loft", "city", spelled, "lease"), querytest.Says("barn", "city", "Liege", "lease"))

		got := diffOf(f, "", &assertion.Alias{Name: "Gand", Canonical: "Ghent"}).Questions
		if len(got) != 1 || got[0].After.Answer.Text != "Ghent" {
			t.Errorf("the diff of %q is %s", spelled, querytest.AsJSON(got))
		}
	}
}
