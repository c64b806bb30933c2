package find

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/query"
)

// isInUse reports whether a predicate has a description, or claims that the reader can see.
func isInUse(r query.Reader, predicate string) (bool, error) {
	_, description, err := r.PredicateNames(predicate)
	if description != nil || err != nil {
		return description != nil, err
	}
	return r.Exists(query.Under(r.Scope, predicate))
}

// refuseMisspelt fails if a predicate that is not in use is one typing error away from one that is. Any other may
// be one that a program asks about before it writes the first claim.
func refuseMisspelt(r query.Reader, c clause) error {
	names, err := r.PredicatesInUse("", query.MaxNames)
	if err != nil {
		return err
	}

	for i, reading := range splitClause(c.Predicate + c.operator + c.operand) {
		if r.Scope == "" && slices.Contains(names, reading.Predicate) { // its claims are hidden, or later than known_at
			return nil
		}

		for _, name := range names {
			// A later reading has an operator in its predicate, as in dc:source, so it can only mean a name that has one too.
			if i > 0 && !strings.Contains(name, c.operator) || !spelling.OneSlip(reading.Predicate, name) {
				continue
			}

			meant, err := isMeant(r, name, reading.Predicate)
			if err != nil {
				return err
			}
			if meant {
				return fault.Invalid("where", fmt.Sprintf("the predicate %.80q has neither claims nor a schema, but %.80q is in use", reading.Predicate, name),
					"correct the spelling or, if it is right, describe the predicate first with: "+cli.PredicateCommand(reading.Predicate, "--description TEXT"))
			}
		}
	}
	return nil
}

// refuseFalseHop fails if a name that is not in use looks like a hop, but does not begin with a reference that can be followed.
func refuseFalseHop(r query.Reader, name string) error {
	for head := range splitsAtDots(name) {
		meant, err := isMeant(r, head, name)
		if err != nil {
			return err
		}
		if !meant {
			continue
		}

		names, err := r.PredicatesInUse(head, query.MaxNames)
		if err != nil || r.Scope == "" && slices.Contains(names, name) { // its claims are later than known_at
			return err
		}

		_, schema, err := r.PredicateNames(head)
		if err != nil {
			return err
		}
		if schema != nil && schema.Type == assertion.TypeEntity { // the name is the end of a hop
			return fault.Invalid("where", fmt.Sprintf("%.80q is a second reference, and a column passes through only one", head),
				"follow a longer path with: stemectl answer follow SUBJECT PREDICATE...")
		}
		return fault.Invalid("where", fmt.Sprintf("the predicate %.80q has neither claims nor a schema, and %.80q lacks the type entity, so it refers to nothing", name, head),
			fmt.Sprintf("if the values of %.80q name subjects, say so with: %s", head, cli.PredicateCommand(head, "--type entity")))
	}
	return nil
}

// refuseMisspeltReference fails if a name that is not in use ends in a predicate that is, and begins with a misspelt one.
func refuseMisspeltReference(r query.Reader, name string) error {
	for head, rest := range splitsAtDots(name) {
		endsInUse, err := isInUse(r, rest)
		if err == nil && endsInUse {
			err = refuseMisspelt(r, clause{Predicate: head})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// isMeant reports whether the reader can see a predicate, and is sure to have nothing under the name that was written.
func isMeant(r query.Reader, name, written string) (bool, error) {
	seen, err := r.HasClaims(query.Ask{Filter: query.Under(r.Scope, name)})
	if !seen && err == nil && r.Scope == "" { // a key with a scope is not told of the predicates that only others use
		seen, err = isInUse(r, name)
	}
	if !seen || err != nil {
		return false, err
	}

	anyState := query.Under(r.Scope, written)
	anyState.Lifecycles, anyState.Superseded, anyState.Retracted, anyState.Quarantined = assertion.Lifecycles(), true, true, true
	anyValue := &Condition{clause: clause{Predicate: written}, predicates: []string{written}}
	return walkClaimed(r, anyState, anyValue, v1.MaxScannedClaims, func(assertion.Question) bool { return false })
}
