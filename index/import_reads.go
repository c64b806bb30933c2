package index

import (
	"errors"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
)

// SourceName returns the text that a source's hash was made from, or "" if no description has it.
// Unlike a title, it cannot be changed.
func (v *View) SourceName(source assertion.Hash) (name string, err error) {
	name, known := v.sourceNames[source]
	if known {
		return name, nil
	}
	err = v.Descriptions(source, func(d assertion.Recorded[*assertion.Source]) (bool, error) {
		name = d.Entry.HashedName()
		return name == "", nil
	})
	if err != nil {
		return "", err
	}
	if v.sourceNames == nil || len(v.sourceNames) >= maxRememberedEditions {
		v.sourceNames = map[assertion.Hash]string{}
	}
	v.sourceNames[source] = name
	return name, nil
}

// undone reports whether an undo names a step.
func (v *View) undone(step assertion.Hash) (bool, error) {
	_, found, err := v.latest(lookup(aboutNamedStep, step[:]))
	return found, err
}

// Imports visits the ids of imports, by their first step and the newest first, until visit returns
// false. With a source it visits those that have a step on it. before, if not nil, is a position
// that was visited, and the walk continues behind it.
func (v *View) Imports(source *assertion.Hash, before *assertion.Position, visit func(id assertion.Hash, at assertion.Position) (bool, error)) error {
	prefix := lookup(aboutSteps)
	if source != nil {
		prefix = lookup(aboutImportsOf, source[:])
	}
	var id assertion.Hash // of the last step, whose import begins at first
	var first assertion.Position
	later := map[seq]bool{}
	return walkBackwardsExcept(v, prefix, before, later, func(step recordedStep) (bool, error) {
		if step.Entry.Import != id || first.Index == 0 {
			id = step.Entry.Import
			err := v.ImportSteps(id, source, assertion.Position{}, func(s recordedStep) bool {
				first = s.Commit.Position
				return false
			})
			if err != nil {
				return false, err
			}

			if step.Commit.Position != first {
				if err := v.addStepsAfter(later, id, source, first); err != nil {
					return false, err
				}
			}
		}
		if step.Commit.Position != first {
			return true, nil
		}
		return visit(id, first)
	})
}

// addStepsAfter adds the sequences of an import's steps behind a position to a set. It reads no step, since those are large.
func (v *View) addStepsAfter(steps map[seq]bool, id assertion.Hash, source *assertion.Hash, after assertion.Position) error {
	prefix, past := lookup(aboutImport, id[:]), newSeq(after)
	if source != nil {
		prefix = lookup(aboutImportOf, id[:], source[:])
	}

	return v.db.walkGroupsFrom(v.snapshot, prefix, slices.Concat(prefix, past[:], zero), seqLen, func(k, _ []byte) (bool, error) {
		s, err := seqAtEnd(k)
		steps[s] = true
		return false, err
	})
}

// ImportEnded reports whether an import has its last step.
func (v *View) ImportEnded(id assertion.Hash) (bool, error) {
	_, found, err := v.latest(lookup(aboutImportEnd, id[:]))
	return found, err
}

// ImportSteps visits the steps of an import after a position, in log order, until visit returns
// false. With a source, it visits only those on that source.
func (v *View) ImportSteps(id assertion.Hash, source *assertion.Hash, after assertion.Position, visit func(recordedStep) bool) error {
	prefix, past := lookup(aboutImport, id[:]), newSeq(after)
	if source != nil {
		prefix = lookup(aboutImportOf, id[:], source[:])
	}
	return v.db.walkGroupsFrom(v.snapshot, prefix, slices.Concat(prefix, past[:], zero), seqLen, func(k, _ []byte) (bool, error) {
		s, err := seqAtEnd(k)
		if err != nil {
			return false, err
		}
		step, known, err := entryOf[*assertion.ImportStep](v, s)
		if err == nil && known && !visit(step) {
			err = errStop
		}
		return false, err
	})
}

// visibilityChangesOf returns how imports have withdrawn and restored a claim, each as a supersession that has
// the hash of its step and no signature.
func (v *View) visibilityChangesOf(claim assertion.Hash) (out []assertion.Recorded[*assertion.Supersession], err error) {
	prefix := lookup(aboutVisibility, claim[:])
	if v.certainlyLacks(prefix) {
		return nil, nil
	}
	err = v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, value []byte) (bool, error) {
		t, err := decodeVisibilityChange(k, value)
		if err != nil {
			return false, v.db.checkCorruption(err)
		}
		step, known, err := entryOf[*assertion.ImportStep](v, t.at)
		if !known {
			return false, err
		}
		hash, e := step.Entry.Hash(), step.Entry
		s := &assertion.Supersession{Superseded: claim, Type: assertion.Restores, AgentID: e.AgentID, Timestamp: t.from, ErasedHash: &hash}
		if t.hides {
			s.Type = assertion.Retracts
		}
		s.Reason = "it was imported again"
		switch e.Action {
		case assertion.ImportEdition:
			s.Reason = "it is not in the source's edition of " + time.Unix(int64(e.Timestamp), 0).UTC().Format(time.DateOnly)
		case assertion.ImportUndo:
			s.Reason = "an import was undone"
		}
		out = append(out, assertion.Recorded[*assertion.Supersession]{Entry: s, Commit: step.Commit, Authority: step.Authority})
		return false, nil
	})
	return out, err
}

// WalkWithdrawnOrRestored visits the claims that a step may have withdrawn or restored.
func (v *View) WalkWithdrawnOrRestored(step *assertion.ImportStep, visit func(*assertion.Claim)) error {
	if effects.OnlyLists(step) {
		return nil
	}
	return v.WalkListed(step, visit)
}

// WalkListed visits the claims that a step lists, or that the steps list which it names.
func (v *View) WalkListed(step *assertion.ImportStep, visit func(*assertion.Claim)) error {
	for _, h := range step.Hashes {
		if step.Action == assertion.ImportEdition || step.Action == assertion.ImportUndo {
			named, err := v.NamedStep(h)
			if named != nil {
				err = v.WalkListed(named, visit)
			}
			if err != nil {
				return err
			}
		} else if c, err := v.Get(h); err == nil {
			visit(c)
		} else if !errors.Is(err, cluster.ErrNotFound) && !errors.Is(err, cluster.ErrErased) {
			return err
		}
	}
	return nil
}

// NamedStep returns the step of a hash, or nil.
func (v *View) NamedStep(h assertion.Hash) (*assertion.ImportStep, error) {
	found, known, err := v.latest(lookup(aboutHash, h[:]))
	if step, ok := found.Entry.(*assertion.ImportStep); ok && known {
		return step, nil
	}
	return nil, err
}
