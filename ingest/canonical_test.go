package ingest

import (
	"encoding/json"
	"math/rand/v2"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestACanonicalLineIsChargedAboutAsItsJSON(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for name, grow := range map[string]func(*assertion.Assertion){
		"plain":        func(*assertion.Assertion) {},
		"vector":       func(a *assertion.Assertion) { a.Vector = append(a.Vector, float32(r.NormFloat64()/20)) },
		"derived_from": func(a *assertion.Assertion) { a.DerivedFrom = append(a.DerivedFrom, a.SourceHash) },
		"signatures":   func(a *assertion.Assertion) { a.Signatures = append(a.Signatures, a.Signatures[0]) },
	} {
		a := claimtest.Claim(1)
		for range 60 {
			grow(a)
		}
		text, err := json.Marshal(a)
		charged := len(a.AppendLine(nil, "")) + int(jsonSurplus(a))
		if err != nil || 10*charged < 9*len(text) || 10*charged > 11*len(text) {
			t.Errorf("%s: %d bytes are charged for %d of JSON, %v", name, charged, len(text), err)
		}
	}
}
