package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// maxOutvoted bounds the outvoted values, strongest first, whose share is worked out.
const maxOutvoted = 10

// An outvoted rival could hold together with the shown values, and has lost to its denials, to "none",
// or to the answers that leave it out. It speaks against no shown value, but against the answer.

// addOutvoted lets the outvoted values worsen the verdict of a judgement, so that one with a rival is
// never calm. It returns their balances, in which they are what is against. If one of them has more
// dissent than any shown value, j.outvoted is set.
func (j *judge) addOutvoted(out *Judgement, showing *sides) (balances []balance) {
	j.outvoted = nil
	if j.in.Version < RulesV4 || len(out.Rivals) == 0 {
		return nil
	}
	diluted := out.Dissent > 0
	for _, c := range j.outvotedRivals(out, showing) {
		b := j.balanceAgainst(c, out.Shown[0])
		dissent := j.dissent(b)
		if diluted && dissent < disputedFrom { // another rival weighs against this one too, but must not end the dispute
			dissent = max(dissent, min(j.dissent(j.withoutRivals(out, c).balanceAgainst(c, out.Shown[0])), disputedFrom))
		}
		if dissent > out.Dissent || out.Dissent == 0 && j.outvoted == nil {
			out.Dissent, j.outvoted = dissent, c
		}
		balances = append(balances, b)
	}
	out.Verdict = Weaker(out.Verdict, Leading)
	if out.Dissent >= disputedFrom {
		out.Verdict = Weaker(out.Verdict, Disputed)
	}
	return balances
}

// outvotedRivals returns the strongest of the rivals that the dissent of the shown values leaves out.
func (j *judge) outvotedRivals(out *Judgement, showing *sides) (found []*Candidate) {
	first := out.Shown[0]
	if j.sourceAnswers == nil && j.denials == nil && !j.values.many { // as for most questions
		return nil
	}
	rivals := statedAmong(out.Rivals)
	for _, others := range [][]Candidate{j.ranked, j.outdated} {
		for i := range others {
			c := &others[i]
			if !rivals[c.Object] || showing.At(side{c.Object, true}) {
				continue
			}
			delete(rivals, c.Object) // it may be outdated too
			if first.Denied || j.inLists[c.Object] || (j.values.many || j.denials[c.Object] == lost) && !j.values.exclude(first.Object, c.Object) {
				found = append(found, c)
			}
		}
	}
	slices.SortStableFunc(found, func(a, b *Candidate) int { return compareSums(b.Stated, a.Stated) })
	return found[:min(len(found), maxOutvoted)]
}

func statedAmong(values []Value) map[assertion.ObjectValue]bool {
	stated := map[assertion.ObjectValue]bool{}
	for _, v := range values {
		stated[v.Object] = stated[v.Object] || !v.Denied
	}
	return stated
}

// balanceAgainst weighs what contradicts a rival against the rival. If nothing does, because a person
// has chosen the answer, the first shown value stands in.
func (j *judge) balanceAgainst(c *Candidate, first Value) balance {
	b := j.balanceOf(c, false)
	if i := slices.IndexFunc(j.ranked, func(c Candidate) bool { return c.Object == first.Object }); b.contra.voices == 0 && i >= 0 {
		b.contra = j.ranked[i].backing()
	}
	return balance{b.contra, b.pro}
}

// withoutRivals returns a judge that knows no rival but one, and no answer that has only rivals.
func (j *judge) withoutRivals(out *Judgement, but *Candidate) *judge {
	rivals, calm := statedAmong(out.Rivals), *j
	calm.outdated = nil
	calm.ranked = slices.DeleteFunc(slices.Clone(j.ranked), func(c Candidate) bool { return rivals[c.Object] && c.Object != but.Object })
	calm.sourceAnswers = slices.DeleteFunc(slices.Clone(j.sourceAnswers), func(b sourceAnswer) bool {
		for value := range b.values {
			if !rivals[value] {
				return false
			}
		}
		return true
	})
	return &calm
}
