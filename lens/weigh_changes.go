package lens

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/lens/measure"
)

// changes reports whether the newest value of the predicate holds.
func (in *Input) changes() bool {
	d := in.Rules.Description
	return d != nil && !d.Removed && d.Changes && !in.Rules.many(in.Predicate)
}

// rivalSeconds is how much later a statement must be made to overtake another. Those of one second are always rivals.
func (in *Input) rivalSeconds() int64 {
	if in.Version < RulesV4 {
		return 24 * 60 * 60
	}
	return int64(max(in.Rules.Description.RivalSeconds(), 1))
}

// latestReadings keeps the statements that agree with the latest reading of their source, whoever
// made it, and notes since when the source has given each value. The others go to in.replaced.
func (in *Input) latestReadings(timely, current []statement) []statement {
	type reading struct {
		at            uint64
		list          string
		since, before map[measure.Reading]uint64
		surest        *statement
	}
	meaning, latest := in.meanings(), map[assertion.Hash]*reading{}
	for i := range slices.Backward(timely) {
		s := &timely[i]
		if s.denies {
			continue
		}
		last := latest[s.claim.SourceHash]
		if last == nil {
			last = &reading{since: map[measure.Reading]uint64{}}
			latest[s.claim.SourceHash] = last
		} else if s.claim.Timestamp > last.at && (s.list == "" || s.list != last.list || s.complete) && !in.tooUnsureToReplace(s, last.surest) {
			last.since, last.before, last.surest = map[measure.Reading]uint64{}, last.since, nil
		}
		if last.surest == nil || s.claim.Confidence >= last.surest.claim.Confidence {
			last.surest = s
		}
		last.at, last.list = s.claim.Timestamp, s.list
		if value := meaning(s.value); last.since[value] == 0 {
			last.since[value] = cmp.Or(last.before[value], s.claim.Timestamp)
		}
	}
	kept, turned := current[:0], in.reversals(timely, meaning)
	for _, s := range current {
		stillGiven := s.denies || s.bundle != nil
		if !stillGiven {
			s.since, stillGiven = latest[s.claim.SourceHash].since[meaning(s.value)]
		}
		if stillGiven && s.bundle == nil && turned != nil {
			stillGiven = turned(&s)
		}
		if stillGiven || in.isPreferredEdition(&s) { // which no other agent can replace
			kept = append(kept, s)
		} else if !s.denies {
			in.replaced = append(in.replaced, s)
		}
	}
	return kept
}

// tooUnsureToReplace reports whether a statement is too unsure to replace what another agent has read in the same
// source. Nor does an assistant's report replace what a person has said in the same conversation.
func (in *Input) tooUnsureToReplace(s, earlier *statement) bool {
	if in.Version < RulesV4 || !isGuess(s.claim.Confidence, earlier.claim.Confidence) {
		return false
	}
	return s.agent != earlier.agent || in.Version >= RulesV6 && extracted.Witnessed(&s.claim.Assertion)
}

// reversals follows how each source has gone from giving a value to denying it and back. The result dates a
// statement by the last such reversal, and reports whether it still stands. It is nil if nothing is denied.
func (in *Input) reversals(timely []statement, meaning func(assertion.ObjectValue) measure.Reading) func(*statement) bool {
	if in.Version < RulesV4 || !slices.ContainsFunc(timely, func(s statement) bool { return s.denies }) {
		return nil
	}
	type topic struct {
		source assertion.Hash
		value  measure.Reading
	}
	reversals := map[topic]*statement{}
	for i := range slices.Backward(timely) {
		s := &timely[i]
		if about := (topic{s.claim.SourceHash, meaning(s.value)}); reversals[about] == nil || reversals[about].denies != s.denies && !in.tooUnsureToReplace(s, reversals[about]) {
			reversals[about] = s
		}
	}
	return func(s *statement) bool {
		turn := reversals[topic{s.claim.SourceHash, meaning(s.value)}]
		s.since = max(s.since, turn.claim.Timestamp)
		return turn.denies == s.denies || s.claim.Timestamp >= turn.claim.Timestamp
	}
}

// discountOvertaken takes from some values the support that would be overtaken if there were no tolerance. Numbers are
// then grouped around those that hold now, so an earlier one supports a near successor but is not shown in its place.
func (in *Input) discountOvertaken(stated []assertion.ValueTally, current, timely []statement) {
	description := *in.Rules.Description
	description.Tolerance = ""
	exact := *in
	exact.Rules.Description = &description
	exact.Grouping.Tolerance = Tolerance{}
	exact.replaced = nil
	exact.ended = nil
	current = slices.Clone(current)
	timely = slices.Clone(timely)
	exact.join(stated, current, timely)
	exact.traceCopies(current, timely)
	holding := exact.notOvertaken(current)
	for i := range holding {
		holding[i].value = holding[i].claim.Object
	}
	left := map[assertion.ObjectValue]assertion.ValueTally{}
	for _, v := range exact.tally(holding, false).Values {
		left[v.Object] = v
	}
	for i := range stated {
		v, holds := left[stated[i].Object]
		if !holds {
			v.Object = stated[i].Object
			for class := range v.Tiers { // so that the newest of the earlier values stands for those near it
				v.Tiers[class].Newest = stated[i].Tiers[class].Newest
			}
		}
		stated[i] = v
	}
}

// notOvertaken returns the statements that no other has overtaken. The rest go to in.overtaken.
// Values and their denials end each other first. A value that the remaining denials outweigh overtakes nothing.
func (in *Input) notOvertaken(current []statement) (kept []statement) {
	all := func(*update) bool { return true }
	var ended []statement
	if in.Version >= RulesV4 && slices.ContainsFunc(current, func(s statement) bool { return s.denies }) {
		in.updates = in.appendUpdates(nil, current, false)
		contradicts := in.contradiction()
		ended, current = in.overtake(current, all, func(u *update, s *statement) bool { return u.denies != s.denies && contradicts(u, s) })
	}
	balance := map[assertion.ObjectValue]float64{} // of support and denials
	if denied := in.tally(current, true).Values; len(denied) > 0 {
		for _, v := range in.tally(current, false).Values {
			balance[v.Object] = v.Support()
		}
		for _, v := range denied {
			balance[v.Object] -= v.Support()
		}
	}
	in.updates = slices.DeleteFunc(in.appendUpdates(in.appendUpdates(nil, ended, true), current, false), func(u update) bool {
		return u.denies && in.Version < RulesV4 || !u.denies && !u.ended && rounded(balance[u.value]) < 0
	})
	in.overtaken, kept = in.overtake(current, all, in.contradiction())
	in.overtaken = append(in.overtaken, ended...)
	return kept
}
