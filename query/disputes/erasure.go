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

// erasureSearch finds the questions that erasures have touched. The zero value has nothing to do.
type erasureSearch struct {
	// erased is nil unless erasures are being read.
	erased *erasedLinks
	// searching says that the names of dirty entries are being looked for, and next is the link to continue with.
	searching bool
	next      assertion.Position
}

func (s *erasureSearch) reading() bool { return s.erased != nil }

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

// begin starts reading the erasures after a position.
func (s *erasureSearch) begin(ledger *verdictLedger, since assertion.Position) {
	s.erased = &erasedLinks{ledger: ledger, since: since, after: since, entities: map[uint32]bool{}, predicates: map[uint32]bool{}, sharing: map[uint32]bool{}}
}

// readNext marks what the next erasure has touched, and after the last begins the search. All of them
// must be read before any question is resolved in a state that has them.
func (s *erasureSearch) readNext(r query.Reader) (searchBegun bool, _ error) {
	erased := s.erased
	events, more, err := r.View.Feed(erased.after, 1, assertion.KindErasure)
	if err != nil {
		return false, err
	}
	for _, e := range events {
		if err := erased.add(r.View, e.Entry.(*assertion.Erasure)); err != nil {
			return false, err
		}
		erased.after = e.Commit.Position
	}
	if more {
		return false, nil
	}
	s.erased = nil
	if erased.after == erased.since { // erased content was only refused again
		return false, nil
	}
	erased.markUnlinked()
	*s = erasureSearch{searching: true}
	return true, nil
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
		e.addDescription(r.Position)
		left, err := view.EntryAt(r.Position)
		if err != nil {
			return err
		}
		if left == nil || left.Kind() == assertion.KindTombstone {
			e.flags |= usesUnlinked
		}

		if p, ok := left.(*assertion.Schema); ok { // it may have brought the erased aliases to another predicate
			owner, err := view.Predicate(p.Name)
			if err != nil {
				return err
			}
			if owner != nil {
				e.addDescription(owner.Commit.Position)
			}
		}
	}
	return nil
}

func (e *erasedLinks) addDescription(at assertion.Position) {
	for _, predicate := range e.ledger.descriptions.All(at) {
		e.predicates[predicate] = true
	}
}

func (e *erasedLinks) addClaim(at assertion.Position) {
	if !e.addRecord(at) {
		e.flags |= partlyLinked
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

// markUnlinked marks the entries that no link leads to directly.
func (e *erasedLinks) markUnlinked() {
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

// search marks the next questions with a dirty entry as stale. It is called when no question is
// stale, so whatever is still dirty at the end of the links has no record left.
func (s *erasureSearch) search(r query.Reader, l *verdictLedger, known map[uint32]*dispute, stale staleSet) error {
	found := map[uint32]bool{}
	if l.dirty > 0 {
		next, more, err := nameEntries(r, &l.records, s.next,
			func(n uint32) bool { return l.entries.At(n).flags&dirty != 0 && !found[n] },
			func(n uint32, q assertion.Question) error {
				found[n] = true
				stale[q] = true
				return nil
			})
		if err != nil {
			return err
		}
		s.next = next
		if more || len(found) > 0 {
			return nil
		}
	}
	for n := uint32(0); l.dirty > 0; n++ {
		if l.entries.At(n).flags&dirty != 0 {
			l.clear(n)
			delete(known, n)
		}
	}
	l.forgetUnusedNames()
	*s = erasureSearch{}
	return nil
}
