package lens

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// An agent ends a fact by stating it again with an end (assertion.Assertion.Shortens). Until that end the newer claim
// holds, so the rule has work to do only afterwards.
//
// A value that had an end was temporary, so what it had replaced counts again. One that had none has replaced the
// earlier values for good: when Ann leaves Acme, she does not work for her first employer again.

// Ending is a claim that would hold at the time of an answer if a newer one had not ended it.
type Ending struct {
	Claim, By *assertion.Claim
}

// Endings returns the claims that newer ones have ended.
func (in *Input) Endings() []Ending { return in.endings }

// withoutEnded returns some statements, newest first, without those that their agent has ended.
func (in *Input) withoutEnded(timely []statement) []statement {
	if in.Version < RulesV8 || len(timely) == 0 || len(in.ended)+len(in.endedDenials) == 0 {
		return timely
	}

	ends := in.newEndFinder()
	many := in.Rules.many(in.Predicate)
	closed := map[voiceID][]closedFact{}
	kept := make([]statement, 0, len(timely))
	for _, s := range timely {
		who := s.inRow().voiceID
		if by := ends.of(&s); by != nil && !in.inOneEdition(by, s.claim) {
			if len(in.endings) == 0 || in.endings[len(in.endings)-1].Claim != s.claim {
				in.endings = append(in.endings, Ending{s.claim, by})
				in.Elsewhen++
			}
			if !s.denies && s.claim.Qualifiers().Until == nil && len(closed[who]) < maxHistory {
				closed[who] = append(closed[who], closedFact{s, *by.Qualifiers().Until})
			}
			continue
		}

		if slices.ContainsFunc(closed[who], func(f closedFact) bool { return f.hasReplaced(&s, many) }) {
			in.replaced = append(in.replaced, s)
			continue
		}
		kept = append(kept, s)
	}
	return kept
}

// closedFact is a value that was stated without an end, and has got one since.
type closedFact struct {
	statement
	end int64
}

// hasReplaced reports whether the fact had taken the place of an older statement of its agent. One whose period
// begins after the fact's end is about another time.
func (f *closedFact) hasReplaced(older *statement, many bool) bool {
	switch {
	case older.denies, older.bundle != nil, entryOf(older.claim).from >= f.end:
		return false
	case older.value == f.value:
		return true
	case f.list != "" && f.list == older.list:
		return false
	}
	return f.complete || !many && !assertion.StandsApart(f.list) && !assertion.StandsApart(older.list)
}

// endFinder finds the claims that end statements. It must be asked about those newest first.
type endFinder struct {
	meaning func(assertion.ObjectValue) measure.Reading
	// older are the statements whose period is over that no statement so far has preceded, newest first. Of the
	// others, newer has the one with the last end for each fact.
	older []statement
	newer map[fact]*assertion.Claim
}

// fact is what an agent says on a source, from a stated start or from math.MinInt64.
type fact struct {
	voiceID
	meaning measure.Reading
	denies  bool
	from    int64
}

func (in *Input) newEndFinder() *endFinder {
	over := slices.DeleteFunc(slices.Concat(in.ended, in.endedDenials), func(s statement) bool {
		q := s.claim.Qualifiers()
		return s.bundle != nil || q.From == nil && !s.claim.ReportsEnd()
	})
	slices.SortStableFunc(over, newestStatementFirst)
	return &endFinder{meaning: in.meanings(), older: over, newer: map[fact]*assertion.Claim{}}
}

func (f *endFinder) factOf(s *statement) fact {
	return fact{s.inRow().voiceID, f.meaning(s.value), s.denies, entryOf(s.claim).from}
}

// of returns the claim that has ended a statement, or nil.
func (f *endFinder) of(s *statement) *assertion.Claim {
	for len(f.older) > 0 && assertion.NewerClaim(f.older[0].claim, s.claim) {
		end, about := f.older[0].claim, f.factOf(&f.older[0])
		if known := f.newer[about]; known == nil || *known.Qualifiers().Until < *end.Qualifiers().Until {
			f.newer[about] = end
		}
		f.older = f.older[1:]
	}
	if len(f.newer) == 0 || s.bundle != nil {
		return nil
	}

	sameStart := f.factOf(s)
	noStart := sameStart
	noStart.from = math.MinInt64
	for _, end := range []*assertion.Claim{f.newer[sameStart], f.newer[noStart]} {
		if end != nil && end.Shortens(&s.claim.Assertion) {
			return end
		}
	}
	return nil
}

// inOneEdition reports whether two claims are rows of one edition, whose order says nothing.
func (in *Input) inOneEdition(a, b *assertion.Claim) bool {
	return in.editionOf(a) != nil && in.editionOf(b) != nil && in.sameFile(a, b)
}
