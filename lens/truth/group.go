package truth

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// grouped is the problem with the values joined that answers count as one, so that an agent
// is not taken for wrong because it writes "1.2 km" where others write "1200 m".
func (b *Builder) grouped() *problem {
	out := b.problem
	out.questions = make([]question, len(b.questions))
	for i, q := range b.questions {
		b.pause(i)
		if len(q.voices) > 1 {
			out.questions[i] = b.group(i)
		}
	}
	return &out
}

// group renumbers the values of one question, and finds its gold label among them.
func (b *Builder) group(idx int) question {
	q, stated := b.questions[idx], b.values[idx]
	values := make([]assertion.ValueTally, len(stated), len(stated)+1)
	for i, object := range stated {
		values[i].Object = object
	}
	for _, v := range q.voices { // learning knows no source classes: one tier stands for all
		values[v.value].Tiers[0].Voices++
		values[v.value].Tiers[0].Confidence += v.weight
	}
	label, labelled := b.goldOf[idx]
	gold := len(values)
	if labelled {
		if i := slices.Index(stated, label); i >= 0 {
			gold = i
		} else {
			values = append(values, assertion.ValueTally{Object: label})
		}
	}
	predicate := b.predicates[q.predicate]
	rules := b.RulesOf(predicate)
	countsFor := rules.Summing(predicate, lens.Grouping{}).Join(values)

	contains := rules.Contains()
	vague := vagueValues(values, countsFor, contains)

	groups, leaders := map[int]int{}, []int(nil)
	voices := make([]voice, 0, len(q.voices))
	for _, v := range q.voices {
		if leader := countsFor[v.value]; !vague[leader] {
			v.value = number(groups, &leaders, leader)
			voices = append(voices, v)
		}
	}
	q.voices, q.values = voices, len(leaders)
	numberOf := rules.Numbers()
	for _, leader := range leaders {
		q.numbers = append(q.numbers, numberOf(values[leader].Object))
	}
	if labelled {
		if group, ok := groups[countsFor[gold]]; ok {
			q.gold = group
		} else if vague[countsFor[gold]] { // it does not say which of the values inside it is right
			q.gold = unlabelled
		}
	}
	return q
}

// maxCompared bounds the values that each value of a question is compared with.
const maxCompared = 32

// vagueValues marks the values that contain another one, as a range does. They are no rivals of
// it, and no votes for it. Only the newest values and the last, which may be the label, are tried.
func vagueValues(values []assertion.ValueTally, countsFor []int, contains func(outer, inner assertion.ObjectValue) bool) []bool {
	vague := make([]bool, len(values))
	for inner := range values {
		if inner >= maxCompared && inner != len(values)-1 {
			continue
		}
		for outer := range values {
			if countsFor[outer] == outer && countsFor[inner] != outer && contains(values[outer].Object, values[inner].Object) {
				vague[outer] = true
			}
		}
	}
	return vague
}
