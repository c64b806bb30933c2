package disputes

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes/compact"
)

// enoughLinked ends the walk over a question's claims, which goes from the newest to the oldest. Once
// it has met so many that are linked already, the older ones most likely are too.
const enoughLinked = 64

// ledgerEntry is what the ledger knows of one pair of names that has had a claim or a decision. Entries,
// entities and predicates are numbered as they come.
type ledgerEntry struct {
	entity, predicate uint32
	// verdict is 1 more than its index in a verdictTally. It is 0 if the pair has no answer, or if that is
	// counted under another pair of the question's names.
	verdict uint8
	flags   entryFlags
}

type entryFlags uint8

const (
	// dirty says that the question must be resolved again, although its names may not be known.
	dirty entryFlags = 1 << iota
	// joined says that the entity has aliases, and shared that the question has records under other names too.
	joined
	shared
	// watched says that the list has a dispute under the entry's number.
	watched
	// partlyLinked says that the question has so many claims that some may not be linked.
	partlyLinked
	// usesUnlinked says that the answer rests on other records that are not linked, such as votes.
	usesUnlinked
)

// ledgerTables are the large parts of a verdictLedger. They hold no names: a question finds its entry
// by the positions of its records, and so does an erasure, after which only positions are left.
type ledgerTables struct {
	entries compact.List[ledgerEntry]
	// records links claims and decisions to their entry.
	records compact.Links
	// anchors links the oldest alias of an entity's main name to that entity.
	anchors compact.Links
	// uses links aliases, and the other records that answers have used, to the entities of those answers.
	uses compact.Links
	// descriptions links each description to the predicates whose answers have used it.
	descriptions compact.Links
}

// freeze returns a copy that may be read without the list's lock.
func (t *ledgerTables) freeze() ledgerTables {
	return ledgerTables{t.entries.Freeze(), t.records.Freeze(), t.anchors.Freeze(), t.uses.Freeze(), t.descriptions.Freeze()}
}

// verdictLedger keeps the counts of all questions up to date. To take a question's earlier verdict out,
// it remembers that, which costs about 9 bytes for each claim, 12 for each question and 4 for each entity.
//
// A question with several names is counted under a pair that has a claim or a decision, not under
// the main ones. Such a pair is resolved again whenever its names are joined or parted.
type verdictLedger struct {
	ledgerTables
	// answers has the number of answers on each entity, and entities is how many have any.
	answers  compact.List[uint32]
	entities int
	// predicates are in the order of their numbers, and numbers finds them by name.
	predicates []ledgerPredicate
	numbers    map[string]uint32
	// dirty counts the entries with that flag.
	dirty int
	// last is the subject without aliases that was entered last, since its questions mostly come together.
	last struct {
		subject string
		entity  uint32
	}
}

type ledgerPredicate struct {
	// name may be empty if the predicate has no answers.
	name  string
	tally verdictTally
}

func newVerdictLedger() *verdictLedger { return &verdictLedger{numbers: map[string]uint32{}} }

func (l *verdictLedger) counts() predicateCounts {
	counts := predicateCounts{}
	for _, p := range l.predicates {
		for verdict, n := range p.tally {
			if n != 0 {
				counts.add(p.name, verdict, n)
			}
		}
	}
	return counts
}

// set replaces an entry, and keeps all counts in step.
func (l *verdictLedger) set(n uint32, e ledgerEntry) {
	l.count(l.entries.At(n), -1)
	l.count(e, 1)
	l.entries.Set(n, e)
}

func (l *verdictLedger) count(e ledgerEntry, by int) {
	if e.flags&dirty != 0 {
		l.dirty += by
	}
	if e.verdict == 0 {
		return
	}
	l.predicates[e.predicate].tally[e.verdict-1] += by
	before := int(l.answers.At(e.entity))
	l.answers.Set(e.entity, uint32(before+by))
	if before == 0 || before+by == 0 {
		l.entities += by
	}
}

// clear takes an entry out of the counts.
func (l *verdictLedger) clear(n uint32) {
	e := l.entries.At(n)
	e.verdict = 0
	e.flags = e.flags & joined
	l.set(n, e)
}

