package index

import (
	"cmp"
	"errors"
	"io"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// SpanOf returns where an import took effect, or nil if it has no step. Its undoing is no part of that.
func (v *View) SpanOf(id assertion.Hash) (span *cluster.Span, err error) {
	if s, err := v.Stage(id); err != nil {
		return nil, err
	} else if s != nil && s.State == cluster.Published { // both views have what others wrote between its slices
		before := v.endingBefore(s.Last.Index+1, s.Last.At)
		before.hiddenFrom = s.First.Index
		return &cluster.Span{First: s.First, Last: s.Last, Before: before, After: v.endingBefore(s.Last.Index+1, s.Last.At),
			Has: func(e *assertion.Event) bool { return e.Commit.Offset >= sliceOffset }}, nil
	}
	sources := map[assertion.Hash]bool{}
	walked := v.ImportSteps(id, nil, assertion.Position{}, func(step recordedStep) bool {
		e := step.Entry
		if e.Action == assertion.ImportUndo {
			return true
		}
		if span == nil {
			span = &cluster.Span{First: step.Commit}
		}
		span.Last, sources[e.Source] = step.Commit, true
		if e.Action == assertion.ImportAdded {
			var first *assertion.Claim
			first, err = v.firstStored(e.Hashes)
			if first != nil && first.Commit.Index < span.First.Index {
				span.First = first.Commit
			}
		}
		return err == nil
	})
	err = cmp.Or(walked, err)
	if err != nil || span == nil {
		return nil, err
	}
	span.Has = func(e *assertion.Event) bool {
		if step, ok := e.Entry.(*assertion.ImportStep); ok {
			return step.Import == id
		}
		claim := e.Stated()
		return claim != nil && sources[claim.SourceHash]
	}
	after := v.endingBefore(span.Last.Index+1, span.Last.At)
	if span.Last.Offset >= sliceOffset { // the step may have gone on turning claims in a later second
		after.hiddenFrom = 0
	}
	span.Before, span.After = v.endingBefore(span.First.Index, span.Last.At), after
	return span, nil
}

// firstStored returns the first of some claims that is stored, or nil.
func (v *View) firstStored(claims []assertion.Hash) (*assertion.Claim, error) {
	for _, h := range claims {
		if c, err := v.Get(h); !errors.Is(err, cluster.ErrNotFound) {
			return c, err
		}
	}
	return nil, nil
}

// endingBefore returns a view of what was committed up to a time and before a log index.
func (v *View) endingBefore(index, at uint64) *View {
	past := &View{db: v.db, snapshot: v.snapshot, head: v.head, end: index}
	past.KnownAt(at)
	return past
}

// Past returns a view of what was committed up to a time and up to a log index, of which MaxUint64 is no bound.
// It is to be closed first.
func (v *View) Past(at, index uint64) io.Closer {
	if index == math.MaxUint64 {
		return v.endingBefore(0, at)
	}

	past := v.endingBefore(index+1, at)
	first, err := v.firstSliceEndingFrom(spanByIndex, index+1) // a publication may end later in the same second
	past.hiddenFrom = first.Index
	if err != nil {
		past.knownAtErr = new(err)
	}
	return past
}

// isPastEnd reports whether a position lies behind the end of a view of the past.
func (v *View) isPastEnd(p assertion.Position) bool { return v.end != 0 && p.Index >= v.end }
