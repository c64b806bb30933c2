package lens_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

func TestWordsGiveANumberItsUnit(t *testing.T) {
	for unit, want := range map[string]string{"mg": "0.5 mg", "": "0.5", "1": "0.5"} {
		rules := lens.Rules{Description: &assertion.Predicate{Unit: unit}}
		if got := rules.Words(lens.Value{Object: assertion.Number(0.5)}); got != want {
			t.Errorf("with the unit %q: got %q, want %q", unit, got, want)
		}
	}
}
