package assertion

import (
	"bytes"
	"cmp"
	"slices"
)

// Counting says how the claims on a question are counted. The zero value is the
// usual way: each source is one voice, the values exclude each other, and
// confidence decays by source class.
type Counting struct {
	// Many allows several values at once: what an agent states later on a
	// source replaces only what it has said of the same value.
	Many bool
	// Agents makes every signer on a source a voice of its own.
	Agents bool
	// Decay is how confidence fades.
	Decay Decay
	// Join, if not nil, says which values count as one. It is given every value
	// with its support, and returns for each the place of the one that it counts
	// for, its own if for none; what others count for counts for itself.
	Join func(values []ValueTally) []int
	// NoListsOrCopies asks stored sums not to answer if a claim belongs to a list or is derived
	// from another one, because the caller weighs those by rules of its own. With Many, a complete
	// claim takes the place of a list in that. Count ignores it.
	NoListsOrCopies bool
	// NoneAfter, if not 0, asks the same if a claim was stored after this log index.
	NoneAfter uint64
}

// EffectiveTime is the time from which a claim ages: when it was made, but not later
// than it was committed, so that a clock that is ahead does not keep it young.
func (c *Claim) EffectiveTime() uint64 {
	if c.Commit.At > 0 {
		return min(c.Timestamp, c.Commit.At)
	}
	return c.Timestamp
}

// statement is what an agent says on a source.
type statement struct {
	voice
	claim *Claim
}

// Count counts the claims on one question at the time at. It is the definition that
// every faster way of counting is tested against.
//
// Of an agent on a source the newest claim counts, with Many the newest for each
// value. If that is derived from another one of these claims and repeats its value, it
// adds no voice, unless that one came in a later entry of the log, or agents are voices.
// Of the claims that give one value on one source the strongest counts: one of the
// strongest source class, and of those the one of which most confidence is left. A key
// that nobody owns is nobody.
//
// The caller has already chosen the claims: those of this question, filtered. Their
// order does not change the result, to the last bit.
func Count(subject, predicate string, claims []*Claim, at uint64, how Counting) *Tally {
	said := how.statements(claims)
	t := &Tally{Subject: subject, Predicate: predicate, At: at}
	t.Values = how.weigh(said, at, func(v ObjectValue) ObjectValue { return v })
	if how.Join == nil {
		return t
	}
	stands := map[ObjectValue]ObjectValue{}
	for i, position := range how.Join(t.Values) {
		if position != i {
			object := t.Values[position].Object
			stands[t.Values[i].Object] = object
			if t.Others == nil {
				t.Others = map[ObjectValue][]ObjectValue{}
			}
			t.Others[object] = append(t.Others[object], t.Values[i].Object)
		}
	}
	if len(stands) > 0 {
		t.Values = how.weigh(said, at, func(v ObjectValue) ObjectValue {
			if object, ok := stands[v]; ok {
				return object
			}
			return v
		})
	}
	return t
}

// statements are what counts of the claims, in an order that does not depend on
// theirs.
func (how Counting) statements(claims []*Claim) []statement {
	type key struct {
		voice
		value ObjectValue
	}
	var among map[Hash]*Claim
	if slices.ContainsFunc(claims, func(c *Claim) bool { return len(c.DerivedFrom) > 0 }) {
		among = make(map[Hash]*Claim, len(claims))
		for _, c := range claims {
			among[c.Hash] = c
		}
	}
	repeats := func(c *Claim) bool {
		return !how.Agents && slices.ContainsFunc(c.DerivedFrom, func(h Hash) bool {
			from := among[h]
			return from != nil && from.Object == c.Object && from.Commit.Index <= c.Commit.Index
		})
	}
	newest := make(map[key]*Claim, len(claims))
	for _, c := range claims {
		for i := range c.Signatures {
			k := key{voice: voice{c.Signatures[i].AgentID, c.SourceHash}}
			if k.agent.Ownerless() {
				continue
			}
			if how.Many {
				k.value = c.Object
			}
			if held := newest[k]; held == nil || NewerClaim(c, held) {
				newest[k] = c
			}
		}
	}
	said := make([]statement, 0, len(newest))
	for k, c := range newest {
		if !repeats(c) {
			said = append(said, statement{k.voice, c})
		}
	}
	slices.SortFunc(said, func(a, b statement) int { // sums of floats depend on their order
		return cmp.Or(a.compare(b.voice), NewestFirst(a.claim, b.claim))
	})
	return said
}

