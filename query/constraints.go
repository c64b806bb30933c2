package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/lens"
)

// Constraints resolves what a subject must use, must not use and requires.
func (r Reader) Constraints(a Ask) (*v1.ConstraintsResponse, error) {
	read := func(predicate string, claims bool) (lens.Input, error) {
		each := a
		each.Filter.Predicate, each.EverySource = predicate, claims
		q, err := r.Input(each, lens.NeedsTally)
		return q.Input, err
	}
	inputs := map[string]lens.Input{}
	for _, predicate := range lens.ConstraintPredicates() {
		in, err := read(predicate, false)
		if err != nil {
			return nil, err
		}
		inputs[predicate] = in
	}
	result, err := lens.ConstraintsOf(inputs, func(predicate string) (lens.Input, error) { return read(predicate, true) })
	if err != nil {
		return nil, err
	}
	out := fromConstraints(a.Filter.Subject, r.Index(), result)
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
