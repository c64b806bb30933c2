package lens

import (
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// sourceAnswer is one agent's answer on one source: a single value, or a list.
type sourceAnswer struct {
	// statement is the strongest of the answer's statements. Its value is the least of the answer's,
	// so that the same list by two agents is one voice.
	statement
	values map[assertion.ObjectValue]bool
}

// precedes reports whether the answer was given before a claim. An amendment stands for one that was.
func (a *sourceAnswer) precedes(c *assertion.Claim) bool {
	_, amends := a.claim.Amends()
	return amends || a.claim.Commit.Compare(c.Commit.Position) < 0
}

// sourceAnswers returns the answers of the sources, if any of them is a list of several values. A
// predicate with many values has none, because a source need not give all of its values.
func (in *Input) sourceAnswers() (all []sourceAnswer) {
	if in.Rules.many(in.Predicate) || !slices.ContainsFunc(in.statements, func(s statement) bool { return s.list != "" }) {
		return nil
	}
	positions, anyList := map[row]int{}, false
	var also []statement
	for _, s := range in.statements {
		s.agent = in.answeringAgent(&s)
		if s.denies || in.Rules.IsUnknown(s.value) {
			continue
		} else if in.Version >= RulesV4 && assertion.IsAlso(s.list) {
			also = append(also, s)
			continue
		}
		who := s.inRow()
		at, ok := positions[who]
		if !ok {
			at = len(all)
			positions[who], all = at, append(all, sourceAnswer{s, map[assertion.ObjectValue]bool{}})
		}
		b := &all[at]
		least := slices.MinFunc([]assertion.ObjectValue{b.value, s.value}, assertion.ObjectValue.Compare)
		if in.compareStrength(s, b.statement) < 0 {
			b.statement = s
		}
		b.value, b.values[s.value] = least, true
		anyList = anyList || len(b.values) > 1
	}
	slices.SortStableFunc(also, func(a, b statement) int { return a.claim.Commit.Compare(b.claim.Commit.Position) })
	for n, s := range also { // it joins what its agent had answered, or else is an answer by itself
		joined := false
		for i := 0; i < len(all) && n*len(all) < maxContested; i++ {
			if b := all[i]; b.agent == s.agent && b.precedes(s.claim) {
				b.values[s.value], joined = true, true
				anyList = anyList || len(b.values) > 1
			}
		}
		if !joined {
			all = append(all, sourceAnswer{s, map[assertion.ObjectValue]bool{s.value: true}})
		}
	}
	for _, s := range in.overtaken { // its source has not left it out
		if at, ok := positions[s.inRow()]; ok && !s.denies {
			all[at].values[s.value] = true
		}
	}
	if !anyList {
		return nil
	}
	return all
}

// valuesInLists returns the values that some source gives together with others.
func valuesInLists(ballots []sourceAnswer) (listed map[assertion.ObjectValue]bool) {
	for _, b := range ballots {
		if len(b.values) > 1 {
			if listed == nil {
				listed = map[assertion.ObjectValue]bool{}
			}
			maps.Copy(listed, b.values)
		}
	}
	return listed
}

// alwaysWith returns the values that are in every answer which has a certain one. They have the same
// answers for and against them, so a list is not torn apart where it is the strongest answer.
func (j *judge) alwaysWith(value assertion.ObjectValue) (common map[assertion.ObjectValue]bool) {
	for _, b := range j.sourceAnswers {
		switch {
		case !b.values[value]:
		case common == nil:
			common = maps.Clone(b.values)
		default:
			maps.DeleteFunc(common, func(v assertion.ObjectValue, _ bool) bool { return !b.values[v] })
		}
	}
	return common
}

// keepListsTogether moves each tied value up to the first one that it always comes with.
func (j *judge) keepListsTogether(answer []shownValue) {
	for next := 0; j.in.Version >= RulesV4 && next < len(answer); {
		head, with := answer[next], j.alwaysWith(answer[next].Object)
		next++
		for i := next; head.tied && i < len(answer); i++ {
			if s := answer[i]; s.tied && with[s.Object] {
				copy(answer[next+1:i+1], answer[next:i])
				s.continues = true
				answer[next], next = s, next+1
			}
		}
	}
}

// contradict reports whether two values exclude each other, and no source gives them together.
func (j *judge) contradict(a, b assertion.ObjectValue) bool {
	return j.values.exclude(a, b) && !slices.ContainsFunc(j.sourceAnswers, func(one sourceAnswer) bool { return one.values[a] && one.values[b] })
}

// answersWithout returns one statement for each answer that has neither a value nor anything
// compatible with it. For a fact that changes, an answer from before the value came is left out.
func (j *judge) answersWithout(value assertion.ObjectValue) (against []statement) {
	for _, b := range j.sourceAnswers {
		without := !b.values[value]
		for other := range b.values {
			without = without && j.values.exclude(value, other)
			if !without {
				break
			}
		}
		if without {
			against = append(against, b.statement)
		}
	}
	_, against = j.in.overtake(against, func(u *update) bool { return u.side == side{value, false} }, func(*update, *statement) bool { return true })
	return against
}

// holdsInList reports whether a value of a list has no more against it than for it.
func (j *judge) holdsInList(c *Candidate) bool {
	j.contested += len(j.sourceAnswers) + len(j.in.updates)
	if j.contested > maxContested {
		return 2*c.Voices >= uint64(len(j.sourceAnswers))
	}
	return j.contest(c.Object, append(j.answersWithout(c.Object), j.statementsOn(c.Object, true)...)) != lost
}
