package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// outcome is how a value fares against what contradicts it, by the measure of a lens.
type outcome int

const (
	won outcome = iota
	drawn
	lost
)

// opposite stands for everything that contradicts a value, where a lens ranks the two.
var opposite = assertion.Reference("stemedb:opposite")

// weighDenials finds out which values their denials rule out.
func (j *judge) weighDenials() {
	if j.in.Denied == nil {
		return
	}
	stated := positionsOf(j.ranked)
	for i := range j.in.Denied.Values {
		d := &j.in.Denied.Values[i]
		if _, ok := stated[d.Object]; !ok {
			j.deniedOnly = append(j.deniedOnly, Candidate{Object: d.Object, Denied: denialOf(d)})
		}
		if j.values.isRange(d.Object) {
			j.deniedRanges = append(j.deniedRanges, d)
		}
	}
	j.denials = map[assertion.ObjectValue]outcome{}
	for i := range j.ranked {
		value := j.ranked[i].Object
		against := j.statementsOn(value, true)
		for _, d := range j.deniedRanges {
			if j.values.contains(d.Object, value) {
				against = slices.Concat(against, j.statementsOn(d.Object, true))
			}
		}
		j.denials[value] = j.contest(value, against)
	}
	slices.SortStableFunc(j.deniedOnly, func(a, b Candidate) int { return compareSums(b.Denied.Support, a.Denied.Support) })
}

// statementsOn returns those that give a value, or those that deny it.
func (j *judge) statementsOn(value assertion.ObjectValue, denies bool) []statement {
	if j.byValue == nil {
		j.byValue = map[side][]statement{}
		for _, s := range j.in.statements {
			j.byValue[side{s.value, s.denies}] = append(j.byValue[side{s.value, s.denies}], s)
		}
	}
	return j.byValue[side{value, denies}]
}

// contest lets the lens choose between a value and the statements against it. This gives a denial
// the weight that a claim of its source would have under that lens.
func (j *judge) contest(value assertion.ObjectValue, against []statement) outcome {
	if len(against) == 0 {
		return won
	}
	both := slices.Clone(j.statementsOn(value, false))
	for _, s := range against {
		s.value, s.denies = opposite, false
		both = append(both, s)
	}
	slices.SortStableFunc(both, func(a, b statement) int { return assertion.NewestFirst(a.claim, b.claim) })
	in := *j.in
	in.count(both)
	in.counted, in.rankOnly = in.Claims, true
	r, err := j.lens.Resolve(in)
	switch {
	case err != nil: // the lens has just ranked these claims
		return won
	case tied(j.lens, r.Winner, &r.RunnersUp[0]):
		return drawn
	case r.Winner.Object == opposite:
		return lost
	}
	return won
}

// contrary returns the statements against a value: its denials, and the answers that exclude it.
func (j *judge) contrary(value assertion.ObjectValue) (against []statement) {
	for _, s := range j.in.statements {
		denies := s.denies && (s.value == value || j.values.contains(s.value, value))
		if denies || !s.denies && j.ballots == nil && j.values.exclude(value, s.value) {
			against = append(against, s)
		}
	}
	return append(against, j.answersWithout(value)...)
}
