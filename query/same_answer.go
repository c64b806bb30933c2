package query

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// FullOutcome is an outcome with all of its shown values, of which an Answer lists only the first.
type FullOutcome struct {
	*v1.Outcome
	shown []lens.Value
	// Taken are those that a table takes.
	Taken []lens.Value
}

// SameValues reports whether two answers to a question have the same shown values and winner, by
// the rules of the later one's input. Which of several shown values is the winner does not matter.
func SameValues(in *lens.Input, then, now FullOutcome) bool {
	isNumber := func(v lens.Value) bool { return v.Object.Kind() == assertion.KindNumber }
	if then.Answer.Unit != now.Answer.Unit && slices.ContainsFunc(then.shown, isNumber) {
		return false
	}
	return in.SameValues(then.shown, now.shown) && (then.showsWinner() && now.showsWinner() || in.SameValues(then.winner(), now.winner()))
}

// Taken returns the values that a table takes from an answer. Of a tie that is the first value or list, unless the
// predicate is described as having many values.
func (q *QuestionInput) Taken(j *lens.Judgement) []lens.Value {
	if d := q.Rules.Description; len(j.Shown) > 1 && j.Shown[0].Verdict == lens.Tied && (d == nil || d.Values != assertion.ValuesMany) {
		return lens.Alternative(j.Shown)
	}
	return j.Shown
}

// EndOf returns when the first of the values that a table takes ends, with its period or its decision, or 0.
func (q *QuestionInput) EndOf(j *lens.Judgement) uint64 {
	end := q.ValidUntil(q.Taken(j))
	if q.Rules.Decision == nil || q.Settled == nil {
		return end
	}
	return FirstEnd(end, q.Settled.ValidUntil)
}

// FirstEnd returns the earlier of two ends, of which 0 is none.
func FirstEnd(a, b uint64) uint64 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

func (a FullOutcome) showsWinner() bool {
	return a.Winner != nil && slices.ContainsFunc(a.shown, func(v lens.Value) bool { return v.Object == *a.Winner })
}

func (a FullOutcome) winner() []lens.Value {
	if a.Winner == nil {
		return nil
	}
	return []lens.Value{{Object: *a.Winner}}
}
