package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// ballotOfSource is one agent's answer on one source: a single value, or a list.
type ballotOfSource struct {
	// statement is the strongest of the answer's statements.
	statement
	values map[assertion.ObjectValue]bool
}

// ballots returns the answers of the sources, if any of them is a list of several values. A
// predicate with many values has none, because a source need not give all of its values.
func (in *Input) ballots() (all []ballotOfSource) {
	if in.Rules.many(in.Predicate) || !slices.ContainsFunc(in.statements, func(s statement) bool { return s.list != "" }) {
		return nil
	}
	positions, anyList := map[speaker]int{}, false
	for _, s := range in.statements {
		if s.denies || isUnknown(s.value) {
			continue
		}
		who := speaker{s.claim.SourceHash, s.agent}
		at, ok := positions[who]
		if !ok {
			at = len(all)
			positions[who], all = at, append(all, ballotOfSource{s, map[assertion.ObjectValue]bool{}})
		} else if in.compareStrength(s, all[at].statement) < 0 {
			all[at].statement = s
		}
		all[at].values[s.value] = true
		anyList = anyList || len(all[at].values) > 1
	}
	if !anyList {
		return nil
	}
	return all
}

// listed reports whether some source gives a value together with others.
func (j *judge) listed(value assertion.ObjectValue) bool {
	return slices.ContainsFunc(j.ballots, func(b ballotOfSource) bool { return len(b.values) > 1 && b.values[value] })
}

// contradict reports whether two values exclude each other, and no source gives them together.
func (j *judge) contradict(a, b assertion.ObjectValue) bool {
	return j.values.exclude(a, b) && !slices.ContainsFunc(j.ballots, func(one ballotOfSource) bool { return one.values[a] && one.values[b] })
}

// answersWithout returns one statement for each answer that has neither a value nor anything
// compatible with it. They all have the value opposite.
func (j *judge) answersWithout(value assertion.ObjectValue) (against []statement) {
	for _, b := range j.ballots {
		without := !b.values[value]
		for other := range b.values {
			if without = without && j.values.exclude(value, other); !without {
				break
			}
		}
		if without {
			b.value = opposite
			against = append(against, b.statement)
		}
	}
	return against
}

// holdsInList reports whether a value of a list has no more against it than for it.
func (j *judge) holdsInList(c *Candidate) bool {
	return j.contest(c.Object, append(j.answersWithout(c.Object), j.statementsOn(c.Object, true)...)) != lost
}
