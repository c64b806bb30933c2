package index

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAnErasureKeepsCountingAnOwnerlessClaimOfItsBatch(t *testing.T) {
	s := newLedger(t)
	ownerless, erased, later := claimOf(0, 1), claimOf(0, 2), claimOf(0, 3)
	ownerless.Signatures = []assertion.Signature{{Version: assertion.SignatureV2}}

	s.inBatch(func(b *Batch, c assertion.Commit) error {
		for _, e := range []assertion.Entry{ownerless, erased, &assertion.Erasure{ID: "e1", Reason: "a test", Claims: []assertion.Hash{erased.ContentHash()}}} {
			applyOne(t, b, operation{e: e, c: c})
			c.Offset++
		}
		return nil
	})
	s.store(later)

	claims, _, err := s.viewAt(0).Newest(later.Subject, later.Predicate, 10, 10)
	if len(claims) != 2 || err != nil {
		t.Errorf("the question has %d claims, want 2: %v", len(claims), err)
	}
}
