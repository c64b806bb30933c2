package memories

import (
	"context"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// maxAnswers bounds the questions that are answered to fill one page of facts.
const maxAnswers = 500

// fact is a value on a question, in the spelling of its answer.
type fact struct {
	assertion.Question
	value  assertion.ObjectValue
	denied bool
}

// Facts returns a claim for each value that is not outdated at a time in Unix seconds. They are those of a scope
// in the order of their subjects, or if the scope is empty those without one, newest first.
func (l *List) Facts(ctx context.Context, scope string, now uint64) ([]v1.Assertion, string, error) {
	answers, listed := map[assertion.Question]*v1.Answer{}, map[fact]bool{}
	return l.scan(ctx, client.Query{Subject: under(scope), Cursor: l.Cursor}, l.Limit, maxReads, func(claim *v1.Assertion) (choice, error) {
		if assertion.IsPassage(claim.Predicate) || scope == "" && ScopeOf(claim.Subject) != "" || !l.takes(ctx, claim) {
			return skip, nil
		}
		q := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
		if answers[q] == nil {
			if len(answers) == maxAnswers {
				return stop, nil
			}
			found, err := l.API.Answer(ctx, client.Query{Subject: q.Subject, Predicate: q.Predicate, Consistency: l.Consistency()})
			if err != nil {
				return stop, err
			}
			answers[q] = &found.Answer
		}
		stated := factOf(answers[q], claim)
		if listed[stated] || Outdated(answers[q], claim, now) {
			return skip, nil
		}
		listed[stated] = true
		return take, nil
	})
}

func factOf(a *v1.Answer, claim *v1.Assertion) fact {
	f := fact{assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}, claim.Object, claim.Signed().Qualifiers().Denies}
	for _, x := range slices.Concat(a.Shown, a.Against, a.Compatible) {
		if Among([]v1.AnswerValue{x}, claim) {
			f.value = x.Value
		}
	}
	return f
}

// Outdated reports whether an answer shows that a claim no longer counts at a time in Unix seconds. A claim that
// is yet to hold is not outdated. Of an answer that leaves values out, only the previous ones are known to be.
func Outdated(a *v1.Answer, claim *v1.Assertion, now uint64) bool {
	from := claim.Signed().Qualifiers().From
	switch {
	case Among(slices.Concat(a.Shown, a.Against, a.Compatible), claim), from != nil && *from > int64(now):
		return false
	case a.Unlisted > 0 && len(a.Shown) > 1:
		return Among(a.Previously, claim)
	default:
		return true
	}
}
