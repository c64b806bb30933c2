package query

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// A question whose only claim is plain has that claim's value, and the verdict of a single source. The rule holds for the
// default lens without filters, on an ordinary predicate of an entity without decisions, unless the claim's source is
// retracted. Whatever needs only values and verdicts spares the lens such questions, through ResolveValues. The list of
// disputes needs no value, so it applies the same tests and does not even read the claim.

// ResolveValues is ResolveOneOfMany for a caller that needs neither sources nor support. For a question with at most one
// claim, it may fill in only the rules, the shown values, the verdict and the status.
func (r Reader) ResolveValues(a Ask, l lens.Lens) (QuestionInput, *lens.Resolution, error) {
	if err := r.Ctx.Err(); err != nil {
		return QuestionInput{}, nil, err
	}

	q, resolution, err := r.withoutLens(a, l)
	if resolution != nil || err != nil {
		return q, resolution, err
	}
	return r.ResolveOneOfMany(a, l)
}

// withoutLens returns no resolution if the question needs the lens.
func (r Reader) withoutLens(a Ask, l lens.Lens) (q QuestionInput, _ *lens.Resolution, _ error) {
	if r.KnownAt != nil || Narrowed(a.Filter) || a.Filter.Transitions || a.Filter.Void || l.Name() != DefaultLens {
		return q, nil, nil
	}

	subjects, _, err := r.SubjectNames(a)
	if err != nil {
		return q, nil, err
	}

	predicates, description, err := r.PredicateNames(a.Filter.Predicate)
	if err != nil || !IsOrdinary(predicates[0], description) || description != nil && description.Prefer != nil { // an answer names its rule
		return q, nil, err
	}

	lone, atMostOne, err := r.atMostOneClaim(subjects, predicates)
	if err != nil || !atMostOne {
		return q, nil, err
	}

	decided, err := r.MayBeDecided(subjects)
	if err != nil || decided {
		return q, nil, err
	}

	resolution := &lens.Resolution{Judgement: &lens.Judgement{Verdict: lens.Unclaimed}, Conflict: lens.Conflict{Status: lens.NoClaims}}
	if lone.Subject == "" {
		return q, resolution, r.Meter.Step(r.Ctx)
	}

	claims, _, truncated, err := r.View.Claims(a.About(lone.Subject, lone.Predicate).Filter, 1, SampledForSources)
	if err != nil || truncated || len(claims) == 0 || claims[0].Ownerless() { // it lies among many hidden claims, or counts for nobody
		return q, nil, err
	}

	q.Predicate = lone.Predicate
	q.Rules, _, err = r.RulesOf(a, []string{lone.Subject})
	if err != nil {
		return q, nil, err
	}

	*resolution.Judgement = lens.Judgement{Shown: []lens.Value{{Object: claims[0].Object, Verdict: lens.SingleSource}}, Verdict: lens.SingleSource}
	resolution.Conflict.Status = lens.Unanimous
	return q, resolution, r.Meter.Step(r.Ctx)
}

// IsOrdinary reports whether the rule for a lone claim holds on a predicate. The description may be nil.
func IsOrdinary(mainName string, description *assertion.Schema) bool {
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
func (r Reader) LoneClaim(subjects, predicates []string) (assertion.Question, error) {
	lone, _, err := r.atMostOneClaim(subjects, predicates)
	return lone, err
}

// atMostOneClaim is LoneClaim, and also reports true for a question without any claim.
func (r Reader) atMostOneClaim(subjects, predicates []string) (lone assertion.Question, ok bool, _ error) {
	for _, subject := range subjects {
		for _, predicate := range predicates {
			claims, plain, err := r.View.PlainClaims(subject, predicate)
			if err != nil || !plain || claims > 1 || claims == 1 && lone.Subject != "" {
				return assertion.Question{}, false, err
			}
			if claims == 1 {
				lone = assertion.Question{Subject: subject, Predicate: predicate}
			}
		}
	}
	return lone, true, nil
}
