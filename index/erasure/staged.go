package erasure

import (
	"context"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// takeStaged finds the open stages that hold something that goes. Such a stage is discarded whole,
// because the rest of it is no longer the edition that its client has compared. Its records that go
// are barred like stored ones.
func (p *Planner) takeStaged(ctx context.Context, view View) error {
	stages, err := view.Unfinished()
	for i := 0; i < len(stages) && err == nil; i++ {
		if stages[i].State != cluster.Open {
			continue
		}
		takes := false
		err = view.WalkStaged(stages[i].ID, func(e assertion.Entry, hash assertion.Hash) error {
			if err := p.team.turnTo(assertion.Event{Entry: e}); err != nil {
				return err
			}
			claim, isClaim := e.(*assertion.Assertion)
			switch {
			case !isClaim:
				if p.erasesEntirely(e) || slices.ContainsFunc(assertion.Texts(e), p.takesText) {
					barred, err := assertion.EntryHash(e)
					takes, p.plan.Claims = true, append(p.plan.Claims, barred)
					p.Summary.Entries[e.Kind().String()]++
					return err
				}
			case p.takesClaim(claim) || slices.Contains(p.request.Claims, hash) || p.values[statement{claim.Subject, claim.Predicate, claim.Object}]:
				takes = true
				if !p.claims[hash] {
					p.claims[hash], p.plan.Claims = true, append(p.plan.Claims, hash)
					p.Summary.Claims++
					if !p.covers(claim.Subject) {
						p.plan.Blocks = append(p.plan.Blocks, valueBlock(claim.SourceHash, claim.Subject, claim.Predicate, claim.Object))
					}
				}
			}
			return ctx.Err()
		})
		if takes {
			p.plan.Stages = append(p.plan.Stages, stages[i].ID)
		}
	}
	return err
}

// takesClaim reports whether a claim is about what goes, or mentions it.
func (p *Planner) takesClaim(a *assertion.Assertion) bool {
	inPredicate := p.takesText(a.Predicate) // before the subject, so that the summary lists the lookalikes in both
	return p.takesSubject(a.Subject) || inPredicate || p.takesValue(a.Predicate, a.Object) || p.takesText(string(a.SourceMetadata))
}
