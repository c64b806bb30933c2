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
		if len(q.voices) > 1 {
			out.questions[i] = b.group(i)
		}
	}
	return &out
}

// group renumbers the values of one question, and finds its gold label among them.
func (b *Builder) group(place int) question {
	q, stated := b.questions[place], b.values[place]
	values := make([]assertion.ValueTally, len(stated), len(stated)+1)
	for i, object := range stated {
		values[i].Object = object
	}
	for _, v := range q.voices { // learning knows no source classes: one tier stands for all
		values[v.value].Tiers[0].Voices++
		values[v.value].Tiers[0].Confidence += v.weight
	}
	label, labelled := b.goldOf[place]
	gold := len(values)
	if labelled {
		if i := slices.Index(stated, label); i >= 0 {
			gold = i
		} else {
			values = append(values, assertion.ValueTally{Object: label})
		}
	}
	predicate := b.predicates[q.predicate]
	rules := b.rulesOf(predicate)
	countsFor := rules.Counting(predicate, lens.Grouping{}).Join(values)

	groups, leaders := map[int]int{}, []int(nil)
	voices := make([]voice, len(q.voices))
	for i, v := range q.voices {
		v.value = number(groups, &leaders, countsFor[v.value])
		voices[i] = v
	}
	q.voices, q.values = voices, len(leaders)
	numberOf := rules.Numbers()
	for _, leader := range leaders {
		q.numbers = append(q.numbers, numberOf(values[leader].Object))
	}
	if labelled {
		if group, ok := groups[countsFor[gold]]; ok {
			q.gold = group
		}
	}
	return q
}
