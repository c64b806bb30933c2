package find

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// The candidates of advisory.severity=CRITICAL are found backwards: first the subjects that may meet severity=CRITICAL,
// and then those with a claim on advisory that may name one of them. So the condition costs about as much as it would
// with the severity copied onto each row. If the targets are too many to collect, any claim on advisory makes a candidate.

// targetSet has the subjects that a reference must lead to for a condition on a hop to matter.
type targetSet struct {
	condition *Condition
	// sought says that collect has run.
	sought bool
	// keys has the nameKey of all their names. It is nil if any subject will do.
	keys map[string]bool
	// folds are those names as the search index knows them, and scope is that of textScope.
	folds []string
	scope string
}

// newReferenceCondition returns the condition on the row's own subject that the candidates of a condition on a hop meet.
func newReferenceCondition(r query.Reader, hop *Hop, onTarget *Condition) (*Condition, error) {
	c, err := newCondition(r, clause{Predicate: hop.Reference})
	if err != nil {
		return nil, err
	}

	if onTarget.operator != "" { // most targets have some answer
		c.leadsTo = &targetSet{condition: onTarget, scope: textScope(r)}
	}
	return c, nil
}

// collect finds the targets, unless that was tried before.
func (t *targetSet) collect(r query.Reader, a query.Ask) error {
	if t.sought {
		return nil
	}
	t.sought = true

	entities, collected, err := candidatesOf(r, inWholeScope(r, a), []*Condition{t.condition})
	if !collected || err != nil {
		return err
	}

	keys := map[string]bool{}
	for _, entity := range entities {
		if err := r.Step(); err != nil {
			return err
		}

		names, _, err := r.SubjectNames(a.About(entity, ""))
		if err != nil {
			return err
		}

		for _, name := range names {
			keys[nameKey(name)] = true
			t.folds = append(t.folds, measure.Fold(assertion.Text(name)), measure.Fold(assertion.Text(strings.TrimPrefix(name, t.scope))))
		}
	}

	t.keys, t.folds = keys, query.SortedSet(t.folds)
	return nil
}

// narrows reports whether only some references lead into the set, which may be nil.
func (t *targetSet) narrows() bool { return t != nil && t.keys != nil }

// mayHave reports whether a value may lead to one of the targets.
func (t *targetSet) mayHave(value assertion.ObjectValue) bool {
	return t.keys[nameKey(nameIn(t.scope, value))]
}

// nameKey is equal for all spellings of a name that respellings may take for each other, and for a few more.
func nameKey(name string) string {
	spaced := strings.Map(func(r rune) rune {
		if r == '_' || r == '-' {
			return ' '
		}
		return r
	}, name)
	return measure.Fold(assertion.Text(spaced))
}
