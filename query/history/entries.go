package history

import (
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
)

// entryReader goes through the records of one question in log order, and adds their events.
type entryReader struct {
	*History
	records []*record
	// named has the claims that each record names, and inStep those that each step lists or withdraws, by its hash.
	named  map[*record][]*claim
	inStep map[assertion.Hash][]*claim
	// editions has the moments of those of each source, and imported the sources that have any step.
	editions map[assertion.Hash][]Moment
	imported map[assertion.Hash]bool
	// lastEdition has the edition of each source that the next one may merely repeat.
	lastEdition map[assertion.Hash]*record
	// commits has the log indexes of each source's claims, in order. It is nil until an edition needs it.
	commits map[assertion.Hash][]uint64

	// signers are the first keys of the lines that have signed any of this.
	signers       map[assertion.AgentID]bool
	hasRevocation bool
	lastKeyChange Moment
	decidedValues []assertion.ObjectValue
}

func (d *draft) newEntryReader() *entryReader {
	e := &entryReader{History: d.History, named: map[*record][]*claim{}, inStep: map[assertion.Hash][]*claim{},
		editions: map[assertion.Hash][]Moment{}, imported: map[assertion.Hash]bool{}, lastEdition: map[assertion.Hash]*record{}}
	for _, c := range d.claims {
		for _, r := range d.records[effects.Topic{Hash: c.hash}] {
			e.named[r] = append(e.named[r], c)
		}
	}

	e.records = slices.Collect(maps.Keys(e.named))
	for _, topic := range d.topics() {
		e.records = append(e.records, d.records[topic]...)
	}
	slices.SortFunc(e.records, func(a, b *record) int { return a.stored.Compare(b.stored.Position) })
	e.records = slices.Compact(e.records)

	e.hasRevocation = slices.ContainsFunc(e.records, func(r *record) bool { return r.entry.Kind() == assertion.KindRevocation })
	return e
}

func (e *entryReader) add(r *record) {
	happened := event{Moment: r.shown, cause: r.stored.Position}
	switch entry := r.entry.(type) {
	case *assertion.ImportStep:
		happened.effect, happened.source = e.effectOfStep(r, entry), &entry.Source
	case *assertion.Settlement:
		e.decided = true
		e.addPeriod(entry.Period(), r.stored, event{effect: changesRules})
		for _, v := range entry.Named() { // a decided value needs no claim
			e.decidedValues = append(e.decidedValues, v.Value)
		}
	case *assertion.Schema:
		e.many = e.many || entry.Values == assertion.ValuesMany
		e.changes = e.changes || entry.Changes
	case *assertion.Vote, *assertion.Epoch:
		happened.effect = changesNothing
		touch(e.named[r], r)
	case *assertion.Succession, *assertion.Revocation:
		happened.effect = e.effectOfKeyChange(r)
	case *assertion.Supersession, *assertion.Cosignature, *assertion.QuarantineReview, *assertion.SourceStatus:
		happened.effect = changesClaims
		touch(e.named[r], r)
	default:
		touch(e.named[r], r)
	}
	e.History.add(happened)
}

func touch(claims []*claim, by *record) {
	for _, c := range claims {
		c.touched = latest(c.touched, by.shown)
	}
}

// effectOfKeyChange spares a question the rotations of other people's keys. After a revocation, the claims no longer
// show all of their signers.
func (e *entryReader) effectOfKeyChange(r *record) effect {
	keys := e.r.View.Keys()
	if !e.hasRevocation && e.signers == nil {
		e.signers = map[assertion.AgentID]bool{}
		for _, c := range e.claims {
			for _, signer := range c.signers {
				e.signers[keys.Voice(signer)] = true
			}
		}
		for _, other := range e.records {
			if step, ok := other.entry.(*assertion.ImportStep); ok {
				e.signers[keys.Voice(step.AgentID)] = true
			}
		}
	}

	if s, ok := r.entry.(*assertion.Succession); ok && !e.hasRevocation && !e.signers[keys.Voice(s.AgentID)] {
		return changesNothing
	}

	clear(e.lastEdition)
	e.lastKeyChange = r.shown
	return changesClaims
}

func (e *entryReader) effectOfStep(r *record, step *assertion.ImportStep) effect {
	e.imported[step.Source] = true
	claims, concerned := e.named[r], !effects.NamesSteps(step)
	for _, h := range step.Hashes {
		listed, known := e.inStep[h]
		claims, concerned = append(claims, listed...), concerned || known
	}

	switch {
	case step.Action == assertion.ImportUndo && !concerned:
		return changesNothing
	case step.Action == assertion.ImportUndo:
		delete(e.lastEdition, step.Source)
	case step.Action == assertion.ImportEdition && !e.covers(step.Team) && len(claims) == 0:
		return changesNothing
	}
	e.inStep[r.hash] = claims

	if effects.OnlyLists(step) {
		if slices.ContainsFunc(claims, func(c *claim) bool { return c.class.Hearsay() }) {
			return changesAgeing
		}
		return changesNothing
	}

	touch(claims, r)
	if step.Action == assertion.ImportEdition && e.addEdition(r, step) && len(claims) == 0 {
		return repeats
	}
	return changesClaims
}

// covers reports whether the editions of a team bear on the question.
func (e *entryReader) covers(team string) bool {
	return slices.ContainsFunc(e.subjects, func(subject string) bool { return strings.HasPrefix(subject, team) })
}

// addEdition reports whether an edition has the same claims as the one before, and differs only by a later date.
func (e *entryReader) addEdition(r *record, step *assertion.ImportStep) (renews bool) {
	last := e.lastEdition[step.Source]
	e.lastEdition[step.Source] = r
	e.editions[step.Source] = append(e.editions[step.Source], r.shown)
	if last == nil {
		return false
	}

	before := last.entry.(*assertion.ImportStep)
	alike := before.AgentID == step.AgentID && before.Team == step.Team && before.Position == step.Position && before.KeepsDates == step.KeepsDates
	return alike && before.Timestamp <= step.Timestamp && !e.hasClaimsBetween(step.Source, last.stored.Index, r.stored.Index)
}

// hasClaimsBetween reports whether a source has a claim after one log index and up to another.
func (e *entryReader) hasClaimsBetween(source assertion.Hash, after, through uint64) bool {
	if e.commits == nil {
		e.commits = map[assertion.Hash][]uint64{}
		for _, c := range e.claims {
			e.commits[c.source] = append(e.commits[c.source], c.stored.Index)
		}
		for _, indexes := range e.commits {
			slices.Sort(indexes)
		}
	}

	indexes := e.commits[source]
	next, _ := slices.BinarySearch(indexes, after+1)
	return next < len(indexes) && indexes[next] <= through
}
