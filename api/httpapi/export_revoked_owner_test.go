package httpapi_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// A cosigner owns a claim once its first signer is revoked, but an import sends the revocation last.
func TestAnImportKeepsWhatTheCosignerOfARevokedKeyHasDone(t *testing.T) {
	stated := func(signer string) *assertion.Assertion {
		return signed(claim(func(a *assertion.Assertion) { a.Subject = "Kiln" }), signer)
	}
	hash := stated("thief").ContentHash()
	deprecated := claim(func(a *assertion.Assertion) {
		a.Subject, a.ParentHash, a.Lifecycle = "Kiln", &hash, assertion.Deprecated
	})

	for name, change := range map[string]assertion.Entry{"a transition": signed(deprecated, "ben"), "a retraction": retraction("ben", hash)} {
		t.Run(name, func(t *testing.T) {
			revocation := &assertion.Revocation{AgentID: claimtest.Agent("thief"), Timestamp: now, After: &assertion.LogPoint{}}
			origin := waryNode(t, true)
			origin.record(stated("thief"))
			origin.record(stated("ben"))
			origin.record(&assertion.Admitted{Entry: revocation, Admission: assertion.Admission{Authority: "root"}})
			origin.record(change)

			for _, authenticates := range []bool{true, false} {
				fresh := imported(t, t, origin, "", authenticates, 500)
				sameAnswers(t, origin, fresh, "/v1/answer?subject=Kiln&predicate=nausea_rate")
			}
		})
	}
}
