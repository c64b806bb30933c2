package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// Constraints resolves what a subject must use, must not use and requires.
func (r Reader) Constraints(a Ask) (*v1.ConstraintsResponse, error) {
	tallies := map[string]*assertion.Tally{}
	for _, predicate := range lens.ConstraintPredicates() {
		each := a
		each.Filter.Predicate = predicate
		in, err := r.Input(each, lens.NeedsTally)
		if err != nil {
			return nil, err
		}
		tallies[predicate] = lens.Undenied(in.Input)
	}
	out := fromConstraints(a.Filter.Subject, r.Index(), lens.Constraints(tallies))
	var err error
	if len(out.Constraints) == 0 {
		out.DidYouMean, err = r.Suggest(a)
	}
	return &out, err
}

func fromConstraints(subject string, index uint64, r lens.ConstraintsResult) v1.ConstraintsResponse {
	out := v1.ConstraintsResponse{Subject: subject, Constraints: make([]v1.Constraint, len(r.Constraints)), Conflicts: r.Conflicts, Index: index}
	for i, c := range r.Constraints {
		sides := map[string]v1.Side{}
		for predicate, s := range c.Sides {
			sides[predicate] = v1.Side{Support: s.Support, Voices: s.Voices, Tiers: fromTiers(s.Tiers)}
		}
		out.Constraints[i] = v1.Constraint{Object: c.Object, Verdict: string(c.Verdict), ConflictScore: c.ConflictScore, Reasons: c.Reasons, Sides: sides}
	}
	return out
}
