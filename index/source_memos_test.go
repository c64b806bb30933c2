package index

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAViewRemembersABoundedNumberOfRetractions(t *testing.T) {
	v := newLedger(t).viewAt(1)
	for i := range maxRememberedEditions + 1 {
		_, err := v.isRetracted(assertion.Hash{byte(i), byte(i >> 8)})
		succeed(t, err)
	}
	if len(v.retracted) > maxRememberedEditions {
		t.Errorf("it remembers %d sources", len(v.retracted))
	}
}
