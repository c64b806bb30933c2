package lens

import (
	"iter"
	"slices"
	"sort"

	"github.com/stemedb/stemedb/assertion"
)

// bundle is a group of similar statements that the rules treat as one (weigh_bundles.go). They share a value, a
// source class and whether they deny. The statement that represents them has the newest of their claims.
type bundle struct {
	members   []member // newest first, by their own dates
	strongest *entry
	// mostConfident has the highest stated confidence, and leastConfidence is the lowest.
	mostConfident   *entry
	leastConfidence float64
	// tally is that of the members alone, once it has been counted.
	tally *assertion.ValueTally
	// lastIndex is the highest log index of the members.
	lastIndex uint64
	// mixed says that the members differ in their confidence, the start of their period or the origin of their
	// date, or that an edition has renewed one. Their order by date then does not tell which of them pass a test.
	mixed bool
}

// member is one statement in a bundle.
type member struct {
	*entry
	agedConfidence float64
	since          uint64 // as in a statement
}

// withMembers returns the statement for a bundle of members, of which there must be at least one.
func (s statement) withMembers(members []member) statement {
	b := &bundle{members: members, mostConfident: members[0].entry, leastConfidence: members[0].confidence}
	first := members[0].entry
	newest := members[0].entry
	strongest := members[0]
	for _, m := range members {
		if m.newestFirst(newest) < 0 {
			newest = m.entry
		}
		if m.agedConfidence >= strongest.agedConfidence*(1-1e-6) { // what is weaker by more cannot be equal after rounding
			order := 0
			if m.agedConfidence != strongest.agedConfidence {
				order = compareSums(strongest.agedConfidence, m.agedConfidence)
			}
			if order < 0 || order == 0 && m.newestFirst(strongest.entry) < 0 {
				strongest = m
			}
		}
		if m.confidence > b.mostConfident.confidence {
			b.mostConfident = m.entry
		}
		b.leastConfidence = min(b.leastConfidence, m.confidence)
		b.lastIndex = max(b.lastIndex, m.at.Index)
		b.mixed = b.mixed || m.confidence != first.confidence || m.from != first.from || m.dating != first.dating || m.renewal > 0
	}
	b.strongest = strongest.entry
	s.claim = newest.claim
	s.agent = newest.signer
	s.origin = newest.claim.SourceHash
	s.bundle = b
	return s
}

// lastIndex is the highest log index of the claims that a statement stands for.
func (s *statement) lastIndex() uint64 {
	if s.bundle != nil {
		return s.bundle.lastIndex
	}
	return s.claim.Commit.Index
}

// confidences returns the lowest and the highest confidence of the claims that a statement stands for.
func (s *statement) confidences() (least, most float64) {
	if s.bundle != nil {
		return s.bundle.leastConfidence, s.bundle.mostConfident.confidence
	}
	return s.claim.Confidence, s.claim.Confidence
}

// appendMembers adds to a list a statement for those members of a bundle that keep accepts, if there are any.
func (s *statement) appendMembers(list []statement, keep func(member) bool) []statement {
	kept := make([]member, 0, len(s.bundle.members))
	for _, m := range s.bundle.members {
		if keep(m) {
			kept = append(kept, m)
		}
	}
	if len(kept) == 0 {
		return list
	}
	return append(list, s.withMembers(kept))
}

// singleStatements yields some statements, with each bundle replaced by a statement for each of its members.
func singleStatements(statements []statement) iter.Seq[statement] {
	return func(yield func(statement) bool) {
		for _, s := range statements {
			if s.bundle == nil {
				if !yield(s) {
					return
				}
				continue
			}
			for _, m := range s.bundle.members {
				if !yield(s.ofMember(m)) {
					return
				}
			}
		}
	}
}

// unbundle returns the singleStatements of a list, newest first.
func (in *Input) unbundle(statements []statement) []statement {
	if in.prepared == nil {
		return statements
	}
	return slices.SortedStableFunc(singleStatements(statements), newestStatementFirst)
}

