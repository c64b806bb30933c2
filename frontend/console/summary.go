package console

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
)

// summaryValues is how many values the bar of a summary tells apart.
const summaryValues = 5

// verdict is the state of a question in a word.
type verdict string

const (
	settled         verdict = "Settled"
	agreed          verdict = "Agreed"
	contested       verdict = "Contested"
	oldDisagreement verdict = "Old disagreement"
	unanswered      verdict = "No claims"
)

func verdictOf(status string, annotations v1.Beside) verdict {
	switch {
	case annotations.Settled != nil:
		return settled
	case status == string(lens.NoClaims):
		return unanswered
	case status != string(lens.Contested):
		return agreed
	case annotations.Aged:
		return oldDisagreement
	}
	return contested
}

// Waits reports whether the question waits for a person.
func (w verdict) Waits() bool { return w == contested }

// summary is a question in one line.
type summary struct {
	Question question
	// Values are the decision, the leading value, or the first of many that hold.
	Values  []value
	Denied  bool
	More    bool
	Verdict verdict
	Bar     []segment
	// Share is the support of Values, 0 to 1.
	Share float64
}

// segment is a part of a bar, in percent of its width.
type segment struct {
	X, Width float64
	Holds    bool
}

func (v *visit) summaries(questions []question) ([]summary, error) {
	all := make([]summary, len(questions))
	for i, q := range questions {
		answer, err := v.api.Skeptic(v.ctx, v.about(q, summaryValues))
		if err != nil {
			return nil, err
		}
		all[i] = v.summarize(q, answer)
	}
	return all, nil
}

func (v *visit) summarize(q question, answer *v1.SkepticResponse) summary {
	v.units[q.Predicate] = answer.Unit
	s := summary{Question: q, Verdict: verdictOf(answer.Status, answer.Beside)}
	x := 0.0
	for _, c := range answer.Claims {
		holds := c.Holds
		if answer.Settled != nil {
			holds = v.countsFor(q.Predicate, answer.Settled.Value, c)
		}
		if holds {
			s.Values, s.Share = append(s.Values, v.value(q.Predicate, c.Object)), s.Share+c.Share
		}
		s.Bar = append(s.Bar, segment{X: x, Width: 100 * c.Share, Holds: holds})
		x += 100 * c.Share
	}
	switch {
	case answer.Settled != nil:
		s.Values = []value{v.value(q.Predicate, answer.Settled.Value)}
	case len(s.Values) == 0 && len(answer.Claims) > 0:
		s.Values, s.Denied = []value{v.value(q.Predicate, answer.Claims[0].Object)}, true
	default:
		s.More = answer.Explanation.Many && answer.Values > len(answer.Claims)
	}
	return s
}

// countsFor reports whether an object is a value of an answer, in any of its spellings.
func (v *visit) countsFor(predicate string, object assertion.ObjectValue, c v1.SkepticClaim) bool {
	same := func(other assertion.ObjectValue) bool { return v.sameValue(predicate, object, other) }
	return same(c.Object) || slices.ContainsFunc(c.Others, same)
}

func (v *visit) sameValue(predicate string, a, b assertion.ObjectValue) bool {
	reader := measure.NewReader(v.description(predicate))
	return reader.Read(a) == reader.Read(b)
}
