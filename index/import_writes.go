package index

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// A step of an import goes through three files. import_judge.go loads what is known, import_rules.go decides, and this
// file writes the outcome.
//
// For example, the source S has the claim C, and the import I finds that the file no longer has it. These are the
// lookups that three steps at the positions 1 to 3 change, apart from those that find every step (stepLookups):
//
//	1. G, a list of what is gone, names C.
//	     Nothing changes, and C still counts.
//	2. E, the edition of 1 May, names G.
//	     + aboutEdition        S 2
//	     + aboutActiveEdition  S 2 → no takeover
//	     + aboutNamedStep      G 2
//	     + aboutVisibility     C 2 → hidden from 1 May
//	     C is stored as superseded and marked as withdrawn (withdrawn.go), and no other edition may name G.
//	3. An undo names E.
//	     - aboutActiveEdition  S 2
//	     + aboutNamedStep      E 3
//	     + aboutVisibility     C 3 → shown from 1 May
//	     C counts again, also as of May. The other keys stay, for views of what was known at position 2.

// recordedStep is a step of an import as it was committed.
type recordedStep = assertion.Recorded[*assertion.ImportStep]

// asStep returns an entry as a step, and reports whether it is one.
func asStep(e recordedEntry) (recordedStep, bool) {
	step, ok := e.Entry.(*assertion.ImportStep)
	return recordedStep{Entry: step, Commit: e.Commit, Authority: e.Authority}, ok
}

// stepLookups are the keys by which a step is found.
func stepLookups(e *assertion.ImportStep, s seq) [][]byte {
	keys := [][]byte{
		signedKey(e.Hash(), s), lookup(aboutSteps, s[:]), lookup(aboutImport, e.Import[:], s[:]), lookup(aboutImportsOf, e.Source[:], s[:]),
		lookup(aboutImportOf, e.Import[:], e.Source[:], s[:]),
	}
	if e.Last {
		keys = append(keys, lookup(aboutImportEnd, e.Import[:], s[:]))
	}
	switch e.Action {
	case assertion.ImportEdition:
		keys = append(keys, append(teamEditionsPrefix(aboutEdition, e.Source, e.Team), s[:]...))
		for _, gone := range e.Hashes {
			keys = append(keys, lookup(aboutNamedStep, gone[:], s[:]))
		}
	case assertion.ImportUndo:
		for _, undone := range e.Hashes {
			keys = append(keys, lookup(aboutNamedStep, undone[:], s[:]))
		}
	}
	return keys
}

// visibilityChange records that a step of an import has withdrawn a claim or brought it back. It is stored below
// aboutVisibility, and counts like a supersession.
type visibilityChange struct {
	at    seq // of the step
	hides bool
	// from is the time from which the change counts for as_of. An undo takes that of what it reverses,
	// so that the import leaves no trace in the answers about any time.
	from uint64
}

func (t visibilityChange) encode() []byte {
	hides := byte(0)
	if t.hides {
		hides = 1
	}
	return binary.BigEndian.AppendUint64([]byte{hides}, t.from)
}

func decodeVisibilityChange(k, value []byte) (t visibilityChange, err error) {
	if len(value) != 9 {
		return t, fmt.Errorf("%w: the value of %x has no known form", ErrCorrupt, k)
	}
	t.at, err = seqAtEnd(k)
	t.hides, t.from = value[0] == 1, binary.BigEndian.Uint64(value[1:])
	return t, err
}

// applyStep lets a step take effect. In a slice, the publisher withdraws or restores its claims afterwards.
func (b *Batch) applyStep(step recordedStep) error {
	if err := b.noteRecorded(step.Entry.Import); err != nil {
		return err
	}

	if step.Entry.Action == assertion.ImportEdition {
		if err := b.activateEdition(step); err != nil {
			return err
		}
	}

	if step.Commit.Offset >= sliceOffset {
		return nil
	}
	_, err := b.changeVisibilityFrom(step, new(listCursor), new(math.MaxInt))
	return err
}

// noteRecorded takes a plain import that has got a step off the list of unfinished ones.
func (b *Batch) noteRecorded(id assertion.Hash) error {
	s, err := b.db.readStage(b.readable, id)
	if err != nil {
		return err
	}
	if s == nil || s.State != cluster.Unstaged {
		return nil
	}
	return b.readable.Delete(lookup(aboutUnfinished, id[:]), nil)
}

// listCursor names the next claim that a step withdraws or restores: the index of its list, and its index in that
// list.
type listCursor struct{ List, Claim int }

// nextList moves to the first claim of the following list.
func (c *listCursor) nextList() { *c = listCursor{List: c.List + 1} }

// visibilityWriter withdraws or restores the claims of one step.
type visibilityWriter struct {
	batch *Batch
	step  recordedStep
	// undone is the action that the step reverses, if it is an undo.
	undone assertion.ImportAction
	// cursor and budget belong to the caller, who may continue in a later slice.
	cursor *listCursor
	budget *int
}

// changeVisibilityFrom withdraws or restores the claims that a step bears on, from a cursor on and within a budget of
// work. It reports whether it has come to the end.
func (b *Batch) changeVisibilityFrom(step recordedStep, cursor *listCursor, budget *int) (done bool, err error) {
	w := visibilityWriter{batch: b, step: step, cursor: cursor, budget: budget}
	switch step.Entry.Action {
	case assertion.ImportRestored:
		return w.writeList(step)
	case assertion.ImportEdition:
		return w.writeEdition(step.Entry)
	case assertion.ImportUndo:
		return w.writeUndo()
	}
	return true, nil
}

