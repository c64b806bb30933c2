package lens

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// day is how much later, in seconds, a value must be given to overtake another.
const day = 24 * 60 * 60

// maxUpdates bounds the values of each source class, newest first, that can overtake others.
const maxUpdates = 100

// changes reports whether the newest value of the predicate holds.
func (in *Input) changes() bool {
	d := in.Rules.Description
	return d != nil && !d.Removed && d.Changes && !in.Rules.many(in.Predicate)
}

// latestReadings keeps the statements that agree with the latest reading of their source, whoever
// made it, and notes since when the source has given each value. The others go to in.replaced.
func (in *Input) latestReadings(timely, current []statement) []statement {
	type reading struct {
		at            uint64
		list          string
		since, before map[measure.Reading]uint64
	}
	meaning, latest := in.meanings(), map[assertion.Hash]*reading{}
	for _, s := range slices.Backward(timely) {
		if s.denies {
			continue
		}
		last := latest[s.claim.SourceHash]
		if last == nil {
			last = &reading{since: map[measure.Reading]uint64{}}
			latest[s.claim.SourceHash] = last
		} else if s.claim.Timestamp > last.at && (s.list == "" || s.list != last.list) {
			last.since, last.before = map[measure.Reading]uint64{}, last.since
		}
		last.at, last.list = s.claim.Timestamp, s.list
		if value := meaning(s.value); last.since[value] == 0 {
			last.since[value] = cmp.Or(last.before[value], s.claim.Timestamp)
		}
	}
	kept := current[:0]
	for _, s := range current {
		stillGiven := s.denies || s.bundle != nil
		if !stillGiven {
			s.since, stillGiven = latest[s.claim.SourceHash].since[meaning(s.value)]
		}
		if stillGiven || in.isPreferredEdition(&s) { // which no other agent can replace
			kept = append(kept, s)
		} else {
			in.replaced = append(in.replaced, s)
		}
	}
	return kept
}

// notOvertaken returns the statements that no other has overtaken. The rest go to in.overtaken.
// A value without any confidence, or that its denials outweigh, overtakes nothing.
func (in *Input) notOvertaken(current []statement) (kept []statement) {
	balance := map[assertion.ObjectValue]float64{} // of support and denials
	if denied := in.tally(current, true).Values; len(denied) > 0 {
		for _, v := range in.tally(current, false).Values {
			balance[v.Object] = v.Support()
		}
		for _, v := range denied {
			balance[v.Object] -= v.Support()
		}
	}
	in.updates = slices.DeleteFunc(slices.Clone(current), func(s statement) bool {
		return s.denies || IsUnknown(s.value) || s.claim.Confidence == 0 || rounded(balance[s.value]) < 0 || s.origin != s.claim.SourceHash // a copy only repeats
	})
	slices.SortStableFunc(in.updates, func(a, b statement) int { return cmp.Compare(b.since, a.since) })
	in.overtaken, kept = splitByAge(current, in.overtaking(func(assertion.ObjectValue) bool { return true }))
	return kept
}

// overtaking returns a test of whether a source of at least a statement's class began to give
// another value a day or more later. Only the values that by accepts can overtake.
func (in *Input) overtaking(by func(assertion.ObjectValue) bool) func(*statement) bool {
	type update struct {
		value assertion.ObjectValue
		list  string
	}
	var byClass [assertion.NumTiers][]*statement // the newest of each update, newest first
	var known [assertion.NumTiers]map[update]bool
	listed := map[update]bool{}
	for i := range in.updates {
		s := &in.updates[i]
		u, class := update{s.value, s.list}, s.claim.SourceClass
		if listed[u] = true; by(s.value) && !known[class][u] && len(byClass[class]) < maxUpdates {
			if known[class] == nil {
				known[class] = map[update]bool{}
			}
			known[class][u], byClass[class] = true, append(byClass[class], s)
		}
	}
	values := in.relations()
	return func(s *statement) bool {
		for class := assertion.SourceClass(0); class <= s.claim.SourceClass && !s.denies; class++ {
			for _, later := range byClass[class] {
				if later.since < s.claim.Timestamp+day {
					break
				}
				if values.exclude(later.value, s.value) && (later.list == "" || !listed[update{s.value, later.list}]) {
					return true
				}
			}
		}
		return false
	}
}
