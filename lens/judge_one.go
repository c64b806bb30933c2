package lens

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Listed returns the spelling in which a Judgement has a value, and false if it has none.
func (in *Input) Listed(j *Judgement, value assertion.ObjectValue) (assertion.ObjectValue, bool) {
	has := func(value assertion.ObjectValue) bool {
		return slices.ContainsFunc([][]Value{j.Shown, j.Rivals, j.Compatible, j.Previous}, func(list []Value) bool {
			return slices.ContainsFunc(list, func(v Value) bool { return v.Object == value })
		})
	}
	if has(value) {
		return value, true
	}
	if counted := in.countsAs(value); has(counted) {
		return counted, true
	} else if i := slices.IndexFunc(in.Tally.Others[counted], has); i >= 0 && j.Preferred != nil {
		return in.Tally.Others[counted][i], true
	}
	return assertion.ObjectValue{}, false
}

// About returns what a Resolution says about one of its values, and judges nothing anew. A value that
// is shown, or that held before among many, is left with its own verdict and what contradicts it.
// Any other value comes first in its list, beside the values that are shown instead of it.
func (in *Input) About(whole *Resolution, value assertion.ObjectValue) *Resolution {
	r, j, many := *whole, *whole.Judgement, in.Rules.many(in.Predicate)
	r.Judgement = &j
	shown, otherShown := valuesFor(j.Shown, value)
	rivals, otherRivals := valuesFor(j.Rivals, value)
	compatible, otherCompatible := valuesFor(j.Compatible, value)
	previous, otherPrevious := valuesFor(j.Previous, value)
	if len(shown) == 0 && (!many || len(previous) == 0) {
		j.Rivals, j.Compatible, j.Previous = append(rivals, otherRivals...), append(compatible, otherCompatible...), append(previous, otherPrevious...)
		return &r
	}

	j = Judgement{Shown: shown, Rivals: rivals, Compatible: compatible, Previous: previous, Verdict: Unclaimed, Reason: "This value no longer holds."}
	if len(shown) > 0 {
		j.Verdict, j.Dissent = shown[0].Verdict, shown[0].Dissent
		j.Preferred = whole.Judgement.Preferred
		j.Reason = fmt.Sprintf("This is the verdict on one of %d values.", whole.Explanation.Values)
	}
	contested := j.Dissent > 0 || j.Verdict == Tied
	for _, v := range slices.Concat(otherShown, otherRivals) {
		against := v.Verdict == "" || v.Verdict == Tied && j.Verdict == Tied
		if contested && against && (!many || isNone(v.Object)) {
			v.Verdict, v.Dissent = "", 0
			j.Rivals = append(j.Rivals, v)
		}
	}
	if newer := whole.Judgement.Newer; newer != nil && slices.Contains(j.Rivals, *newer) {
		j.Newer = newer
	}
	if !contested {
		r.Conflict = Conflict{Status: Unanimous}
	}
	if j.Verdict != Settled && j.Verdict != Challenged { // the status ignores a decision
		r.Conflict.Status = j.Verdict.status()
	}
	r.Winner, r.RunnersUp = whole.candidatesFor(value, j.Rivals)
	r.Explanation.Voices = 0
	if r.Winner != nil {
		r.Explanation.Voices = r.Winner.Voices
	}
	for i := range r.RunnersUp {
		r.Explanation.Voices += r.RunnersUp[i].Voices
	}
	return &r
}

// valuesFor divides a list into a value with its denial, and the others.
func valuesFor(list []Value, value assertion.ObjectValue) (own, others []Value) {
	for _, v := range list {
		if v.Object == value {
			own = append(own, v)
		} else {
			others = append(others, v)
		}
	}
	return own, others
}

// candidatesFor returns the candidate of a value, and those of its rivals.
func (r *Resolution) candidatesFor(value assertion.ObjectValue, rivals []Value) (own *Candidate, others []Candidate) {
	if r.Winner == nil {
		return nil, nil
	}
	against := map[assertion.ObjectValue]bool{}
	for _, v := range rivals {
		against[v.Object] = true
	}
	keep := func(c *Candidate) {
		if c.Object == value || r.Judgement.Preferred != nil && slices.Contains(c.Others, value) {
			own = c
		} else if against[c.Object] {
			others = append(others, *c)
		}
	}
	keep(r.Winner)
	for i := range r.RunnersUp {
		keep(&r.RunnersUp[i])
	}
	return own, others
}
