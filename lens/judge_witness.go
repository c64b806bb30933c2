package lens

import (
	"slices"

	"github.com/stemedb/stemedb/internal/memory/extracted"
)

// What an assistant has done or seen comes before what its own agent had been told earlier. No weight changes, so the
// earlier value stays a rival, and the assistant's claim gains nothing against those of other agents.

// findWitnessed notes the sides that come first by this rule, and lets them decide between a value and its denials.
// The rule belongs to the default lens, since whoever names another one asks for its order.
func (j *judge) findWitnessed() {
	_, isDefault := j.lens.(skeptic)
	if !isDefault || j.in.Version < RulesV6 || len(j.in.statements) < 2 {
		return
	}
	looked := 0
	for i := 0; i < len(j.in.statements) && looked < maxWitnessed; i++ {
		s := &j.in.statements[i]
		if !extracted.Witnessed(&s.claim.Assertion) || j.in.Rules.IsUnknown(s.value) {
			continue
		}
		looked++
		if !j.followsItsRivals(s) {
			continue
		}
		j.witnessed = append(j.witnessed, side{s.value, s.denies})
		if _, stated := j.denials[s.value]; stated && s.denies {
			j.denials[s.value] = lost
		} else if stated {
			j.denials[s.value] = won
		}
	}
}

// maxWitnessed bounds the witnessed statements, newest first, that are compared with all others.
const maxWitnessed = 100

// followsItsRivals reports whether a witnessed statement has rivals, none of which is both later and surer, as a
// person's word is. Other agents must not say anything else, even if it is compatible, since it would lose its place.
func (j *judge) followsItsRivals(witnessed *statement) bool {
	rivals := false
	for s := range singleStatements(j.in.statements) {
		agrees := s.value == witnessed.value && s.denies == witnessed.denies
		if s.agent != witnessed.agent && !agrees && !j.in.Rules.IsUnknown(s.value) {
			return false
		}
		prevails := s.claim.Timestamp > witnessed.claim.Timestamp && s.claim.Confidence > witnessed.claim.Confidence
		if rivals && !prevails { // one rival is enough, and comparing values is most of the work
			continue
		}
		together := s.list != "" && s.list == witnessed.list
		opposite := s.value == witnessed.value && s.denies != witnessed.denies
		other := !s.denies && !witnessed.denies && !together && j.values.exclude(s.value, witnessed.value)
		if !opposite && !other {
			continue
		}
		if prevails {
			return false
		}
		rivals = true
	}
	return rivals
}

func (j *judge) isWitnessed(c *Candidate) bool {
	return slices.Contains(j.witnessed, side{c.Object, false})
}

// yieldsToWitness reports whether a value is only a rival of a witnessed one, whatever its weight.
func (j *judge) yieldsToWitness(c *Candidate) bool {
	return !j.isWitnessed(c) && slices.ContainsFunc(j.witnessed, func(w side) bool { return !w.denies && j.contradict(w.value, c.Object) })
}

// putWitnessedFirst moves the witnessed values to the front of some ranked ones.
func (j *judge) putWitnessedFirst(ranked []Candidate) {
	front := 0
	for i := 0; i < len(ranked) && len(j.witnessed) > 0; i++ {
		if c := ranked[i]; j.isWitnessed(&c) {
			copy(ranked[front+1:], ranked[front:i])
			ranked[front] = c
			front++
		}
	}
}
