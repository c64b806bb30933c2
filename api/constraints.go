package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/lens"
)

func constraintsRoute() route {
	return read(planConstraints, route{
		path: "/v1/constraints", access: auth.Read, scope: oneSubject, endpoint: "constraints",
		id: "constraints", tag: tagAnswers, summary: "What a subject must use, must not use and requires",
		description: "Resolves the predicates `must_use`, `forbidden` and `requires` together: every thing they name with a verdict, reasons, and the conflict between them.",
		params: slices.Concat([]paramDoc{{in: inQuery, name: "subject", schema: nameSchema, required: true, example: "checkout-service", description: "Exact."}},
			filterParams(), askParams()[:1], pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "ConstraintsResponse"}},
	})
}

func planConstraints(c *call) readPlan {
	f := c.query.subjectOnly()
	a := c.query.askOf(f)
	return func(r reader) (any, error) {
		tallies := map[string]*assertion.Tally{}
		for _, predicate := range lens.ConstraintPredicates() {
			each := a
			each.filter.Predicate = predicate
			in, err := r.input(each, lens.NeedsTally)
			if err != nil {
				return nil, err
			}
			tallies[predicate] = lens.Undenied(in)
		}
		out := fromConstraints(a.filter.Subject, r.index(), lens.Constraints(tallies))
		var err error
		if len(out.Constraints) == 0 {
			out.DidYouMean, err = r.suggest(a)
		}
		return out, err
	}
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