// ofMember returns the statement of one member of a bundle.
func (s statement) ofMember(m member) statement {
	s.claim = m.claim
	s.agent = m.signer
	s.origin = m.claim.SourceHash
	s.since = m.since
	s.bundle = nil
	s.renewal = m.renewal
	return s
}

// partition adds the members of a bundle that pass a test to one list, and the others to another. If a
// member passes, so must an older one that is like it.
func (s *statement) partition(passed, failed []statement, test func(member) bool) (_, _ []statement) {
	members := s.bundle.members
	cut := sort.Search(len(members), func(i int) bool { return test(members[i]) })
	for i := 0; s.bundle.mixed && i < len(members); i++ {
		if test(members[i]) != (i >= cut) {
			return s.appendMembers(passed, test), s.appendMembers(failed, func(m member) bool { return !test(m) })
		}
	}
	switch cut {
	case 0:
		return append(passed, *s), failed
	case len(members):
		return passed, append(failed, *s)
	}
	return append(passed, s.withMembers(members[cut:])), append(failed, s.withMembers(members[:cut]))
}

// withSourcesOf returns those of some statements whose source has made one of others.
func (in *Input) withSourcesOf(statements, others []statement) (kept []statement) {
	named := map[assertion.Hash]bool{}
	for i := range others {
		named[in.sourceOf(others[i].claim)] = true
	}
	if in.prepared == nil {
		return slices.DeleteFunc(slices.Clone(statements), func(s statement) bool { return !named[in.sourceOf(s.claim)] })
	}
	numbers := in.prepared.numbers
	numbers.RLock()
	defer numbers.RUnlock()
	numbered := make([]bool, in.prepared.sources)
	for source := range named {
		numbered[numbers.sources[source]] = true
	}
	for i := range others {
		for j := 0; others[i].bundle != nil && j < len(others[i].bundle.members); j++ {
			numbered[others[i].bundle.members[j].source] = true
		}
	}
	for i := range statements {
		if s := &statements[i]; s.bundle != nil {
			kept = s.appendMembers(kept, func(m member) bool { return numbered[m.source] })
		} else if numbered[numbers.sources[s.claim.NamedSource()]] {
			kept = append(kept, *s)
		}
	}
	return kept
}

// appendStrongest adds to a list the statement itself, or those of the strongest members of its
// bundle: at least one for each of so many sources. order ranks those that are equally strong.
func (s *statement) appendStrongest(list []statement, sources int, order memberOrder) []statement {
	if s.bundle == nil {
		return append(list, *s)
	}
	if sources >= len(s.bundle.members) {
		return slices.AppendSeq(list, singleStatements([]statement{*s}))
	}
	stronger := func(later, earlier member) bool {
		return later.agedConfidence > earlier.agedConfidence || later.agedConfidence == earlier.agedConfidence && order != nil && order(later.entry, earlier.entry)
	}
	var best []member
	for _, m := range s.bundle.members {
		if len(best) == sources && !stronger(m, best[sources-1]) {
			continue
		}
		if same := slices.IndexFunc(best, func(b member) bool { return b.source == m.source }); same >= 0 {
			if !stronger(m, best[same]) {
				continue
			}
			best = slices.Delete(best, same, same+1)
		}
		best = slices.Insert(best, sort.Search(len(best), func(i int) bool { return stronger(m, best[i]) }), m)
		best = best[:min(len(best), sources)]
	}
	for _, m := range best {
		list = append(list, s.ofMember(m))
	}
	return list
}

