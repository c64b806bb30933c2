package index

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// recordedStep is a step of an import as it was committed.
type recordedStep = assertion.Recorded[*assertion.ImportStep]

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
	err := b.noteRecorded(step.Entry.Import)
	switch step.Entry.Action {
	case assertion.ImportAdded, assertion.ImportRepeated:
		return err
	case assertion.ImportEdition:
		err = errors.Join(err, b.activateEdition(step))
	}
	if err == nil && step.Commit.Offset < sliceOffset {
		_, err = b.changeVisibilityFrom(step, new(listCursor), new(math.MaxInt))
	}
	return err
}

// noteRecorded takes a plain import that has got a step off the list of unfinished ones.
func (b *Batch) noteRecorded(id assertion.Hash) error {
	s, err := b.db.readStage(b.readable, id)
	if s == nil || s.State != cluster.Unstaged {
		return err
	}
	return b.readable.Delete(lookup(aboutUnfinished, id[:]), nil)
}

// listCursor names the next claim that a step withdraws or restores: the index of its list, and its index in that
// list.
type listCursor struct{ List, Claim int }

// changeVisibilityFrom withdraws or restores the claims that a step bears on, from a cursor on and for as many steps
// of work as are left. It reports whether it has come to the end.
func (b *Batch) changeVisibilityFrom(step recordedStep, at *listCursor, left *int) (done bool, err error) {
	of := &step
	switch step.Entry.Action {
	case assertion.ImportGone, assertion.ImportRepeated:
		return true, nil
	case assertion.ImportUndo:
		of, err = b.namedStep(step.Entry, step.Entry.Hashes[0])
		if of == nil || of.Entry.Action == assertion.ImportRepeated {
			return true, err
		}
	}
	lists, edition := 1, of.Entry.Action == assertion.ImportEdition
	if edition {
		lists = len(of.Entry.Hashes)
	}
	for ; at.List < lists; at.List, at.Claim = at.List+1, 0 {
		list := of
		if edition {
			list, err = b.namedStep(of.Entry, of.Entry.Hashes[at.List])
		}
		if list != nil {
			part, rest := *list.Entry, list.Entry.Hashes[at.Claim:]
			part.Hashes = rest[:min(len(rest), max(*left/costPerRewrite, 1))]
			at.Claim, *left = at.Claim+len(part.Hashes), *left-costPerRewrite*len(part.Hashes)
			err = b.changeVisibility(recordedStep{Entry: &part, Authority: list.Authority}, visibilityRuleOf(step, *of))
		}
		if err != nil || list != nil && at.Claim < len(list.Entry.Hashes) {
			return false, err
		}
	}
	if edition && of != &step {
		err = b.readable.Delete(activeEditionKey(of.Entry, of.Commit.Position), nil)
	}
	return true, err
}

// changeVisibility withdraws or restores the claims that a step lists.
func (b *Batch) changeVisibility(step recordedStep, decide visibilityRule) error {
	return b.walkListedClaims(step, func(s *storedClaim, owned bool) error {
		last, err := b.currentVisibilityChange(s)
		if err != nil || !owned {
			return err
		}
		t := decide(&s.claim, last)
		if t == nil {
			return nil
		}
		if err := b.readable.Set(lookup(aboutVisibility, s.claim.Hash[:], t.at[:]), t.encode(), nil); err != nil {
			return err
		}
		return b.setSuperseded(s, t.hides)
	})
}

func (b *Batch) currentVisibilityChange(s *storedClaim) (last *visibilityChange, err error) {
	if !s.claim.Superseded && !s.stateChanged {
		return nil, nil
	}
	if last, err = b.newestVisibilityChange(s.claim.Hash); err != nil || last == nil {
		return nil, err
	}
	at := last.at.position()
	err = b.walkSupersessions(s.claim.Hash, func(byHand recordedEntry, _ bool) {
		if byHand.Commit.Compare(at) > 0 {
			last = nil
		}
	})
	return last, err
}

func (b *Batch) newestVisibilityChange(claim assertion.Hash) (last *visibilityChange, err error) {
	err = b.walkPrefix(lookup(aboutVisibility, claim[:]), func(k, value []byte) error {
		t, err := decodeVisibilityChange(k, value)
		if err == nil && b.head.keys != nil {
			step, err := b.db.entryAt(b.readable, t.at)
			if err != nil || b.head.keys.Voids(step.Entry, step.Commit.Position) {
				return err
			}
		}
		last = &t
		return err
	})
	return last, err
}
