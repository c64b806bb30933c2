package assertion_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestWhichClaimsFade(t *testing.T) {
	const year = 365 * 24 * 60 * 60
	halving, err := assertion.ParseDecay("1y")
	if err != nil {
		t.Fatal(err)
	}
	for class := range assertion.SourceClass(assertion.NumTiers) {
		for _, imported := range []bool{false, true} {
			c := &assertion.Claim{Assertion: assertion.Assertion{SourceClass: class}, Imported: imported}
			byClass, byDefault := class.EffectiveConfidence(1, 0, year), 1.0
			if class >= assertion.Community && !imported {
				byDefault = byClass
			}
			for decay, want := range map[assertion.Decay]float64{assertion.HearsayDecay(): byDefault, {}: byClass, assertion.NoDecay(): 1, halving: 0.5} {
				if got := decay.Of(c).Left(class, 1, 0, year); got != want {
					t.Errorf("%s, imported %t, with the decay %s: %g is left, want %g", class, imported, decay, got, want)
				}
				if got := decay.Left(class, 1, 0, year); !imported && got != want {
					t.Errorf("%s with the decay %s: %g is left without Of, want %g", class, decay, got, want)
				}
			}
		}
	}
	if _, err := assertion.ParseDecay(assertion.HearsayDecay().String()); err == nil {
		t.Error("a description can name a decay that nodes of version 0.3 do not know")
	}
}
