package index

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/memory/prose"
)

// judgeSupersession lets only an owner of a claim supersede it.
func (b *Batch) judgeSupersession(e *assertion.Supersession) (cluster.Outcome, error) {
	target, err := b.find(e.Superseded)
	if errors.Is(err, pebble.ErrNotFound) {
		return cluster.TargetNotFound, nil
	}
	if err != nil {
		return 0, err
	}
	if e.By != nil {
		if outcome, err := b.requireClaim(*e.By); err != nil || outcome != cluster.Created {
			return outcome, err
		}
	}
	if e.Type == assertion.Restores {
		ruled, err := b.withdrawnByAdmin(e.Superseded, e.AgentID)
		if err != nil || ruled {
			return cluster.NotOwner, err
		}
	}
	if !target.claim.Owner(e.AgentID) {
		return cluster.NotOwner, nil
	}
	return cluster.Created, nil
}

// withdrawnByAdmin reports whether an administrator has superseded a claim or taken its source from an agent, and
// no administrator has restored it since. The agent then cannot bring the claim back, whatever it has sent
// meanwhile. Reinstating a source does not count as restoring, since it only repeats the agent's own updates.
func (b *Batch) withdrawnByAdmin(claim assertion.Hash, agent assertion.AgentID) (ruled bool, err error) {
	var since assertion.Position
	err = b.walkSupersessions(claim, func(e recordedEntry, hides bool) {
		if e.Authority != "" && (b.head.format < SliceFormat || e.Entry.(*assertion.Supersession).Reason != prose.UpdateRedone) {
			ruled, since = hides, e.Commit.Position
		}
	})
	if err != nil || ruled {
		return ruled, err
	}
	return b.takenFrom(agent, claim, since)
}

// walkSupersessions visits the supersessions of a claim, apart from refinements and void ones, in log order.
func (b *Batch) walkSupersessions(claim assertion.Hash, visit func(e recordedEntry, hides bool)) error {
	return b.walkPrefix(lookup(aboutSupersession, claim[:]), func(k, _ []byte) error {
		s, err := seqAtEnd(k)
		if err != nil {
			return err
		}
		e, err := b.db.entryAt(b.readable, s)
		if supersession, ok := e.Entry.(*assertion.Supersession); ok && !b.head.keys.Voids(supersession, e.Commit.Position) && (supersession.Type.Hides() || supersession.Type == assertion.Restores) {
			visit(e, supersession.Type.Hides())
		}
		return err
	})
}

// applySupersession hides the claim that a supersession names, or brings it back.
func (b *Batch) applySupersession(e *assertion.Supersession) error {
	hides := e.Type.Hides()
	if !hides && e.Type != assertion.Restores {
		return nil
	}
	target, err := b.find(e.Superseded)
	if err != nil {
		return err
	}

	if !hides && !target.claim.Superseded && b.head.format >= logOrderFormat { // a slice may be about to withdraw it
		return b.updateClaim(target, func() { target.stateChanged = true })
	}
	return b.setSuperseded(target, hides)
}

func (b *Batch) setSuperseded(s *storedClaim, hides bool) error {
	if s.claim.Superseded == hides {
		return nil
	}
	if !hides {
		if err := b.unmarkWithdrawn(s.seq); err != nil {
			return err
		}
	}
	return b.updateClaim(s, func() {
		s.claim.Superseded = hides
		s.stateChanged = s.stateChanged || !hides // so that a view of the past looks what was known
	})
}

// Supersessions returns those that name a claim, in log order. They include one for each time
// that an import has withdrawn or restored it.
func (v *View) Supersessions(claim assertion.Hash) ([]assertion.Recorded[*assertion.Supersession], error) {
	byHand, err := allEntries[*assertion.Supersession](v, lookup(aboutSupersession, claim[:]))
	if err != nil {
		return nil, err
	}
	byImports, err := v.visibilityChangesOf(claim)
	both := append(byHand, byImports...)
	slices.SortFunc(both, func(a, b assertion.Recorded[*assertion.Supersession]) int { return a.Commit.Compare(b.Commit.Position) })
	return both, err
}
