package lens

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// On a large question most statements are alike: they give one of a few values, and nothing else
// that their source says bears on them. Such statements go through the rules together, as one
// statement with a bundle. All others go through them one by one, as on a small question.

// bundler sorts the entries of a Prepared into bundles.
type bundler struct {
	in            *Input
	many, changes bool
	also          bool // some entry joins the answers of its agent on other sources, or those of another agent
	preferred     []assertion.Hash
	sources       []sourceState
	speakers      []speakerState
	// said has the values of speakers that may give several.
	said map[[2]int32]bool

	current bundles
	// alive marks the values that may be current.
	alive        []bool
	meansTheSame func(a, b *entry) bool
}

type sourceState struct {
	speaker int32 // one more than the number of its first one
	// shared says that it has several speakers, and copies that it is a copy, has been copied or names a text.
	shared, copies bool
}

type speakerState struct {
	newest          *entry // of those that hold
	entries         int32
	denies, hasList bool
	// announces says that one of its entries is an announcement.
	announces bool
	// reportsEnd, startedAndOver and startedAndHolds say that it has an entry of that kind, which may end or be ended.
	reportsEnd, startedAndOver, startedAndHolds bool
	// hasComplete says that one of its entries is complete.
	hasComplete bool
	// hasRows says that it may have rows of one file under different names or periods. last is the entry that
	// scanEntries saw last.
	hasRows bool
	last    *entry
	// The speaker has given the value of newest since then. Its readings are gone through
	// backwards: reading is the time of the last one, and broken says that one had only other values.
	broken         bool
	since, reading uint64
}

// bundles collects either the current or the replaced bundles of a question, in the order of their newest members.
type bundles struct {
	byKind  []int32 // one more than the index in members
	members [][]member
	// room, if not nil, is how many members to expect of each kind.
	room []int32
}

func (b *bundles) add(m member, kinds int) {
	if b.byKind == nil {
		b.byKind = make([]int32, kinds)
	}
	idx := &b.byKind[m.kind]
	if *idx == 0 {
		b.members = append(b.members, nil)
		*idx = int32(len(b.members))
		if b.room != nil {
			b.members[*idx-1] = make([]member, 0, b.room[m.kind])
		}
	}
	b.members[*idx-1] = append(b.members[*idx-1], m)
}

// appendTo adds a statement for each bundle to a list, which it leaves sorted, newest first.
func (b *bundles) appendTo(statements []statement) []statement {
	for _, members := range b.members {
		statements = append(statements, statement{value: members[0].claim.Object, denies: members[0].denies}.withMembers(members))
	}
	slices.SortStableFunc(statements, newestStatementFirst)
	return statements
}

// bundled is statementsInPeriod for prepared claims. It also puts the bundles of replaced statements into in.replaced.
func (in *Input) bundled() (timely []statement) {
	p := in.prepared
	b := bundler{
		in: in, many: in.Rules.many(in.Predicate), changes: in.changes(), preferred: in.Rules.Description.Preferred(), said: map[[2]int32]bool{},
		sources: make([]sourceState, p.sources), speakers: make([]speakerState, p.speakers),
		current: bundles{room: make([]int32, p.kinds)}, alive: make([]bool, p.values),
		meansTheSame: in.sameMeaning(),
	}
	b.scanEntries()
	decay := in.Rules.ageing(in.Version)
	weighed := func(e *entry) member {
		return member{entry: e, agedConfidence: e.confidence * decay.For(e.class, e.imported).Left(e.class, 1, e.effective, in.At)}
	}
	renews := in.renews()
	var replaced, past []*entry
	for _, e := range p.entries {
		ended := e.until <= int64(in.At)
		holds := !ended && e.from <= int64(in.At)
		if !holds && e.first {
			in.Elsewhen++
		}
		single := e.silent || b.needsOwnStatement(e)
		b.alive[e.value] = b.alive[e.value] || single
		if single && e.first {
			in.unbundled = append(in.unbundled, e.claim)
		}
		switch {
		case single && ended && e.denies && !e.silent:
			in.endedDenials = append(in.endedDenials, e.statement())
		case e.silent, !holds && (e.denies || !ended):
		case single && holds:
			s := e.statement()
			s.complete = e.complete && in.Version >= RulesV7
			timely = append(timely, s)
		case single:
			in.ended = append(in.ended, e.statement())
		case ended:
			past = append(past, e)
		case !b.isCurrent(e):
			if !b.many && e.value != b.speakers[e.speaker].newest.value {
				replaced = append(replaced, e)
			}
		case e.renewed != nil && renews:
			b.current.add(weighed(e.renewed), p.kinds)
		default:
			b.current.add(weighed(e), p.kinds)
		}
	}
	for i := 0; b.changes && i < len(b.current.members); i++ {
		for j, m := range b.current.members[i] {
			b.current.members[i][j].since = b.speakers[m.speaker].since
		}
	}
	for _, members := range b.current.members {
		b.alive[members[0].value] = true
	}
	in.replaced, in.ended = b.history(replaced, weighed).appendTo(nil), b.history(past, weighed).appendTo(in.ended)
	return b.current.appendTo(timely)
}

