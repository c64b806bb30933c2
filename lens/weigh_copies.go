package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// traceCopies gives each copy the source of its original as its origin, so that they are one voice.
// A copy is derived from a claim that says the same, or from one of Rules.Originals. One that names
// several follows the first, so that it never merges voices which were independent without it.
func (in *Input) traceCopies(current, timely []statement) {
	if !slices.ContainsFunc(current, func(s statement) bool { return len(s.claim.DerivedFrom) > 0 }) {
		return
	}
	byHash := make(map[assertion.Hash]*statement, len(timely))
	for i := range timely {
		byHash[timely[i].claim.Hash] = &timely[i]
	}
	type saying struct {
		of     assertion.Hash // a claim, or in firstHand a source
		value  assertion.ObjectValue
		denies bool
	}
	origins := map[saying]assertion.Hash{}
	var originOf func(claim saying) assertion.Hash
	originOf = func(claim saying) assertion.Hash {
		origin, ok := origins[claim]
		if ok {
			return origin
		}
		origin, premises := in.Rules.Originals[claim.of].Source, in.Rules.Originals[claim.of].DerivedFrom
		if s := byHash[claim.of]; s != nil {
			origin, premises = s.claim.SourceHash, s.claim.DerivedFrom
		}
		origins[claim] = origin // Originals come from a receipt too, and may form a circle there
		for _, h := range premises {
			_, withdrawn := in.Rules.Originals[h]
			if s := byHash[h]; s != nil && s.value == claim.value && s.denies == claim.denies || s == nil && withdrawn {
				origins[claim] = originOf(saying{h, claim.value, claim.denies})
				break
			}
		}
		return origins[claim]
	}
	firstHand := map[saying]bool{}
	for i := range current {
		s := &current[i]
		if s.origin = originOf(saying{s.claim.Hash, s.value, s.denies}); s.origin == s.claim.SourceHash {
			firstHand[saying{s.origin, s.value, s.denies}] = true
		}
	}
	for i := range current { // a source that also says it at first hand must not count twice
		if s := &current[i]; firstHand[saying{s.claim.SourceHash, s.value, s.denies}] {
			s.origin = s.claim.SourceHash
		}
	}
}
