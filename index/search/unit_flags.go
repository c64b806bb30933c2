package search

import (
	"context"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
)

// The documents of version 0.10 do not mark the values whose unit fails a comparison. A new formatVersion would stop
// searches and fetch all embeddings again, so the follower revises the documents in place, between its other batches.
// Version 0.10 drops the fields of the checkpoint that it does not know. The walk therefore starts over if that version
// has written to the index since.

// addUnitFlags revises the next documents that may lack the flags, and reports whether none was left.
func (f *follower) addUnitFlags(ctx context.Context) (done bool, err error) {
	var questions []assertion.Question
	var next string
	err = f.viewing(ctx, func(view *index.View) (err error) {
		done = f.at.HasUnitFlags
		if !done {
			questions, next, err = questionsAfter(view, f.at.UnitFlagsCursor, f.config.batch())
		}
		return err
	})
	if done || err != nil {
		return done, err
	}

	return false, f.update(ctx, questions, nil, func(at *checkpoint) { at.UnitFlagsCursor, at.HasUnitFlags = next, next == "" })
}

// narrowsBy reports whether the questions outside a range may be left out. An open range is that of a comparison, for
// which any document may have a stray unit until all have their flags.
func (s *Snapshot) narrowsBy(r Range) bool {
	isOpen := math.IsInf(r.Low, 0) || math.IsInf(r.High, 0)
	return !isOpen || s.hasUnitFlags()
}

func (s *Snapshot) hasUnitFlags() bool {
	at, err := decodeCheckpoint(s.stored.Note)
	return err == nil && at.HasUnitFlags
}