// history bundles those of some entries, newest first, that recentHistory may keep.
func (b *bundler) history(entries []*entry, weighed func(*entry) member) *bundles {
	kept, wanted, others := new(bundles), slices.Clone(b.alive), 0
	for _, e := range entries {
		if !wanted[e.value] && others < maxHistory {
			wanted[e.value], others = true, others+1
		}
		if wanted[e.value] {
			kept.add(weighed(e), b.in.prepared.kinds)
		}
	}
	return kept
}

// scanEntries notes what else each source and speaker says.
func (b *bundler) scanEntries() {
	premises := b.in.prepared.premises()
	for _, e := range b.in.prepared.entries {
		source := &b.sources[e.source]
		source.copies = source.copies || e.derived || len(premises) > 0 && premises[e.claim.Hash]
		if e.silent {
			continue
		}
		if source.speaker == 0 {
			source.speaker = e.speaker + 1
		}
		source.shared = source.shared || source.speaker != e.speaker+1
		speaker := &b.speakers[e.speaker]
		if speaker.entries == 0 {
			b.current.room[e.kind]++
		}
		if last := speaker.last; last != nil && (last.timestamp == e.timestamp || last.edited || e.edited) {
			speaker.hasRows = speaker.hasRows || questionOf(last.claim) != questionOf(e.claim) || e.edited && (last.from != e.from || last.until != e.until)
		}
		speaker.announces = speaker.announces || e.isAnnouncement()
		speaker.notePeriod(e, int64(b.in.At))
		speaker.hasComplete = speaker.hasComplete || e.complete
		speaker.last, b.also = e, b.also || e.amends || e.listed && assertion.IsAlso(e.claim.List())
		speaker.entries, speaker.denies, speaker.hasList = speaker.entries+1, speaker.denies || e.denies, speaker.hasList || e.listed
	}
}

func (s *speakerState) notePeriod(e *entry, at int64) {
	switch {
	case e.from == math.MinInt64:
		s.reportsEnd = s.reportsEnd || e.until <= min(at, int64(e.timestamp))
	case e.until <= at:
		s.startedAndOver = true
	case e.from <= at:
		s.startedAndHolds = true
	}
}

// mayHaveEnded reports whether one of the speaker's entries may have ended another.
func (s *speakerState) mayHaveEnded() bool {
	return s.reportsEnd || s.startedAndOver && s.startedAndHolds
}

// needsOwnStatement reports whether the rules must see an entry by itself, together with the others of its speaker.
func (b *bundler) needsOwnStatement(e *entry) bool {
	source, speaker := &b.sources[e.source], &b.speakers[e.speaker]
	return b.also || source.copies || b.changes && (source.shared || len(b.preferred) > 0 && slices.Contains(b.preferred, e.claim.SourceHash)) ||
		speaker.hasList || speaker.hasRows || (speaker.denies || speaker.announces || speaker.mayHaveEnded() || b.many && speaker.hasComplete) && speaker.entries > 1
}

// isCurrent reports whether no newer entry of its speaker has replaced or repeated one. It must be
// called for the entries that hold, newest first.
func (b *bundler) isCurrent(e *entry) bool {
	s := &b.speakers[e.speaker]
	switch {
	case b.many && s.entries > 1:
		saying := [2]int32{e.speaker, e.value}
		repeated := b.said[saying]
		b.said[saying] = true
		return !repeated
	case s.newest == nil:
		s.newest, s.since, s.reading = e, e.timestamp, e.timestamp
		return true
	case b.changes && !s.broken:
		if e.timestamp < s.reading {
			s.broken, s.reading = s.since != s.reading, e.timestamp
		}
		if !s.broken && b.meansTheSame(e, s.newest) {
			s.since = e.timestamp
		}
	}
	return false
}

func (in *Input) sameMeaning() func(a, b *entry) bool {
	meaning, known := in.meanings(), map[[2]int32]bool{}
	return func(a, b *entry) bool {
		if a.value == b.value {
			return true
		}
		pair := [2]int32{a.value, b.value}
		same, ok := known[pair]
		if !ok {
			same = meaning(a.claim.Object) == meaning(b.claim.Object)
			known[pair] = same
		}
		return same
	}
}

func (e *entry) statement() statement {
	s := statement{claim: e.claim, agent: e.signer, value: e.claim.Object, denies: e.denies, origin: e.claim.NamedSource()}
	if e.listed {
		s.list = e.claim.List()
	}
	return s
}
