package index

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

// checkOtherClaims holds WalkOthers against a scan, for each signer of a claim.
func checkOtherClaims(t rapid.TB, v *View, a *assertion.Assertion) {
	hashes := func(claims []*assertion.Claim, err error) (all []assertion.Hash) {
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range claims {
			all = append(all, c.Hash)
		}
		return all
	}
	for _, signature := range a.Signatures {
		scanned, _, _, err := v.Claims(assertion.Filter{Subject: a.Subject, Predicate: a.Predicate, Agent: &signature.AgentID}, 1000, 1000)
		want := hashes(slices.DeleteFunc(scanned, func(c *assertion.Claim) bool { return c.Object == a.Object }), err)
		const enough = 12
		var walked []*assertion.Claim
		err = v.WalkOthers(a, signature.AgentID, 1000, func(c *assertion.Claim) bool {
			walked = append(walked, c)
			return len(walked) < enough
		})
		if diff := cmp.Diff(want[:min(len(want), enough)], hashes(walked, err)); diff != "" {
			t.Fatalf("other claims of %s: %s", signature.AgentID, diff)
		}
	}
}

func TestOtherClaimsAreFoundBySourceWhileThereAreFew(t *testing.T) {
	s := newLedger(t)
	for i := range fewSources + 2 {
		a := claimOf(i%3, float64(i%4))
		a.SourceHash, a.Timestamp = assertion.Hash{1, byte(i)}, a.Timestamp-uint64(i*7%5)
		s.put(a, "")
		s.view(func(v *View) {
			checkOtherClaims(t, v, a)
			said, complete, err := v.statementsOf(question(a.Subject, a.Predicate), a.Signatures[0].AgentID)
			if err != nil || complete != (i < fewSources) || complete && len(said) != i/3+1 {
				t.Fatalf("%d sources: %d statements, complete %v, %v", i+1, len(said), complete, err)
			}
		})
	}
}
