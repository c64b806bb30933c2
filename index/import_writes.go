package index

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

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

// judgeStep determines what becomes of a step.
func (b *Batch) judgeStep(e *assertion.ImportStep) (cluster.Outcome, error) {
	if b.head.work.uncounted > 0 { // the slices may not have come to this source yet
		if _, err := b.recomputeActiveEditions(e.Source); err != nil {
			return 0, err
		}
	}
	outcome, err := b.judgeAction(e)
	if err != nil || outcome != cluster.Created { // an administrator overrules NotOwner, so that comes last
		return outcome, err
	}
	if foreign, err := b.joinsForeignImport(e); err != nil || foreign {
		return cluster.NotOwner, err
	}
	return cluster.Created, nil
}

// judgeAction lets only the signer of a team's edition make its next one, and only the signer of
// a step undo it, as long as no later edition rests on it.
func (b *Batch) judgeAction(e *assertion.ImportStep) (cluster.Outcome, error) {
	outcome := cluster.Created
	switch e.Action {
	case assertion.ImportGone, assertion.ImportRestored:
		return b.judgeListed(e)
	case assertion.ImportAdded, assertion.ImportRepeated:
		return cluster.Created, nil
	}
	latest, err := b.precedingEdition(e)
	if err != nil {
		return 0, err
	}
	if e.Action == assertion.ImportEdition && latest != nil && !b.head.keys.Inherits(e.AgentID, latest.agent) {
		outcome = cluster.NotOwner
	}
	for i, h := range e.Hashes {
		named, err := b.namedStep(e, h)
		if err != nil || named == nil {
			return cluster.TargetNotFound, err
		}
		naming, err := b.newestInEffect(lookup(aboutNamedStep, h[:]))
		standing, unread := b.activeEditions(named.Entry)
		switch taken := naming != nil; {
		case err != nil || unread != nil:
			return 0, errors.Join(err, unread)
		case taken && e.Action == assertion.ImportUndo:
			return cluster.Exists, nil
		case taken, slices.Contains(e.Hashes[:i], h): // by another edition, or by this one
			return cluster.TargetNotFound, nil
		case e.Action == assertion.ImportUndo && slices.ContainsFunc(standing, func(later *activeEdition) bool { return later.restsOn(named, b.head.keys) }):
			return cluster.Outdated, nil
		case !b.head.keys.Inherits(e.AgentID, named.Entry.AgentID):
			outcome = cluster.NotOwner
		}
	}
	return outcome, nil
}

// joinsForeignImport reports whether a step adds to what another signer has imported on a source, or
// adds a source to an import that has ended. Its claims would be approved and undone with that import.
func (b *Batch) joinsForeignImport(e *assertion.ImportStep) (bool, error) {
	if e.Action == assertion.ImportUndo {
		return false, nil
	}
	earlier, err := b.newestInEffect(lookup(aboutImportOf, e.Import[:], e.Source[:]))
	if step, ok := earlier.(*assertion.ImportStep); ok || err != nil {
		return ok && !b.head.keys.Inherits(e.AgentID, step.AgentID), err
	}
	last, err := b.newestInEffect(lookup(aboutImportEnd, e.Import[:]))
	return last != nil, err
}

// judgeListed refuses a step that lists a claim which is not its signer's to withdraw or restore.
func (b *Batch) judgeListed(e *assertion.ImportStep) (cluster.Outcome, error) {
	outcome := cluster.Created
	err := b.walkListedClaims(recordedStep{Entry: e}, func(s *storedClaim, owned bool) (err error) {
		ruled := false
		if owned && e.Action == assertion.ImportRestored {
			ruled, err = b.withdrawnByAdmin(s.claim.Hash, e.AgentID)
		}
		if !owned || ruled {
			outcome = cluster.NotOwner
		}
		return err
	})
	return outcome, err
}

// namedStep returns the step that an edition or an undo names, nil if there is none that it may name.
func (b *Batch) namedStep(by *assertion.ImportStep, h assertion.Hash) (*recordedStep, error) {
	found, _, err := b.signedEntry(h)
	step, ok := found.Entry.(*assertion.ImportStep)
	if err != nil || !ok || b.head.keys.Voids(step, found.Commit.Position) || step.Import != by.Import || step.Source != by.Source || step.Action == assertion.ImportUndo ||
		(step.Action == assertion.ImportGone) != (by.Action == assertion.ImportEdition) {
		return nil, err
	}
	return &recordedStep{Entry: step, Commit: found.Commit, Authority: found.Authority}, nil
}

// walkListedClaims visits the claims that a step lists on its source, and says whether the step may withdraw
// and restore them. Claims that are not stored, as after an erasure or in a partial export, are left out.
func (b *Batch) walkListedClaims(step recordedStep, visit func(s *storedClaim, owned bool) error) error {
	e := step.Entry
	latest, err := b.precedingEdition(e)
	for i := 0; i < len(e.Hashes) && err == nil; i++ {
		var s *storedClaim
		if s, err = b.find(e.Hashes[i]); errors.Is(err, pebble.ErrNotFound) {
			err = nil
		} else if err == nil && s.claim.SourceHash == e.Source {
			err = visit(s, step.Authority != "" || s.claim.Owner(e.AgentID) || latest.inherits(e.AgentID, &s.claim))
		}
	}
	return err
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

// visibilityRule decides whether a claim is withdrawn or restored, and returns nil to leave it as it is. last is
// the claim's latest change. It is nil if there is none, or if a supersession has come since.
type visibilityRule func(c *assertion.Claim, last *visibilityChange) *visibilityChange

// visibilityRuleOf returns the rule that a step applies to the claims which the step of lists. The two are the
// same step, unless the first is an undo.
func visibilityRuleOf(step, of recordedStep) visibilityRule {
	e, at := step.Entry, newSeq(step.Commit.Position)
	return func(c *assertion.Claim, last *visibilityChange) *visibilityChange {
		withdrawn := last != nil && last.hides // what was retracted by hand stays so
		switch {
		case e.Action == assertion.ImportRestored && withdrawn && last.from > c.Timestamp:
			return &visibilityChange{at, false, e.Timestamp}
		case e.Action == assertion.ImportRestored, e.Action == assertion.ImportUndo && of.Entry.Action == assertion.ImportEdition:
			if withdrawn {
				return &visibilityChange{at, false, last.from}
			}
			return nil
		case c.Superseded:
			return nil
		case e.Action == assertion.ImportEdition:
			return &visibilityChange{at, true, e.Timestamp}
		case of.Entry.Action == assertion.ImportRestored && last != nil:
			return &visibilityChange{at, true, last.from}
		}
		return &visibilityChange{at, true, c.Timestamp}
	}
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

// takenFrom reports whether a claim was last withdrawn, after a position, by an edition with which
// an administrator gave its source to another agent.
func (b *Batch) takenFrom(agent assertion.AgentID, claim assertion.Hash, after assertion.Position) (bool, error) {
	last, err := b.newestVisibilityChange(claim)
	if err != nil || last == nil || !last.hides {
		return false, err
	}
	by, err := b.db.entryAt(b.readable, last.at)
	step, ok := by.Entry.(*assertion.ImportStep)
	return ok && step.Action == assertion.ImportEdition && by.Authority != "" && !b.head.keys.Inherits(agent, step.AgentID) && by.Commit.Compare(after) > 0, err
}
