package citation

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// SignersDiffer reports whether the sources that an answer lists do not all have the same signers. Only then is a reader shown them.
func SignersDiffer(a *v1.Answer) bool {
	var all []v1.Signers
	for _, value := range slices.Concat(a.Shown, a.Against, a.Compatible, a.Previously) {
		for _, source := range value.Sources {
			all = append(all, source.Signers)
		}
	}
	return len(slices.Compact(all)) > 1
}

// SignersOf returns those of a claim, as an answer has them.
func SignersOf(claim *v1.Assertion) v1.Signers {
	agents := make([]assertion.AgentID, len(claim.Signatures))
	for i := range claim.Signatures {
		agents[i] = claim.Signatures[i].AgentID
	}
	return v1.SignersOf(agents...)
}
