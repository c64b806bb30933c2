package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// contestResult is how a value fares against what contradicts it, by the measure of a lens.
type contestResult int

const (
	won contestResult = iota
	drawn
	lost
)

const (
	// maxContested bounds the statements that the lens weighs against single values, strongest value
	// first. Beyond it, support alone decides between a value and its denials, and a value of a list
	// holds if at least half of the answers have it.
	maxContested = 200_000
	// maxDeniedRanges bounds the denied ranges, strongest first, that also deny the values inside.
	maxDeniedRanges = 100
)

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
	slices.SortStableFunc(j.deniedRanges, func(a, b *assertion.ValueTally) int { return compareSums(b.Support(), a.Support()) })
	j.deniedRanges = j.deniedRanges[:min(len(j.deniedRanges), maxDeniedRanges)]
	j.denials = map[assertion.ObjectValue]contestResult{}
	for i := range j.ranked {
		j.denials[j.ranked[i].Object] = j.againstDenials(&j.ranked[i])
	}
	slices.SortStableFunc(j.deniedOnly, func(a, b Candidate) int { return compareSums(b.Denied.Support, a.Denied.Support) })
}

// againstDenials is how a value fares against its denials and those of the ranges that it lies in.
func (j *judge) againstDenials(c *Candidate) contestResult {
	denials, support := [][]statement{j.statementsOn(c.Object, true)}, c.Denied.Support
	for _, d := range j.deniedRanges {
		if j.values.contains(d.Object, c.Object) {
			denials, support = append(denials, j.statementsOn(d.Object, true)), support+d.Support()
		}
	}
	for _, statements := range denials {
		j.contested += len(statements)
	}
	switch {
	case j.contested <= maxContested:
		return j.contest(c.Object, slices.Concat(denials...))
	case support > c.Support:
		return lost
	}
	return won
}

// denialsOf returns the denials of a value, and those of the ranges that it lies in.
func (j *judge) denialsOf(value assertion.ObjectValue) (denials []statement) {
	if j.in.Denied == nil {
		return nil
	}
	for _, d := range j.deniedRanges {
		if j.values.contains(d.Object, value) {
			denials = append(denials, j.statementsOn(d.Object, true)...)
		}
	}
	return slices.Concat(j.statementsOn(value, true), denials)
}

// statementsOn returns those that give a value, or those that deny it.
func (j *judge) statementsOn(value assertion.ObjectValue, denies bool) []statement {
	if j.byValue == nil {
		j.byValue = j.in.statementsBySide()
	}
	return j.byValue[side{value, denies}]
}

func (in *Input) statementsBySide() map[side][]statement {
	bySide := map[side][]statement{}
	for _, s := range in.statements {
		bySide[side{s.value, s.denies}] = append(bySide[side{s.value, s.denies}], s)
	}
	return bySide
}

// contest lets the lens choose between a value and the statements against it. This gives a denial
// the weight that a claim of its source would have under that lens.
func (j *judge) contest(value assertion.ObjectValue, against []statement) contestResult {
	result, _, _ := j.rankAgainst(value, against)
	return result
}

// rankAgainst is contest with the lens's input and ranking, which are nil if nothing is against the value.
func (j *judge) rankAgainst(value assertion.ObjectValue, against []statement) (contestResult, *Input, *Resolution) {
	if len(against) == 0 {
		return won, nil, nil
	}
	opposite := assertion.Boolean(value != assertion.Boolean(true)) // any other value can stand for what is against
	both := slices.Clone(j.statementsOn(value, false))
	for _, s := range against {
		s.value, s.denies = opposite, false
		both = append(both, s)
	}
	slices.SortStableFunc(both, newestStatementFirst)
	in := *j.in
	in.count(both)
	in.counted, in.rankOnly = in.Claims, true
	r, err := j.lens.Resolve(in)
	if err != nil || len(r.RunnersUp) == 0 { // the lens has just ranked these claims, and an outdated value has none
		return won, nil, nil
	}
	ranked := []Candidate{*r.Winner, r.RunnersUp[0]}
	in.holdBackGuesses(j.lens, ranked, func(_, _ assertion.ObjectValue) bool { return true })
	*r.Winner, r.RunnersUp[0] = ranked[0], ranked[1]
	switch {
	case in.tied(j.lens, r.Winner, &r.RunnersUp[0]):
		return drawn, &in, r
	case r.Winner.Object == opposite:
		return lost, &in, r
	}
	return won, &in, r
}

// statementsAgainst returns the statements against a value: its denials, and the answers that exclude it.
func (j *judge) statementsAgainst(value assertion.ObjectValue) (against []statement) {
	for _, s := range j.in.statements {
		denies := s.denies && (s.value == value || j.values.contains(s.value, value))
		if denies || !s.denies && j.sourceAnswers == nil && j.values.exclude(value, s.value) {
			against = append(against, s)
		}
	}
	return append(against, j.answersWithout(value)...)
}
