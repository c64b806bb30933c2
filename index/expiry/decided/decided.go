package decided

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
)

// View is the state of an index. Package index documents the methods.
type View interface {
	measure.Aliases
	Aliases(name string) (names []string, joins []assertion.Recorded[*assertion.Alias], err error)
	Predicate(name string) (*assertion.Recorded[*assertion.Schema], error)
	LastSettlements(subjects, predicates []string, before assertion.Position) ([]assertion.Recorded[*assertion.Settlement], error)
}

// Agreements returns the tests for the values of a question's last decision, and of the one before, which an undo
// brings back. They compare values by the present schema and aliases.
func Agreements(v View, q assertion.Question) (expiry.Agreements, error) {
	subjects, _, err := v.Aliases(q.Subject)
	if err != nil {
		return nil, err
	}

	described, err := v.Predicate(q.Predicate)
	if err != nil {
		return nil, err
	}
	var rules lens.Rules
	predicates := []string{q.Predicate}
	if described != nil {
		rules.Description, predicates = described.Entry, described.Entry.Names()
	}

	values, err := lastValues(v, subjects, predicates)
	if err != nil || len(values) == 0 {
		return nil, err
	}
	rules.Alias = measure.CommonNames(v, q.Predicate, rules.Description)

	in := lens.Weigh(q.Subject, q.Predicate, nil, 0, lens.Grouping{}, rules)
	agreements := expiry.Agreements{}
	for _, value := range values {
		agreements[value] = in.Agreement(value)
	}
	return agreements, nil
}

// lastValues returns those of the last two decisions or reopenings, under any name of a question.
func lastValues(v View, subjects, predicates []string) (values []assertion.DecidedValue, _ error) {
	before := assertion.EndOfLog()
	for range 2 {
		last, err := v.LastSettlements(subjects, predicates, before)
		if err != nil || len(last) == 0 {
			return values, err
		}
		values = append(values, last[0].Entry.Standing()...)
		before = last[0].Commit.Position
	}
	return values, nil
}