// writeUndo goes through the claims of the step that is undone. An edition stays active until that is finished.
func (w *visibilityWriter) writeUndo() (done bool, err error) {
	target, err := w.batch.loadNamedStep(w.step.Entry, w.step.Entry.Hashes[0])
	if err != nil {
		return false, err
	}
	if target == nil || target.Entry.Action == assertion.ImportRepeated {
		return true, nil
	}

	w.undone = target.Entry.Action
	if w.undone != assertion.ImportEdition {
		return w.writeList(*target)
	}

	done, err = w.writeEdition(target.Entry)
	if err != nil {
		return false, err
	}
	if !done {
		return false, nil
	}
	return true, w.batch.readable.Delete(activeEditionKey(target.Entry, target.Commit.Position), nil)
}

// writeEdition goes through the lists that an edition names.
func (w *visibilityWriter) writeEdition(edition *assertion.ImportStep) (bool, error) {
	for w.cursor.List < len(edition.Hashes) {
		list, err := w.batch.loadNamedStep(edition, edition.Hashes[w.cursor.List])
		if err != nil {
			return false, err
		}
		if list == nil { // it was erased or voided since
			w.cursor.nextList()
			continue
		}

		done, err := w.writeList(*list)
		if err != nil {
			return false, err
		}
		if !done {
			return false, nil
		}
	}
	return true, nil
}

// writeList goes through as many claims of a list as the budget allows, and at least one.
func (w *visibilityWriter) writeList(list recordedStep) (done bool, err error) {
	rest := list.Entry.Hashes[w.cursor.Claim:]
	count := min(len(rest), max(*w.budget/costPerRewrite, 1))
	w.cursor.Claim += count
	*w.budget -= count * costPerRewrite

	if err := w.batch.walkListedClaims(list, rest[:count], w.writeClaim); err != nil {
		return false, err
	}
	if count < len(rest) {
		return false, nil
	}

	w.cursor.nextList()
	return true, nil
}

func (w *visibilityWriter) writeClaim(s *storedClaim, owned bool) error {
	if !owned {
		return nil
	}
	last, err := w.batch.currentVisibilityChange(s)
	if err != nil {
		return err
	}

	change := nextVisibility(w.step, w.undone, &s.claim, last)
	if change == nil {
		return nil
	}

	overtaken, err := w.batch.isOvertaken(w.step, s)
	if err != nil {
		return err
	}
	if overtaken {
		return nil
	}

	if err := w.batch.readable.Set(lookup(aboutVisibility, s.claim.Hash[:], change.at[:]), change.encode(), nil); err != nil {
		return err
	}
	if err := w.batch.setSuperseded(s, change.hides); err != nil || !change.hides {
		return err
	}
	return w.batch.markWithdrawn(s.seq, w.step.Commit.Index)
}

// logOrderFormat is the first cluster version in which a slice leaves a claim to the records that follow its step.
const logOrderFormat = 10

// isOvertaken reports whether a record after a step has hidden or restored a claim. That can happen between the slices
// of a publication. The later record must then decide, as it does in views of the past, which go by positions.
func (b *Batch) isOvertaken(step recordedStep, s *storedClaim) (overtaken bool, err error) {
	if b.head.format < logOrderFormat || step.Commit.Offset < sliceOffset || !s.claim.Superseded && !s.stateChanged {
		return false, nil
	}

	last, err := b.newestVisibilityChange(s.claim.Hash)
	if err != nil {
		return false, err
	}
	if last != nil && last.at.position().Compare(step.Commit.Position) > 0 {
		return true, nil
	}

	err = b.walkSupersessions(s.claim.Hash, func(byHand recordedEntry, _ bool) {
		overtaken = byHand.Commit.Compare(step.Commit.Position) > 0
	})
	return overtaken, err
}

// currentVisibilityChange returns a claim's latest change by an import, or nil if a supersession has come since.
func (b *Batch) currentVisibilityChange(s *storedClaim) (last *visibilityChange, err error) {
	if !s.claim.Superseded && !s.stateChanged {
		return nil, nil
	}

	last, err = b.newestVisibilityChange(s.claim.Hash)
	if err != nil {
		return nil, err
	}
	if last == nil {
		return nil, nil
	}

	at := last.at.position()
	err = b.walkSupersessions(s.claim.Hash, func(byHand recordedEntry, _ bool) {
		if byHand.Commit.Compare(at) > 0 {
			last = nil
		}
	})
	return last, err
}

// newestVisibilityChange returns a claim's latest change by a step that is not void, or nil.
func (b *Batch) newestVisibilityChange(claim assertion.Hash) (last *visibilityChange, err error) {
	err = b.walkPrefix(lookup(aboutVisibility, claim[:]), func(k, value []byte) error {
		change, err := decodeVisibilityChange(k, value)
		if err != nil {
			return err
		}

		if b.head.keys != nil {
			step, err := b.db.entryAt(b.readable, change.at)
			if err != nil {
				return err
			}
			if b.head.keys.Voids(step.Entry, step.Commit.Position) {
				return nil
			}
		}

		last = &change
		return nil
	})
	return last, err
}
