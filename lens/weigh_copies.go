package lens

import (
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// traceCopies gives each copy the source of its original as its origin, so that they are one voice.
// A copy is derived from a claim that says the same, whether or not that still counts. One that names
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
	originals, equal := in.originals(byHash), in.equality()
	says := func(claim saying) bool {
		if s := byHash[claim.of]; s != nil {
			return s.value == claim.value && s.denies == claim.denies
		}
		o, known := originals[claim.of]
		return known && (o.Value.IsZero() || o.Denies == claim.denies && equal(o.Value, claim.value))
	}
	origins := map[saying]assertion.Hash{}
	var originOf func(claim saying) assertion.Hash
	originOf = func(claim saying) assertion.Hash {
		origin, ok := origins[claim]
		if ok {
			return origin
		}
		origin, premises := originals[claim.of].Source, originals[claim.of].DerivedFrom
		if s := byHash[claim.of]; s != nil {
			origin, premises = s.origin, s.claim.DerivedFrom
			if origin != s.claim.SourceHash {
				premises = nil // a named text stays with its name, even if its passage is erased
			}
		}
		origins[claim] = origin // Originals come from a receipt too, and may form a circle there
		for _, h := range premises {
			if premise := (saying{h, claim.value, claim.denies}); says(premise) {
				origins[claim] = originOf(premise)
				break
			}
		}
		return origins[claim]
	}
	firstHand := map[saying]bool{}
	for _, s := range timely {
		if originOf(saying{s.claim.Hash, s.value, s.denies}) == s.origin {
			firstHand[saying{s.origin, s.value, s.denies}] = true
		}
	}
	for i := range current { // a source that also says it at first hand must not count twice
		if s := &current[i]; !firstHand[saying{s.origin, s.value, s.denies}] {
			s.origin = originOf(saying{s.claim.Hash, s.value, s.denies})
		}
	}
}

// originals are those of the rules, and the claims that hold at another time.
func (in *Input) originals(timely map[assertion.Hash]*statement) map[assertion.Hash]Original {
	originals := make(map[assertion.Hash]Original, len(in.Rules.Originals))
	maps.Copy(originals, in.Rules.Originals)
	claims := in.Stated
	if in.prepared != nil { // nothing is derived from the others
		claims = in.unbundled
	}
	for _, c := range claims {
		if timely[c.Hash] == nil {
			o := OriginalOf(c)
			o.Source = in.sourceOf(c)
			originals[c.Hash] = o
		}
	}
	return originals
}

// equality returns a test of whether two values count as one.
func (in *Input) equality() func(a, b assertion.ObjectValue) bool {
	join, known := in.Rules.pairJoiner(in.Grouping, in.Version), map[[2]assertion.ObjectValue]bool{}
	return func(a, b assertion.ObjectValue) bool {
		pair := [2]assertion.ObjectValue{a, b}
		if _, ok := known[pair]; !ok && a != b {
			roots := join([]assertion.ValueTally{{Object: a}, {Object: b}})
			known[pair] = roots[0] == roots[1]
		}
		return a == b || known[pair]
	}
}