func (l *verdictLedger) markDirty(n uint32) {
	e := l.entries.At(n)
	e.flags |= dirty
	l.set(n, e)
}

func (l *verdictLedger) predicateNumber(name string) uint32 {
	n, ok := l.numbers[name]
	if !ok {
		n = uint32(len(l.predicates))
		l.numbers[name] = n
		l.predicates = append(l.predicates, ledgerPredicate{name: name})
	}
	return n
}

// forgetUnusedNames drops the names that no count needs, since they may have been erased.
func (l *verdictLedger) forgetUnusedNames() {
	l.last.subject = ""
	for i := range l.predicates {
		p := &l.predicates[i]
		if p.tally == (verdictTally{}) {
			delete(l.numbers, p.name)
			p.name = ""
		}
	}
}

// resolvedQuestion is a question as it is entered into the ledger.
type resolvedQuestion struct {
	*dispute
	predicates []string
	// stated is a pair of its names that has a claim or a decision. It is empty if there is none.
	stated assertion.Question
	// description is the position of its predicate's description. used are those of the other records that
	// its answer has used, apart from its visible claims, its decisions and the aliases of its subject.
	description *assertion.Position
	used        []assertion.Position
}

// statedPair is a pair of names with the entries that its records lead to, and those records that do
// not lead to the first of these yet.
type statedPair struct {
	assertion.Question
	entries  []uint32
	unlinked []assertion.Position
}

// replace enters the verdict on a question in place of whatever was entered under any of its names, and
// does the same with its dispute among the known ones. After an error, nothing has changed.
func (l *verdictLedger) replace(view query.View, q resolvedQuestion, known map[uint32]*dispute) error {
	pairs, complete, err := l.readPairs(view, q)
	if err != nil {
		return err
	}
	var entity uint32
	if q.stated.Subject != "" {
		entity, err = l.enterEntity(view, q.names, pairs)
		if err != nil {
			return err
		}
	}
	for _, p := range pairs {
		for _, n := range p.entries {
			if l.entries.At(n).flags&watched != 0 {
				delete(known, n)
			}
			l.clear(n)
		}
	}
	if q.stated.Subject == "" {
		return nil
	}
	for _, at := range q.used {
		l.uses.Add(at, entity)
	}
	common := flagIf(len(q.names) > 1, joined) | flagIf(len(pairs) > 1, shared)
	for _, p := range pairs {
		n := l.link(p)
		e := ledgerEntry{entity: entity, predicate: l.predicateNumber(p.Predicate), flags: common}
		if q.description != nil {
			l.descriptions.Add(*q.description, e.predicate)
		}
		if p.Question == q.stated {
			e.verdict = q.countedVerdict()
			e.flags |= flagIf(q.watched || !complete, watched) | flagIf(!complete, partlyLinked) | flagIf(q.usesUnlinked(), usesUnlinked)
		}
		if e.flags&watched != 0 {
			known[n] = q.dispute
		}
		l.set(n, e)
	}
	return nil
}

func flagIf(set bool, flag entryFlags) entryFlags {
	if set {
		return flag
	}
	return 0
}

func (q resolvedQuestion) countedVerdict() uint8 {
	if slices.ContainsFunc(q.predicates, func(p string) bool { return assertion.IsAgentName(q.Subject, p) }) {
		return 0
	}
	return uint8(indexInTally(q.verdict, q.ruled) + 1)
}

func (q resolvedQuestion) usesUnlinked() bool {
	return q.needs&(needsOpinions|needsLearning) != 0 || len(q.names) >= assertion.MaxEntityNames
}

// readPairs returns those pairs of a question's names that have records, and whether it has seen all of these.
func (l *verdictLedger) readPairs(view query.View, q resolvedQuestion) (pairs []statedPair, complete bool, _ error) {
	if len(q.predicates) == 1 && assertion.IsReserved(q.Predicate) {
		return nil, true, nil
	}
	var p statedPair
	var linked int
	visit := func(at assertion.Position) bool {
		n, ok := l.records.First(at)
		if ok {
			linked++
			if !slices.Contains(p.entries, n) {
				p.entries = append(p.entries, n)
			}
		}
		if !ok || n != p.entries[0] {
			p.unlinked = append(p.unlinked, at)
		}
		return linked < enoughLinked
	}
	complete = true
	for _, subject := range q.names {
		for _, predicate := range q.predicates {
			p = statedPair{Question: assertion.Question{Subject: subject, Predicate: predicate}}
			linked = 0
			all, err := view.WalkQuestion(subject, predicate, visit)
			if err != nil {
				return nil, false, err
			}
			complete = complete && all
			if len(p.entries)+len(p.unlinked) > 0 {
				pairs = append(pairs, p)
			}
		}
	}
	return pairs, complete, nil
}

