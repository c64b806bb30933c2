package ingest_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

func TestALongHistoryIsReadOnlyUntilALateClaimIsKnownToBeReplaced(t *testing.T) {
	for name, c := range map[string]struct {
		source  byte
		leftOut bool
	}{
		"its own source has replaced it": {0, false},
		"another source lies in between": {1, true},
	} {
		f, readings := stuckMeter(t)
		var between []assertion.Entry
		for second := range uint64(1100) {
			between = append(between, expirytest.Update("tank", 5, dayOf(15)+second, func(a *assertion.Assertion) { a.SourceHash[0] += c.source }))
		}
		f.holds(between...)

		deep := expirytest.Update("tank", 6, dayOf(12))
		f.holds(deep, retracts("writer", deep))
		late := expirytest.Update("tank", 6, readings[11].Timestamp)

		response, err := f.batchOf(ingest.Request{NoHints: true}, late)
		f.must(err)
		if r := response.Results[0]; isExpired(r.Status, r.Counts, r.WhyNot) != c.leftOut {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
