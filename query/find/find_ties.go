package find

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// heldAmong returns those of some shown values that are neither denied nor unknown.
func heldAmong(rules *lens.Rules, shown []lens.Value) (held []assertion.ObjectValue) {
	for _, v := range shown {
		if !v.Denied && !query.ShowsUnknown(rules, v.Object) {
			held = append(held, v.Object)
		}
	}
	return held
}

// outcomesOfTie returns, for each side of a tie, the values that would hold if that side won. It is nil without a tie.
func outcomesOfTie(rules *lens.Rules, shown []lens.Value) (outcomes [][]assertion.ObjectValue) {
	isTied := func(v lens.Value) bool { return v.Verdict == lens.Tied }
	if !slices.ContainsFunc(shown, isTied) {
		return nil
	}

	certain := slices.DeleteFunc(slices.Clone(shown), isTied)
	tied := slices.DeleteFunc(slices.Clone(shown), func(v lens.Value) bool { return !isTied(v) })
	for len(tied) > 0 {
		side := lens.Alternative(tied)
		outcomes = append(outcomes, heldAmong(rules, slices.Concat(certain, side)))
		tied = tied[len(side):]
	}
	return outcomes
}

// DependsOnTie reports whether a question would fail the condition if one side of its tie won.
func (c *Condition) DependsOnTie(q Tested) bool {
	return slices.ContainsFunc(q.outcomes, func(held []assertion.ObjectValue) bool { return !c.MetBy(held) })
}

// TieCounts has, for each condition, the number of matches that meet it only by a tie.
type TieCounts map[*Condition]int

// Add counts a match that meets some conditions only by a tie.
func (t TieCounts) Add(conditions []*Condition) {
	for _, c := range conditions {
		t[c]++
	}
}

// Notes has one for each condition that was counted. The counts cover the same rows as a response's total, and so all pages.
// With atLeast, further rows were not tested.
func (t TieCounts) Notes(conditions []*Condition, atLeast bool) (notes []string) {
	for _, c := range conditions {
		n := t[c]
		if n == 0 {
			continue
		}

		rows := "rows match"
		if n == 1 {
			rows = "row matches"
		}
		count := fmt.Sprint(n)
		if atLeast {
			count = "at least " + count
		}
		notes = append(notes, fmt.Sprintf("%s %s %s only by a tie with a value that does not", count, rows, c.clause))
	}
	return notes
}
