package disputes

import (
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// An erasure does not say which questions it has touched, since their names may be what it erases. But it
// leaves the positions of the records, and those lead to entries of the ledger. These entries are marked
// dirty. A search through all links then finds a record of each that is still there, and so the names
// under which it is resolved again. Entries without such a record are taken out of the counts.

// linksPerStep bounds the links that one step of a search goes through.
const linksPerStep = 16 << 10

// dirtySearch is how far the search for the names of dirty entries has come.
type dirtySearch struct {
	underWay bool
	next     assertion.Position
}

// erasedLinks collects what erased records were linked to.
type erasedLinks struct {
	ledger *verdictLedger
	// since is where the erasures begin, and after where they have been read to.
	since, after assertion.Position
	// These are dirty too: the entries with one of the flags, all entries of the entities and predicates,
	// and those entries of the sharing entities that have the flag shared.
	flags                         entryFlags
	entities, predicates, sharing map[uint32]bool
}

func newErasedLinks(ledger *verdictLedger, since assertion.Position) *erasedLinks {
	return &erasedLinks{ledger: ledger, since: since, after: since, entities: map[uint32]bool{}, predicates: map[uint32]bool{}, sharing: map[uint32]bool{}}
}

// readErasure marks what the next erasure has touched, and after the last begins the search. All of them
// must be read before any question is resolved in a state that has them.
func (s *disputeState) readErasure(r query.Reader) error {
	erased := s.erased
	events, more, err := r.View.Feed(erased.after, 1, assertion.KindErasure)
	if err != nil {
		return err
	}
	for _, e := range events {
		if err := erased.add(r.View, e.Entry.(*assertion.Erasure)); err != nil {
			return err
		}
		erased.after = e.Commit.Position
	}
	if more {
		return nil
	}
	s.erased = nil
	if erased.after == erased.since { // erased content was only refused again
		return nil
	}
	erased.markRest()
	s.markDirtyDisputes()
	s.search = dirtySearch{underWay: true}
	clear(s.sourceSets)
	s.noteUnsaved(1 + uint64(s.ledger.entries.Len())) // the next start should not have to do this again
	return nil
}

// markDirtyDisputes marks the disputes with a dirty entry as stale. The search would miss a crowded
// question that has no linked record left.
func (s *disputeState) markDirtyDisputes() {
	for n, d := range s.known {
		if s.ledger.entries.At(n).flags&dirty != 0 {
			s.stale[d.Question] = true
		}
	}
}

func (e *erasedLinks) add(view query.View, erasure *assertion.Erasure) error {
	for _, claim := range erasure.Claims {
		at, found, err := view.ErasedAt(claim)
		if err != nil {
			return err
		}
		if found {
			e.addClaim(at)
		}
		copies, err := view.Derived(claim, math.MaxInt) // an erased original keeps its copies one voice
		if err != nil {
			return err
		}
		for _, c := range copies {
			e.addClaim(c.Commit.Position)
		}
	}
	for _, r := range erasure.Redactions {
		e.addRecord(r.Position)
		for _, predicate := range e.ledger.descriptions.All(r.Position) {
			e.predicates[predicate] = true
		}
		left, err := view.EntryAt(r.Position)
		if err != nil {
			return err
		}
		if left == nil || left.Kind() == assertion.KindTombstone {
			e.flags |= fragile
		}
	}
	return nil
}

func (e *erasedLinks) addClaim(at assertion.Position) {
	if !e.addRecord(at) {
		e.flags |= crowded
	}
}

// addRecord marks what has used a record, and reports whether the record has an entry of its own.
func (e *erasedLinks) addRecord(at assertion.Position) bool {
	for _, entity := range e.ledger.uses.All(at) {
		e.entities[entity] = true
	}
	entries := e.ledger.records.All(at)
	for _, n := range entries {
		e.ledger.markDirty(n)
		if entry := e.ledger.entries.At(n); entry.flags&shared != 0 {
			e.sharing[entry.entity] = true
		}
	}
	return len(entries) > 0
}

// markRest marks the entries that no link leads to directly.
func (e *erasedLinks) markRest() {
	if e.flags == 0 && len(e.entities)+len(e.predicates)+len(e.sharing) == 0 {
		return
	}
	for n := range e.ledger.entries.Len() {
		entry := e.ledger.entries.At(n)
		if entry.flags&e.flags != 0 || e.entities[entry.entity] || e.predicates[entry.predicate] || entry.flags&shared != 0 && e.sharing[entry.entity] {
			e.ledger.markDirty(n)
		}
	}
}

// searchDirty marks the next questions with a dirty entry as stale. It is called when no question is
// stale, so whatever is still dirty at the end of the links has no record left.
func (s *disputeState) searchDirty(r query.Reader) error {
	l, found := s.ledger, map[uint32]bool{}
	if l.dirty > 0 {
		next, more, err := nameEntries(r, &l.records, s.search.next,
			func(n uint32) bool { return l.entries.At(n).flags&dirty != 0 && !found[n] },
			func(n uint32, q assertion.Question) error {
				found[n], s.stale[q] = true, true
				return nil
			})
		if err != nil {
			return err
		}
		s.search.next = next
		if more || len(found) > 0 {
			return nil
		}
	}
	for n := uint32(0); l.dirty > 0; n++ {
		if l.entries.At(n).flags&dirty != 0 {
			l.clear(n)
			delete(s.known, n)
		}
	}
	l.forgetUnusedNames()
	s.search = dirtySearch{}
	return nil
}
