package query

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/lens"
)

// challenger is a claim that challenges the decision on a value.
type challenger struct {
	decided assertion.ObjectValue
	claim   *assertion.Claim
}

// completeReason adds to a reason what the lens does not know: which source challenges a decision, and what
// could not be checked because the question has too many claims. names is as for SourcesOf.
func (r Reader) completeReason(reason string, q *QuestionInput, j *lens.Judgement, names map[assertion.Hash]string) (string, error) {
	if q.Unanswered {
		return cmp.Or(q.expiredReason, unansweredReason), nil
	}
	if reason == "" {
		return "", nil
	}
	if slices.ContainsFunc(q.Rulings(), func(ruling assertion.Ruling) bool { return !ruling.Compared }) {
		reason += " The question has too many claims to compare each source with what it said when the decision was made."
	}
	if q.guessesUnchecked && q.Rules.Decision == nil && j.Preferred == nil {
		reason += " The question has too many claims to tell whether recent guesses have decided the answer."
	}
	for _, c := range q.challengers {
		if slices.ContainsFunc(j.Shown, func(v lens.Value) bool { return v.Object == c.decided && v.Verdict == lens.Challenged }) {
			sentence, err := r.nameChallenger(c.claim, &q.Rules, names)
			return reason + sentence, err
		}
	}
	return reason, nil
}

// nameChallenger returns a sentence with a space in front, or nothing if the source is known only by its hash.
func (r Reader) nameChallenger(c *assertion.Claim, rules *lens.Rules, names map[assertion.Hash]string) (string, error) {
	sources, err := r.SourcesOf([]*assertion.Claim{c}, names)
	if err != nil || len(sources) == 0 || sources[0].Name == sources[0].Hash.Short() {
		return "", err
	}
	verb := "says"
	if c.Qualifiers().Denies {
		verb = "denies"
	}
	value := rules.Words(lens.Value{Object: c.Object})
	return fmt.Sprintf(" The decision is challenged by %s, which %s %s.", series.Quote(sources[0].Name), verb, series.Quote(value)), nil
}
