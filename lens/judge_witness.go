package lens

import (
	"slices"

	"github.com/stemedb/stemedb/internal/extracted"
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

// followsItsRivals reports whether a witnessed statement has rivals, all of which are from its own agent, and none of
// which is both later and surer, as a person's word is.
func (j *judge) followsItsRivals(witnessed *statement) bool {
	rivals := false
	for s := range singleStatements(j.in.statements) {
		opposite := s.value == witnessed.value && s.denies != witnessed.denies
		other := !s.denies && !witnessed.denies && s.list != witnessed.list && j.values.exclude(s.value, witnessed.value)
		if !opposite && !other {
			continue
		}
		overrules := s.claim.Timestamp > witnessed.claim.Timestamp && s.claim.Confidence > witnessed.claim.Confidence
		if s.agent != witnessed.agent || overrules {
			return false
		}
		rivals = true
	}
	return rivals
}

// putWitnessedFirst moves the witnessed values to the front of some ranked ones.
func (j *judge) putWitnessedFirst(ranked []Candidate) {
	front := 0
	for i := 0; i < len(ranked) && len(j.witnessed) > 0; i++ {
		if c := ranked[i]; slices.Contains(j.witnessed, side{c.Object, false}) {
			copy(ranked[front+1:], ranked[front:i])
			ranked[front] = c
			front++
		}
	}
}
