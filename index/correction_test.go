package index

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Entries from before correctionFormat apply as they did, which leaves the question without an answer.
func TestAWithdrawnClaimCorrectsNothingFromItsFormatOn(t *testing.T) {
	for format, withdraws := range map[uint16]bool{correctionFormat - 1: true, correctionFormat: false} {
		s := newLedgerAt(t, firstFormat)
		b, err := s.db.NewBatch()
		if err != nil {
			t.Fatal(err)
		}
		s.now++
		b.SetApplied(cluster.Applied{Index: 1, Term: 1, CommittedAt: s.now})
		if err := errors.Join(b.RaiseFormat(format), b.Commit()); err != nil {
			t.Fatal(err)
		}
		b.Close()

		correct := func(old, claim *assertion.Assertion) cluster.Outcome {
			return s.put(&assertion.Correction{Claim: claim, Supersessions: []*assertion.Supersession{supersede(0, old, assertion.Retracts, shelfTime)}}, "")
		}
		first, second := claimOf(0, 1), claimOf(0, 2)
		s.put(first, "")
		correct(first, second)
		outcome := correct(second, first)

		s.view(func(v *View) {
			claim, err := v.Get(second.ContentHash())
			if err != nil || outcome != cluster.Exists || claim.Superseded != withdraws {
				t.Errorf("format %d: %v, and the corrected claim is %+v (%v)", format, outcome, claim, err)
			}
		})
	}
}
