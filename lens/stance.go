package lens

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// maxCompared bounds the answers that a source's answer is compared with, the commonest first, and
// the values of an answer that are tested for more than equality.
const maxCompared = 100

// Stance is what one source says on a question, beside the others.
type Stance struct {
	Source assertion.Hash
	// Origin is the source that it declares to have copied, or else Source.
	Origin assertion.Hash
	// Claims are those of the source that are current.
	Claims []*assertion.Claim
	// With and Against count the independent sources that say the same, and that contradict it.
	// Those that do neither, as with "unknown" or another of many values, are in neither count.
	With, Against int
}

// Compared reports whether any other source has confirmed or contradicted it.
func (s Stance) Compared() bool { return s.With+s.Against > 0 }

// Agrees reports whether at least half of those sources say the same.
func (s Stance) Agrees() bool { return s.With > 0 && s.With >= s.Against }

// answerGroup is the sources that give the same answer.
type answerGroup struct {
	sides         []side
	has           map[side]bool
	voices        int
	with, against int
}

// Stances compares the sources of an input of Weigh, by the relations between values that its
// Judgement rests on. Weights and decisions play no part. A value that another source has overtaken
// is still its source's word.
func (in *Input) Stances() (stances []Stance) {
	positions, numbers := map[assertion.Hash]int{}, map[side]int{}
	var sides []side
	var says [][]int // by stance, as indexes in sides
	for _, s := range slices.Concat(in.unbundle(in.statements), in.unbundle(in.overtaken)) {
		source := in.sourceOf(s.claim)
		at, known := positions[source]
		if !known {
			at = len(stances)
			positions[source], stances, says = at, append(stances, Stance{Source: source, Origin: s.origin}), append(says, nil)
		}
		if claims := stances[at].Claims; len(claims) == 0 || claims[len(claims)-1] != s.claim {
			stances[at].Claims = append(claims, s.claim)
		}
		one := side{s.value, s.denies}
		if !in.Rules.IsUnknown(s.value) {
			if _, numbered := numbers[one]; !numbered {
				numbers[one], sides = len(sides), append(sides, one)
			}
			says[at] = append(says[at], numbers[one])
		}
	}
	if len(stances) > 1 {
		values := in.relations()
		values.compareStances(stances, answerGroupsOf(says, sides))
	}
	return stances
}

// answerGroupsOf returns the group of each answer.
func answerGroupsOf(answers [][]int, sides []side) []*answerGroup {
	of, byAnswer := make([]*answerGroup, len(answers)), map[string]*answerGroup{}
	for i, answer := range answers {
		slices.Sort(answer)
		answer = slices.Compact(answer)
		var key []byte
		for _, n := range answer {
			key = binary.AppendUvarint(key, uint64(n))
		}
		of[i] = byAnswer[string(key)]
		if of[i] == nil {
			of[i] = &answerGroup{has: map[side]bool{}}
			for _, n := range answer {
				of[i].sides, of[i].has[sides[n]] = append(of[i].sides, sides[n]), true
			}
			byAnswer[string(key)] = of[i]
		}
	}
	return of
}

// compareStances fills in With and Against. A source and its copies are one voice.
func (r *relations) compareStances(stances []Stance, campOf []*answerGroup) {
	voiceOf := make(map[assertion.Hash]*answerGroup, len(stances))
	var camps []*answerGroup
	for i, s := range stances {
		if voiceOf[s.Origin] == nil {
			voiceOf[s.Origin] = campOf[i]
			if campOf[i].voices == 0 {
				camps = append(camps, campOf[i])
			}
			campOf[i].voices++
		}
	}
	slices.SortStableFunc(camps, func(a, b *answerGroup) int { return cmp.Compare(b.voices, a.voices) })
	camps = camps[:min(len(camps), maxCompared)]
	counted := map[*answerGroup]bool{}
	for i := range stances {
		own, s := campOf[i], &stances[i]
		if !counted[own] {
			counted[own] = true
			own.with, own.against = r.compare(own, own, own.voices)
			for _, other := range camps {
				if other != own {
					with, against := r.compare(own, other, other.voices)
					own.with, own.against = own.with+with, own.against+against
				}
			}
		}
		s.With, s.Against = own.with, own.against
		if itself := voiceOf[s.Origin]; itself == own || slices.Contains(camps, itself) {
			with, against := r.compare(own, itself, 1)
			s.With, s.Against = s.With-with, s.Against-against
		}
	}
}

// compare counts some voices of b as with a, as against it, or as neither.
func (r *relations) compare(a, b *answerGroup, voices int) (with, against int) {
	switch {
	case a != b && (r.refutes(a, b) || r.refutes(b, a)):
		return 0, voices
	case slices.ContainsFunc(a.sides, func(s side) bool { return b.has[s] }), !r.many && a.states() && b.states():
		return voices, 0
	}
	return 0, 0
}

func (c *answerGroup) states() bool {
	return slices.ContainsFunc(c.sides, func(s side) bool { return !s.denies })
}

// refutes reports whether a denies a value of b, or has only values that exclude it.
func (r *relations) refutes(a, b *answerGroup) bool {
	tested := a.sides[:min(len(a.sides), maxCompared)]
	return slices.ContainsFunc(b.sides, func(s side) bool {
		if s.denies || a.has[s] {
			return false
		}
		excluded, compatible := false, false
		for _, own := range tested {
			switch {
			case own.denies && r.contains(own.value, s.value):
				return true
			case own.denies:
			case r.exclude(own.value, s.value):
				excluded = true
			default:
				compatible = true
			}
		}
		return a.has[side{s.value, true}] || excluded && !compatible
	})
}
