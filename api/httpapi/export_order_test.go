package httpapi_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestAnImportedEditionDoesNotRenewALaterClaim(t *testing.T) {
	old := signed(claim(func(a *assertion.Assertion) { a.Timestamp = now - 9_000_000 }), "ann")
	edition := &assertion.ImportStep{Import: assertion.Hash{1}, Source: old.SourceHash, Action: assertion.ImportEdition, Timestamp: now, Last: true}
	edition.Sign(claimtest.Key("ann"))

	origin := waryNode(t, true)
	origin.record(&assertion.Schema{Name: old.Predicate, Values: assertion.ValuesOne, Decay: "30d"})
	origin.record(edition)
	origin.record(old)
	sameAnswers(t, origin, imported(t, t, origin, "", true, 500), "/v1/answer?"+askNausea)
}