// strongest is what counts of several claims that one source gives for one value.
type strongest struct {
	value        int // its place
	class        SourceClass
	left, stated float64
}

// weigh counts statements, each for the value that its own stands for. The values
// come in the order of their canonical bytes.
func (how Counting) weigh(said []statement, at uint64, stands func(ObjectValue) ObjectValue) []ValueTally {
	type speaker struct {
		voice
		value int
	}
	type listener struct {
		agent AgentID
		value int
	}
	var values []ValueTally
	speakers := make([]strongest, 0, len(said)) // in the order in which they are met, for the sums
	positions, heard, agents := map[ObjectValue]int{}, make(map[speaker]int, len(said)), make(map[listener]struct{}, len(said))
	for _, s := range said {
		object := stands(s.claim.Object)
		position, ok := positions[object]
		if !ok {
			position = len(values)
			positions[object] = position
			values = append(values, ValueTally{Object: object})
		}
		v, class := &values[position], s.claim.SourceClass
		v.Tiers[class].Newest = max(v.Tiers[class].Newest, s.claim.Timestamp)
		agents[listener{s.agent, position}] = struct{}{}
		who := speaker{voice{source: s.source}, position}
		if how.Agents {
			who.agent = s.agent
		}
		left := how.Decay.Of(s.claim).Left(class, s.claim.Confidence, s.claim.EffectiveTime(), at)
		own := strongest{position, class, left, s.claim.Confidence}
		n, known := heard[who]
		if !known {
			n, heard[who], speakers = len(speakers), len(speakers), append(speakers, own)
		}
		switch held := &speakers[n]; {
		case class < held.class:
			*held = own
		case class == held.class:
			held.left, held.stated = max(held.left, left), max(held.stated, s.claim.Confidence)
		}
	}
	for _, s := range speakers {
		tier := &values[s.value].Tiers[s.class]
		tier.Voices++
		tier.Confidence += s.left
		tier.Stated += s.stated
	}
	for l := range agents {
		values[l.value].Keys++
	}
	slices.SortFunc(values, func(a, b ValueTally) int { return a.Object.Compare(b.Object) })
	return values
}

// Voice is a claim that counts, by the agent who makes it.
type Voice struct {
	Claim *Claim
	Agent AgentID
}

// Current returns the claims that nothing has taken the place of, newest first: of an
// agent on a source the newest, as Count says.
func Current(claims []*Claim, how Counting) []*Claim {
	said := how.statements(claims)
	current := make([]*Claim, len(said))
	for i, s := range said {
		current[i] = s.claim
	}
	slices.SortFunc(current, NewestFirst)
	return slices.Compact(current)
}

// Heard returns the claim behind each voice on each value, newest first: those that
// Count counts. stands gives the value that a claim's own counts for; the claims
// returned have it.
func Heard(claims []*Claim, at uint64, how Counting, stands func(ObjectValue) ObjectValue) []Voice {
	type speaker struct {
		voice
		value ObjectValue
	}
	left := func(c *Claim) float64 {
		return how.Decay.Of(c).Left(c.SourceClass, c.Confidence, c.EffectiveTime(), at)
	}
	positions := map[speaker]int{}
	var heard []Voice
	for _, s := range how.statements(claims) {
		who := speaker{voice{source: s.source}, stands(s.claim.Object)}
		if how.Agents {
			who.agent = s.agent
		}
		position, ok := positions[who]
		if !ok {
			positions[who] = len(heard)
			heard = append(heard, Voice{s.claim, s.agent})
			continue
		}
		held := heard[position].Claim
		if cmp.Or(cmp.Compare(s.claim.SourceClass, held.SourceClass), cmp.Compare(left(held), left(s.claim)), NewestFirst(s.claim, held)) < 0 {
			heard[position] = Voice{s.claim, s.agent}
		}
	}
	for who, position := range positions {
		if c := heard[position].Claim; c.Object != who.value {
			same := *c
			same.Object = who.value
			heard[position].Claim = &same
		}
	}
	slices.SortFunc(heard, func(a, b Voice) int {
		return cmp.Or(NewestFirst(a.Claim, b.Claim), bytes.Compare(a.Agent[:], b.Agent[:]), a.Claim.Object.Compare(b.Claim.Object))
	})
	return heard
}
