package index

import (
	"errors"
	"io"
	"maps"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// readKeys reads the history of signing keys that a state has, which is nil without successions and
// revocations. The newest one that was read is kept, since views read it whenever a commit is under way.
func (d *DB) readKeys(r pebble.Reader) (*assertion.KeyHistory, error) {
	raw, err := d.get(r, keyLastKeyChange)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if kept := d.keys.Load(); kept != nil {
		if last := newSeq(kept.Changes()[len(kept.Changes())-1].Commit.Position); string(last[:]) == string(raw) {
			return kept, nil
		}
	}
	var changes []recordedEntry
	err = d.groups(r, lookup(aboutKeyChange), seqLen, func(k, _ []byte) (bool, error) {
		change, err := d.entryAt(r, seq(k[len(k)-seqLen:]))
		changes = append(changes, change)
		return false, err
	})
	if err != nil {
		return nil, err
	}
	keys := assertion.NewKeyHistory(changes)
	d.keys.Store(keys)
	return keys, nil
}

// Keys is the history of signing keys by which the view shows claims and other entries.
func (v *View) Keys() *assertion.KeyHistory {
	if v.keys == nil && v.known != nil && v.head.keys != nil {
		v.keys = &viewKeys{history: v.head.keys.Before(func(c assertion.Commit) bool { return !v.knew(c) })}
	}
	if v.keys != nil {
		return v.keys.history
	}
	return v.head.keys
}

// viewKeys is a history that may differ from that of the newest state.
type viewKeys struct {
	history *assertion.KeyHistory
	// fixed says that it holds whatever time the view is of.
	fixed bool
}

// KeepKeys makes the view judge the past by what is known of signing keys now.
func (v *View) KeepKeys() { v.keys = &viewKeys{v.head.keys, true} }

// Supposing returns a Fork that shows the newest state as it would be with another history of keys.
// Like a view of the past, it cannot answer from sums.
func (v *View) Supposing(keys *assertion.KeyHistory) io.Closer {
	return &View{db: v.db, snapshot: v.snapshot, head: v.head, known: new(uint64(math.MaxUint64)), keys: &viewKeys{keys, true}, forked: true}
}

// heeds reports whether an entry was known, and is not void.
func (v *View) heeds(e recordedEntry) bool {
	return v.knew(e.Commit) && !v.Keys().Voids(e.Entry, e.Commit.Position)
}

// rekeyed is what differs between two histories of keys.
type rekeyed struct {
	// claims have a signature that stands otherwise, or a supersession, turn or transition that does.
	claims map[seq]bool
	// entries are void in one of the two.
	entries []recordedEntry
}

// findRekeyed reads the claims of keys that changed their voice, and what was logged behind a point
// that moved. It also looks at some more claims, which the keys of the view may not find yet.
func (v *View) findRekeyed(before, after *assertion.KeyHistory, more []seq) (*rekeyed, error) {
	d, found := before.Difference(after), &rekeyed{claims: map[seq]bool{}}
	candidates := map[seq]bool{}
	for _, s := range more {
		candidates[s] = true
	}
	note := func(h assertion.Hash, among map[seq]bool) error {
		raw, err := v.db.get(v.snapshot, hashKey(h))
		if errors.Is(err, pebble.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		at, err := v.db.place(h, raw)
		among[at] = true
		return err
	}
	entries := map[seq]bool{}
	entry := func(s seq) error {
		e, err := v.db.entryAt(v.snapshot, s)
		if cosigned, ok := e.Entry.(*assertion.Cosignature); ok {
			return note(cosigned.Hash, candidates)
		}
		if at := s.position(); err == nil && !entries[s] && before.Voids(e.Entry, at) != after.Voids(e.Entry, at) {
			found.entries, entries[s] = append(found.entries, e), true
		}
		return err
	}
	if err := v.signedSince(d, func(s seq) { candidates[s] = true }, entry); err != nil {
		return nil, err
	}
	for _, h := range d.Listed {
		err := v.db.groups(v.snapshot, lookup(aboutHash, h[:]), seqLen, func(k, _ []byte) (bool, error) { return false, entry(seq(k[len(k)-seqLen:])) })
		if err = errors.Join(err, note(h, candidates)); err != nil {
			return nil, err
		}
	}
	for _, s := range inLogOrder(candidates) {
		c, err := v.storedUnlessErased(s)
		if err == nil && c != nil && c.claim.StandsOtherwise(before, after) {
			if found.claims[s] = true; c.claim.Transition() {
				err = note(*c.claim.ParentHash, found.claims)
			}
		}
		if err != nil {
			return nil, err
		}
	}
	for _, e := range found.entries {
		if step, ok := e.Entry.(*assertion.ImportStep); ok && (step.Action == assertion.ImportAdded || step.Action == assertion.ImportGone) {
			continue // it takes effect only through an undo or an edition
		}
		if err := v.turnedBy(e.Entry, func(h assertion.Hash) error { return note(h, found.claims) }); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// storedUnlessErased returns nil for a claim that the open batch has erased.
func (v *View) storedUnlessErased(s seq) (*storedClaim, error) {
	raw, err := v.db.get(v.snapshot, claimKey(s))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	stored, err := decodeStored(s, raw)
	return stored, v.db.explain(err)
}

// signedSince visits the claims of the keys in a difference, as far as they came behind a key's
// point, and the signed entries behind the earliest point.
func (v *View) signedSince(d assertion.KeyDifference, claim func(seq), entry func(seq) error) error {
	points, earliest := maps.Clone(d.Moved), pastEveryClaim().position()
	for _, point := range d.Moved {
		if point.Compare(earliest) < 0 {
			earliest = point
		}
	}
	for _, agent := range d.Revoiced {
		points[agent] = assertion.Position{}
	}
	for agent, point := range points {
		if point.Index > v.head.applied.Index { // nothing that is committed lies behind it
			continue
		}
		err := v.db.groups(v.snapshot, key(spaceAgent, agent[:]), orderLen, func(k, _ []byte) (bool, error) {
			if s := order(k[len(k)-orderLen:]).seq(); s.position().Compare(point) > 0 {
				claim(s)
			}
			return false, nil
		})
		if err != nil {
			return err
		}
	}
	from := newSeq(earliest)
	return v.db.groupsFrom(v.snapshot, []byte{spaceEntry}, key(spaceEntry, from[:], zero), seqLen, func(k, value []byte) (bool, error) {
		if !slices.Contains(assertion.SignedKinds(), kindOf(value)) {
			return false, nil
		}
		return false, entry(seq(k[1:]))
	})
}

// turnedBy visits the claims that an entry may have hidden or brought back.
func (v *View) turnedBy(e assertion.Entry, visit func(assertion.Hash) error) error {
	switch e := e.(type) {
	case *assertion.Supersession:
		return visit(e.Superseded)
	case *assertion.ImportStep:
		for _, h := range e.Hashes {
			var err error
			if e.Action != assertion.ImportEdition && e.Action != assertion.ImportUndo {
				err = visit(h)
			} else {
				err = v.db.groups(v.snapshot, lookup(aboutHash, h[:]), seqLen, func(k, _ []byte) (bool, error) {
					named, err := v.db.entryAt(v.snapshot, seq(k[len(k)-seqLen:]))
					return true, errors.Join(err, v.turnedBy(named.Entry, visit))
				})
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func inLogOrder(claims map[seq]bool) []seq {
	return slices.SortedFunc(maps.Keys(claims), func(a, b seq) int { return a.position().Compare(b.position()) })
}

// Rekeyed says what differs between two histories of keys. It visits the claims that may count
// otherwise, with all of their signatures, and returns the other entries that are void in only one.
// Both are in log order.
func (v *View) Rekeyed(before, after *assertion.KeyHistory, visit func(*assertion.Claim)) ([]assertion.Recorded[assertion.Entry], error) {
	found, err := v.findRekeyed(before, after, nil)
	if err != nil {
		return nil, err
	}
	for _, s := range inLogOrder(found.claims) {
		stored, err := v.stored(s)
		if err != nil {
			return nil, err
		}
		visit(&stored.claim)
	}
	slices.SortFunc(found.entries, func(a, b recordedEntry) int { return a.Commit.Compare(b.Commit.Position) })
	return found.entries, nil
}

// SignedAt is where a key's signature on a record was committed, void or not, or cluster.ErrNotFound.
func (v *View) SignedAt(agent assertion.AgentID, record assertion.Hash) (assertion.Position, error) {
	unrevoked := &View{db: v.db, snapshot: v.snapshot, head: v.head, keys: &viewKeys{fixed: true}}
	if c, err := unrevoked.Get(record); err == nil {
		if i := slices.Index(assertion.Signers(&c.Assertion), agent); i >= 0 {
			return c.SignatureCommits[i].Position, nil
		}
	} else if !errors.Is(err, cluster.ErrNotFound) {
		return assertion.Position{}, err
	}
	e, found, err := unrevoked.latest(lookup(aboutHash, record[:]))
	if err == nil && (!found || !slices.Contains(assertion.Signers(e.Entry), agent)) {
		err = cluster.ErrNotFound
	}
	return e.Commit.Position, err
}
