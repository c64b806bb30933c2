package query

import "github.com/stemedb/stemedb/assertion"

// A question whose only claim is plain has that claim's value, and the verdict of a single source. The list of
// disputes and the table spare the lens such questions. The rule holds for the default lens without filters, while
// no source is retracted, on an ordinary predicate of an entity without decisions.

// IsOrdinary reports whether the rule for a lone claim holds on a predicate. The description may be nil.
func IsOrdinary(mainName string, description *assertion.Predicate) bool {
	return !assertion.IsReserved(mainName) && (description == nil || description.Lens == "")
}

// MayBeDecided reports whether a question may have a decision, given all names of its subject.
func (r Reader) MayBeDecided(subjects []string) (decided bool, err error) {
	decided = len(subjects) >= assertion.MaxEntityNames // it may be read with further names
	for i := 0; i < len(subjects) && !decided && err == nil; i++ {
		decided, err = r.View.HasSettlements(subjects[i])
	}
	return decided, err
}

// LoneClaim returns the names of a question's claim if that is plain and the only one. It reads no claim.
func (r Reader) LoneClaim(subjects, predicates []string) (lone assertion.Question, _ error) {
	for _, subject := range subjects {
		for _, predicate := range predicates {
			claims, plain, err := r.View.PlainClaims(subject, predicate)
			if err != nil || !plain || claims > 1 || claims == 1 && lone.Subject != "" {
				return assertion.Question{}, err
			}
			if claims == 1 {
				lone = assertion.Question{Subject: subject, Predicate: predicate}
			}
		}
	}
	return lone, nil
}
