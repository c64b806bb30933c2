package index

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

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
