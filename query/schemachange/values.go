package schemachange

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/query"
)

// checkValues refuses a move that harms the value of a claim or a decision.
func (c checker) checkValues(m descriptions.Move) error {
	harms := m.Harms(c.strict)
	if harms == nil {
		return nil
	}

	correcting, err := c.correctsUnit(m)
	if err != nil || correcting {
		return err
	}

	if err := c.checkClaims(m, harms); err != nil {
		return err
	}
	return c.checkDecisions(m, harms)
}

// correctsUnit reports whether a schema gets a unit right after its former one was cleared. Clearing it has said
// that the amounts were misread, so they may get another decimal mark with it.
func (c checker) correctsUnit(m descriptions.Move) (bool, error) {
	if !m.Own || m.Before.Unit != "" || m.After.Unit == "" || m.Before.DecimalComma == m.After.DecimalComma {
		return false, nil
	}

	history, err := c.View.SchemaHistory(m.Before.Name)
	if err != nil || len(history) < 2 {
		return false, err
	}
	former := history[len(history)-2].Entry
	return former.Name == m.Before.Name && former.Unit != "", nil
}

// checkClaims leaves out only the claims that were superseded, withdrawn or rejected, so those of a retracted source count.
func (c checker) checkClaims(m descriptions.Move, harms func(assertion.ObjectValue) bool) (refusal error) {
	filter := assertion.Filter{Predicate: m.Name, Lifecycles: assertion.Lifecycles(), Retracted: true, Quarantined: true}
	_, err := c.View.Walk(filter, math.MaxInt, func(claim *assertion.Claim) bool {
		excepted := c.exceptSources[claim.SourceHash] || claim.Commit.Index <= c.exceptUntil
		if !excepted && claim.Review != assertion.ReviewRejected && harms(claim.Object) {
			refusal = m.Refusal(claim.Subject, claim.Object, cli.PredicateCommand)
		}
		return refusal == nil && c.Step() == nil
	})
	return cmp.Or(err, refusal, c.Step())
}

func (c checker) checkDecisions(m descriptions.Move, harms func(assertion.ObjectValue) bool) error {
	decided, err := c.View.DecidedPredicates()
	if err != nil || !slices.Contains(decided, m.Name) {
		return err
	}

	for after := (assertion.Question{}); c.Step() == nil; {
		decisions, err := c.View.Settlements("", after, query.Forever, v1.MaxLimit)
		if err != nil || len(decisions) == 0 {
			return err
		}

		for _, decision := range decisions {
			s := decision.Entry
			after = assertion.Question{Subject: s.Subject, Predicate: s.Predicate}
			if s.Predicate != m.Name || decision.Commit.Index <= c.exceptUntil || s.EndedBy(c.At) {
				continue
			}

			for _, decided := range s.Standing() {
				if harms(decided.Value) {
					return refuseDecision(m, s.Subject, decided.Value)
				}
			}
		}
	}
	return c.Step()
}

// refuseDecision is for a move that harms no claim, so that reopening the decision is a way on.
func refuseDecision(m descriptions.Move, subject string, v assertion.ObjectValue) error {
	refusal := m.Refusal(subject, v, cli.PredicateCommand)
	refusal.Detail = "in a decision, " + refusal.Detail
	refusal.Fix = fmt.Sprintf("decide it again after the change, and first run: stemectl answer reopen %s %s --reason 'a new schema'; or %s", cli.Quote(subject), cli.Quote(m.Name), refusal.Fix)
	return refusal
}