// link returns the entry of a pair, which may be new, and links its records to that.
func (l *verdictLedger) link(p statedPair) (n uint32) {
	if len(p.entries) > 0 {
		n = p.entries[0]
	} else {
		n = l.entries.Append(ledgerEntry{})
	}
	for _, at := range p.unlinked {
		l.records.Add(at, n)
	}
	return n
}

// enterEntity returns the number of the entity with some names, which may be new, and links its aliases to that.
func (l *verdictLedger) enterEntity(view query.View, names []string, pairs []statedPair) (uint32, error) {
	if len(names) == 1 {
		return l.enterLoneSubject(view, names[0], pairs)
	}
	_, joins, err := view.Aliases(names[0])
	if err != nil {
		return 0, err
	}
	anchor := anchorOf(names[0], joins)
	entity, found := l.anchors.First(anchor)
	if !found {
		entity = l.answers.Append(0)
		l.anchors.Add(anchor, entity)
	}
	for _, join := range joins {
		l.uses.Add(join.Commit.Position, entity)
	}
	return entity, nil
}

// enterLoneSubject is enterEntity for a subject without aliases.
func (l *verdictLedger) enterLoneSubject(view query.View, subject string, pairs []statedPair) (uint32, error) {
	for _, p := range pairs {
		for _, n := range p.entries {
			if e := l.entries.At(n); e.flags&joined == 0 {
				return e.entity, nil
			}
		}
	}
	if l.last.subject == subject {
		return l.last.entity, nil
	}
	entity, found, err := l.loneEntity(view, subject)
	if err != nil {
		return 0, err
	}
	if !found {
		entity = l.answers.Append(0)
	}
	l.last.subject = subject
	l.last.entity = entity
	return entity, nil
}

// anchorOf returns the position of the oldest alias that has a name at one of its ends.
func anchorOf(name string, joins []assertion.Recorded[*assertion.Alias]) assertion.Position {
	oldest := assertion.EndOfLog()
	for _, join := range joins {
		if (join.Entry.Name == name || join.Entry.Canonical == name) && join.Commit.Compare(oldest) < 0 {
			oldest = join.Commit.Position
		}
	}
	return oldest
}

// loneEntity finds the entity of a subject without aliases by any of its questions.
func (t *ledgerTables) loneEntity(view query.View, subject string) (entity uint32, found bool, err error) {
	err = view.WalkSubject(subject, func(at assertion.Position) bool {
		if n, ok := t.records.First(at); ok {
			e := t.entries.At(n)
			entity = e.entity
			found = e.flags&joined == 0
		}
		return !found
	})
	return entity, found, err
}

// entitySet has some of the entities of a ledger. It is safe for concurrent use.
type entitySet struct {
	tables  ledgerTables
	members []bool
}

// Has takes the main name of an entity, and a view of the state that the ledger was of.
func (s *entitySet) Has(view query.View, name string) (bool, error) {
	names, joins, err := view.Aliases(name)
	if err != nil {
		return false, err
	}
	if len(names) > 1 {
		entity, found := s.tables.anchors.First(anchorOf(name, joins))
		return found && s.members[entity], nil
	}
	entity, found, err := s.tables.loneEntity(view, name)
	return found && s.members[entity], err
}

// addVerdicts adds the entities that have an answer with one of some verdicts.
func (s *entitySet) addVerdicts(verdicts []string) {
	var wanted [1 + len(countedVerdicts)]bool
	for i, verdict := range countedVerdicts {
		wanted[1+i] = slices.Contains(verdicts, string(verdict))
	}
	for n := range s.tables.entries.Len() {
		if e := s.tables.entries.At(n); wanted[e.verdict] {
			s.members[e.entity] = true
		}
	}
}
