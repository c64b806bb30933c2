package index

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestNothingIsMarkedUntilEveryNodeKnowsTheMarks(t *testing.T) {
	for _, format := range []uint16{withdrawnFormat - 1, withdrawnFormat} {
		x, s := newImports(), newLedgerAt(t, withdrawnFormat-1)
		s.store(x.a, x.b, x.bobs, x.elsewhere, x.added, x.first, x.gone)
		s.inBatch(func(b *Batch, _ assertion.Commit) error {
			if err := b.RaiseFormat(format); err != nil {
				return err
			}

			var state questionState
			b.head.work.hiddenFrom = 1 // as during a publication
			b.noteHidden(&state, orderKey{})
			b.head.work.hiddenFrom = 0
			if (state.hidden != nil) != (format == withdrawnFormat) {
				t.Errorf("in format %d a question has the range %v", format, state.hidden)
			}
			return errors.Join(b.markWithdrawn(seq{1}, 1), b.unmarkWithdrawn(seq{2}))
		})

		marked, err := s.db.hasPrefix(s.db.db, lookup(aboutWithdrawn))
		succeed(t, err)
		if marked != (format == withdrawnFormat) {
			t.Errorf("in format %d there are marks: %t", format, marked)
		}
	}
}

func TestAnErasureLeavesNoMarkOfAWithdrawnClaim(t *testing.T) {
	s := newImports().ledger(t)
	gone, kept := stating(0, "sku", "price", "1"), stating(0, "sku", "price", "2")
	list := importStep(0, 9, assertion.ImportGone, 0, gone)
	s.inBatch(func(b *Batch, _ assertion.Commit) error { return b.RaiseFormat(withdrawnFormat) })
	s.store(gone, kept, list)
	stored, err := s.viewAt(0).Get(gone.ContentHash())
	succeed(t, err)
	at := newSeq(stored.Commit.Position)

	s.inBatch(func(b *Batch, c assertion.Commit) error {
		edition := importStep(0, 9, assertion.ImportEdition, 0, list)
		record, _ := edition.MarshalBinary()
		b.head.work.hiddenFrom = c.Index // as during a publication
		_, _, err := b.Put(edition, record, c, assertion.Admission{Authority: "admin"})
		b.head.work.hiddenFrom = 0
		return err
	})
	marks := func() string {
		state, err := s.viewAt(0).storedState(question("sku", "price"))
		succeed(t, err)
		block, err := s.db.readWithdrawn(s.db.db, blockOf(at))
		return printed(state.hidden != nil, block.has(at[seqLen-1]), err)
	}
	expect(t, marks(), "true true")

	s.storeAs("admin", &assertion.Erasure{ID: "1", Reason: "asked for", Claims: []assertion.Hash{gone.ContentHash()}})
	expect(t, marks(), "false false")
}