// tallyBundles is tally for an input of prepared claims. It tells voices apart by their numbers.
func (in *Input) tallyBundles(statements []statement, denials bool) *assertion.Tally {
	t := &assertion.Tally{Subject: in.Subject, Predicate: in.Predicate, At: in.At}
	var byValue [][]*statement
	indexes := map[assertion.ObjectValue]int{}
	for i := range statements {
		if s := &statements[i]; s.denies == denials {
			at, known := indexes[s.value]
			if !known {
				at = len(byValue)
				indexes[s.value] = at
				byValue = append(byValue, nil)
				t.Values = append(t.Values, assertion.ValueTally{Object: s.value})
			}
			byValue[at] = append(byValue[at], s)
		}
	}
	if len(byValue) > 0 {
		c := in.newVoiceCounter()
		for i := range byValue {
			c.count(&t.Values[i], byValue[i])
		}
	}
	slices.SortFunc(t.Values, func(a, b assertion.ValueTally) int { return a.Object.Compare(b.Object) })
	return t
}

// voiceCounter counts the voices of one value after another.
type voiceCounter struct {
	in Input // a copy, so that no input has to live on the heap
	// voices and keys count on across all values. voiceCountedAt and agentCountedAt have the count at which each
	// voice and agent was last added. If that is from before the current value, it has yet to be counted for this one.
	voiceCountedAt, agentCountedAt []int32
	voices, keys                   int32
	strengths                      []strength // of the current value
	// otherOrigins numbers the origins of copies that are not among the sources.
	otherOrigins map[assertion.Hash]int32
}

func (in *Input) newVoiceCounter() *voiceCounter {
	p := in.prepared
	return &voiceCounter{in: *in, voiceCountedAt: make([]int32, max(p.sources, p.speakers)+len(p.derived)), agentCountedAt: make([]int32, p.agents)}
}

func (c *voiceCounter) count(v *assertion.ValueTally, statements []*statement) {
	if alone := statements[0].bundle; alone != nil && len(statements) == 1 {
		if alone.tally == nil {
			alone.tally = new(assertion.ValueTally)
			c.countUncached(alone.tally, statements)
		}
		v.Tiers = alone.tally.Tiers
		v.Keys = alone.tally.Keys
		return
	}
	c.countUncached(v, statements)
}

func (c *voiceCounter) countUncached(v *assertion.ValueTally, statements []*statement) {
	voicesBefore := c.voices
	keysBefore := c.keys
	most := 0
	for _, s := range statements {
		most++
		if s.bundle != nil {
			most += len(s.bundle.members)
		}
	}
	c.strengths = slices.Grow(c.strengths[:0], most)
	add := func(source, speaker, agent int32, own strength) {
		if c.agentCountedAt[agent] <= keysBefore {
			c.keys++
			c.agentCountedAt[agent] = c.keys
		}
		voice := &c.voiceCountedAt[source]
		if c.in.Rules.Agents {
			voice = &c.voiceCountedAt[speaker]
		}
		if *voice > voicesBefore {
			c.strengths[*voice-voicesBefore-1].raise(own)
			return
		}
		c.voices++
		*voice = c.voices
		c.strengths = append(c.strengths, own)
	}
	for _, s := range statements {
		tier := &v.Tiers[s.claim.SourceClass]
		tier.Newest = max(tier.Newest, s.claim.Timestamp)
		if s.bundle == nil {
			source, speaker, agent := c.numbersOf(s)
			add(source, speaker, agent, c.in.strengthOf(s))
			continue
		}
		for _, m := range s.bundle.members {
			add(m.source, m.speaker, m.agent, strength{m.class, m.agedConfidence, m.confidence})
		}
	}
	v.Keys = uint64(c.keys - keysBefore)
	for _, s := range c.strengths {
		s.addTo(v)
	}
}

func (c *voiceCounter) numbersOf(s *statement) (origin, speaker, agent int32) {
	p := c.in.prepared
	p.numbers.RLock()
	defer p.numbers.RUnlock()
	origin, known := p.numbers.sources[s.origin]
	if !known || int(origin) >= p.sources {
		origin = int32(p.sources) + number(&c.otherOrigins, s.origin)
	}
	agent = p.numbers.agents[s.agent]
	return origin, p.numbers.speakers[[2]int32{p.numbers.sources[s.claim.NamedSource()], agent}], agent
}
