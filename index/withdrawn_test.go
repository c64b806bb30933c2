package index

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestNothingIsMarkedUntilEveryNodeKnowsTheMarks(t *testing.T) {
	for _, format := range []uint16{withdrawnFormat - 1, withdrawnFormat} {
		s := newImports().ledger(t)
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
