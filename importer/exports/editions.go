package exports

import (
	"context"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
)

// editions knows which of an export must be sent among its claims. An edition covers what its signer has
// said on its source earlier in the log, so the later claims must not be sent before it.
type editions struct {
	// lastClaims has the log index of the last claim of each source.
	lastClaims map[assertion.Hash]uint64
	// waiting are the positions of the editions that such a claim follows, and that the import has not reached yet.
	waiting []assertion.Position
}

// note is called with the records of the file, which has all claims before the first edition.
func (e *editions) note(r *export.Record) {
	switch entry := r.Entry.(type) {
	case *assertion.Assertion:
		e.lastClaims[entry.SourceHash] = r.Commit.Index
	case *assertion.ImportStep:
		if entry.Action == assertion.ImportEdition && e.lastClaims[entry.Source] > r.Commit.Index {
			e.waiting = append(e.waiting, r.Commit.Position)
		}
	}
}

// end is the position behind the last edition that waits, or zero.
func (e *editions) end() assertion.Position {
	if len(e.waiting) == 0 {
		return assertion.Position{}
	}
	return behind(e.waiting[len(e.waiting)-1])
}

func behind(p assertion.Position) assertion.Position {
	return assertion.Position{Index: p.Index, Offset: p.Offset + 1}
}

// sendEditionsBefore sends the waiting editions of the log entries before an index. Each follows the claims, decisions,
// supersessions and steps that it followed in the original log.
func (r *run) sendEditionsBefore(ctx context.Context, index uint64) error {
	e := r.editions
	for len(e.waiting) > 0 && e.waiting[0].Index < index {
		next := e.waiting[0]
		e.waiting = e.waiting[1:]

		if err := r.flushClaims(ctx); err != nil {
			return err
		}
		if err := r.sendDecisionsBefore(ctx, next); err != nil {
			return err
		}
		if err := r.sendHidingBefore(ctx, behind(next)); err != nil {
			return err
		}
	}
	return nil
}
