package ingest

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

// The functions in this file keep the writes of one team from bearing on another.

// readInScope reads the newest state within the prefix of the API key, unless the key has none.
func (w *write) readInScope(read func(query.Reader) error) error {
	if auth.Scope(w.Key) == "" {
		return nil
	}
	return w.config.Engine.With(w.waitContext(), query.Options{Scope: w.Key.SubjectPrefix, At: w.config.Now()}, read)
}

// keepStepsInScope makes the steps of a restricted key those of its team. It refuses those that list claims
// outside its scope, or add to an import that does.
func (w *write) keepStepsInScope(steps []*assertion.ImportStep) error {
	if auth.Scope(w.Key) == "" {
		return w.mayNameTeams(steps)
	}
	return w.readInScope(func(r query.Reader) error {
		for i, step := range steps {
			step.Team = r.Scope
			if inside, err := r.HasStep(step, w.importRef); err != nil {
				return err
			} else if !inside {
				return fault.OutOfScope(fmt.Sprintf("steps[%d]", i),
					fmt.Sprintf("the key %s is restricted to subjects that begin with %q, and this step or its import is not about stored claims on them", w.Key.ID, r.Scope),
					"store the claims first, and record them in an import of their own")
			}
			if step.Action != assertion.ImportEdition {
				continue
			}
			if taken, err := r.AnotherSignsFor(step); err != nil {
				return err
			} else if taken {
				return notOwnerOf(i)
			}
		}
		return nil
	})
}

// mayNameTeams lets only an administrator give a team an edition that shares subjects with another signer's.
// Otherwise any write key could come to speak for a source by naming a team.
func (w *write) mayNameTeams(steps []*assertion.ImportStep) error {
	ofTeam := func(step *assertion.ImportStep) bool {
		return step.Team != "" && step.Action == assertion.ImportEdition
	}
	if auth.May(w.Key, auth.Admin) || !slices.ContainsFunc(steps, ofTeam) {
		return nil
	}
	return w.config.Engine.With(w.waitContext(), query.Options{}, func(r query.Reader) error {
		for i, step := range steps {
			if !ofTeam(step) {
				continue
			}
			editions, err := r.View.Editions(step.Source, query.Forever)
			if err != nil {
				return err
			}
			for _, other := range editions {
				if assertion.Overlap(other.Entry.Team, step.Team) && !r.View.Keys().Inherits(step.AgentID, other.Entry.AgentID) {
					return notOwnerOf(i)
				}
			}
		}
		return nil
	})
}

func notOwnerOf(step int) error {
	refusal := stepRefusal(cluster.NotOwner)
	refusal.Field = fmt.Sprintf("steps[%d]", step)
	return refusal
}

// mayDecideFor refuses a restricted key's decisions that would replace one which counts for another team too.
func (w *write) mayDecideFor(s *assertion.Settlements) error {
	return w.readInScope(func(r query.Reader) error {
		for _, d := range s.Decisions {
			if shared, err := r.DecidedForOthers(assertion.Question{Subject: d.Subject, Predicate: d.Predicate}); err != nil {
				return err
			} else if shared {
				return fault.OutOfScope("", fmt.Sprintf("the decision that stands on %q was made for subjects beyond %q too", fault.Excerpt(d.Subject), r.Scope),
					"ask a reviewer without a scope to change or reopen it")
			}
		}
		return nil
	})
}

// noteTeam adds to the admission of an entry what keeps it from other teams. A description is marked if
// they cite its source, and a change of a signing key is charged to its sender unless that is an administrator.
func (w *write) noteTeam(e assertion.Entry, a *assertion.Admission) error {
	switch e := e.(type) {
	case *assertion.Source:
		return w.readInScope(func(r query.Reader) error {
			shared, err := r.Inside.CitedOutside(e.Hash, v1.MaxScannedClaims)
			if shared {
				a.Authority = scope.OwnerOfShared(w.Key)
			}
			return err
		})
	case *assertion.Succession, *assertion.Revocation:
		if !auth.May(w.Key, auth.Admin) {
			a.Member = &assertion.Membership{Holder: w.holder()}
		}
	}
	return nil
}
