package index

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// judgeStep determines what becomes of a step. It loads what the rules in import_rules.go need, and asks them.
// An administrator overrules NotOwner, so every other refusal comes before that one.
func (b *Batch) judgeStep(e *assertion.ImportStep) (outcome cluster.Outcome, err error) {
	if b.head.work.uncounted > 0 { // the slices may not have come to this source yet
		if _, err := b.recomputeActiveEditions(e.Source); err != nil {
			return 0, err
		}
	}

	switch e.Action {
	case assertion.ImportUndo:
		return b.judgeUndo(e)
	case assertion.ImportEdition:
		outcome, err = b.judgeEdition(e)
	case assertion.ImportGone, assertion.ImportRestored:
		outcome, err = b.judgeListed(e)
	default:
		outcome = cluster.Created
	}
	if err != nil {
		return 0, err
	}
	if outcome != cluster.Created {
		return outcome, nil
	}

	progress, err := b.loadImportProgress(e)
	if err != nil {
		return 0, err
	}
	if !mayJoinImport(e.AgentID, progress, b.head.keys) {
		return cluster.NotOwner, nil
	}
	return cluster.Created, nil
}

func (b *Batch) judgeUndo(undo *assertion.ImportStep) (cluster.Outcome, error) {
	target, err := b.loadTarget(undo, undo.Hashes[0])
	if err != nil {
		return 0, err
	}

	var active []*activeEdition
	if target.step != nil {
		active, err = b.loadActiveEditions(target.step.Entry)
		if err != nil {
			return 0, err
		}
	}

	return mayUndo(undo.AgentID, target, active, b.head.keys), nil
}

func (b *Batch) judgeEdition(edition *assertion.ImportStep) (cluster.Outcome, error) {
	active, err := b.loadActiveEditions(edition)
	if err != nil {
		return 0, err
	}

	lists := make([]stepTarget, len(edition.Hashes))
	for i, h := range edition.Hashes {
		lists[i], err = b.loadTarget(edition, h)
		if err != nil {
			return 0, err
		}
	}

	preceding := precedingEdition(edition, active, b.head.keys)
	return mayMakeEdition(edition, lists, preceding, b.head.keys), nil
}

// judgeListed refuses a step that lists a claim which is not its signer's to withdraw or restore. It goes on after the
// first such claim, because loading a claim may recount it, and all nodes must store the same.
func (b *Batch) judgeListed(e *assertion.ImportStep) (cluster.Outcome, error) {
	outcome := cluster.Created
	err := b.walkListedClaims(recordedStep{Entry: e}, e.Hashes, func(s *storedClaim, owned bool) error {
		if !owned {
			outcome = cluster.NotOwner
			return nil
		}
		if e.Action != assertion.ImportRestored {
			return nil
		}

		withdrawn, err := b.withdrawnByAdmin(s.claim.Hash, e.AgentID)
		if err != nil {
			return err
		}
		if withdrawn {
			outcome = cluster.NotOwner
		}
		return nil
	})
	return outcome, err
}

func (b *Batch) loadImportProgress(e *assertion.ImportStep) (importProgress, error) {
	earlier, err := b.newestInEffect(lookup(aboutImportOf, e.Import[:], e.Source[:]))
	if err != nil {
		return importProgress{}, err
	}
	if step, ok := earlier.(*assertion.ImportStep); ok {
		return importProgress{earlier: step}, nil
	}

	last, err := b.newestInEffect(lookup(aboutImportEnd, e.Import[:]))
	if err != nil {
		return importProgress{}, err
	}
	return importProgress{ended: last != nil}, nil
}

func (b *Batch) loadTarget(by *assertion.ImportStep, h assertion.Hash) (stepTarget, error) {
	step, err := b.loadNamedStep(by, h)
	if err != nil {
		return stepTarget{}, err
	}

	naming, err := b.newestInEffect(lookup(aboutNamedStep, h[:]))
	if err != nil {
		return stepTarget{}, err
	}
	return stepTarget{step: step, alreadyNamed: naming != nil}, nil
}

// loadNamedStep returns the step that an edition or an undo names, or nil if there is none that it may name.
func (b *Batch) loadNamedStep(by *assertion.ImportStep, h assertion.Hash) (*recordedStep, error) {
	found, _, err := b.signedEntry(h)
	if err != nil {
		return nil, err
	}

	step, ok := asStep(found)
	if !ok || !mayName(by, step, b.head.keys) {
		return nil, nil
	}
	return &step, nil
}

// walkListedClaims visits some of the claims that a step lists, and says whether the step may withdraw and restore
// them. It leaves out those on other sources, and those that are not stored, as after an erasure or in a partial export.
func (b *Batch) walkListedClaims(step recordedStep, claims []assertion.Hash, visit func(s *storedClaim, owned bool) error) error {
	active, err := b.loadActiveEditions(step.Entry)
	if err != nil {
		return err
	}
	preceding := precedingEdition(step.Entry, active, b.head.keys)

	for _, h := range claims {
		s, err := b.find(h)
		if errors.Is(err, pebble.ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		if s.claim.SourceHash != step.Entry.Source {
			continue
		}

		if err := visit(s, ownsListedClaim(step, &s.claim, preceding)); err != nil {
			return err
		}
	}
	return nil
}

// takenFrom reports whether a claim was last withdrawn, after a position, by an edition with which
// an administrator gave its source to another agent.
func (b *Batch) takenFrom(agent assertion.AgentID, claim assertion.Hash, after assertion.Position) (bool, error) {
	last, err := b.newestVisibilityChange(claim)
	if err != nil {
		return false, err
	}
	if last == nil || !last.hides || last.at.position().Compare(after) <= 0 {
		return false, nil
	}

	by, err := b.db.entryAt(b.readable, last.at)
	if err != nil {
		return false, err
	}

	step, ok := asStep(by)
	return ok && takesOver(step, agent, b.head.keys), nil
}
