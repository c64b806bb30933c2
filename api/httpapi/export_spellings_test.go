package httpapi_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAPartialExportHasTheAliasesOfOtherSpellingsOfItsValues(t *testing.T) {
	for _, predicate := range []string{"", claim().Predicate} {
		origin := waryNode(t, true)
		origin.record(signed(claim(func(a *assertion.Assertion) { a.Object = assertion.Text("seldom") }), "ann"),
			&assertion.Alias{Name: "Seldom", Canonical: "Rare", Predicate: predicate})
		sameAnswers(t, origin, imported(t, t, origin, "?"+askNausea, true, 500), "/v1/answer?"+askNausea)
	}
}
