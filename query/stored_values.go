package query

import (
	"cmp"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// FindValue returns a value that passes a test, among the claims and decisions under exactly one name of a predicate,
// or nil. It leaves out only the claims that were superseded, withdrawn or rejected, so those of a retracted
// source count. It may read all of them.
func (r Reader) FindValue(predicate string, test func(assertion.ObjectValue) bool) (subject string, found *assertion.ObjectValue, _ error) {
	filter := assertion.Filter{Predicate: predicate, Lifecycles: assertion.Lifecycles(), Retracted: true, Quarantined: true}
	_, err := r.View.Walk(filter, math.MaxInt, func(claim *assertion.Claim) bool {
		if claim.Review != assertion.ReviewRejected && test(claim.Object) {
			subject, found = claim.Subject, new(claim.Object)
		}
		return found == nil && r.Step() == nil
	})
	if err != nil || found != nil {
		return subject, found, err
	}

	decided, err := r.View.DecidedPredicates()
	if err != nil || !slices.Contains(decided, predicate) {
		return "", nil, cmp.Or(err, r.Step())
	}

	for after := (assertion.Question{}); r.Step() == nil; {
		decisions, err := r.View.Settlements("", after, Forever, v1.MaxLimit)
		if err != nil || len(decisions) == 0 {
			return "", nil, err
		}

		for _, decision := range decisions {
			s := decision.Entry
			after = assertion.Question{Subject: s.Subject, Predicate: s.Predicate}
			for _, decided := range s.Named() {
				if s.Predicate == predicate && test(decided.Value) {
					return s.Subject, &decided.Value, nil
				}
			}
		}
	}
	return "", nil, r.Step()
}
