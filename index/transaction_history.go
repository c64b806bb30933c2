package index

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// changeHistory decides from the history of a question whether a cell has changed since a log index. These are changes:
//
//   - The signer has signed a claim of the cell, with any key of its line and under any name of the question.
//   - A record has withdrawn, restored, reviewed or moved such a claim, or has retracted or reinstated the source.
//   - An alias, a succession or a revocation has changed which claims and records belong to the cell.
type changeHistory struct {
	now *View
	// publishedThrough is PublishedThroughAt of index.
	index, publishedThrough uint64
	scope                   string

	// then is the view at index, and erased says that there is a later erasure. load sets them.
	then   *View
	erased bool
}

// isLater reports whether a reader at the index did not see the record at a position.
func (h *changeHistory) isLater(p assertion.Position) bool {
	return p.Index > h.index || p.Index > h.publishedThrough && p.Offset >= sliceOffset
}

func (h *changeHistory) load() error {
	if h.then != nil {
		return nil
	}

	h.then = &View{db: h.now.db, snapshot: h.now.snapshot, head: h.now.head, known: new(uint64(math.MaxUint64)), end: h.index + 1}
	if h.publishedThrough < h.index {
		h.then.hiddenFrom = h.publishedThrough + 1
	}

	var err error
	h.erased, err = h.anyBelow(lookup(aboutErasure), h.isLaterRecord)
	return err
}

func (h *changeHistory) changed(cell *signerCell) (bool, error) {
	if err := h.load(); err != nil {
		return false, err
	}

	changed, err := h.sourceChanged(cell.source)
	if err != nil || changed {
		return changed, err
	}

	before, err := h.then.namesOf(cell.Question, h.scope)
	if err != nil {
		return false, err
	}
	speakers := map[assertion.AgentID]bool{}
	for _, subject := range union(cell.names.subjects, before.subjects) {
		for _, predicate := range union(cell.names.predicates, before.predicates) {
			renamed := cell.names.has(subject, predicate) != before.has(subject, predicate)
			changed, err := h.anyOwnClaim(cell, question(subject, predicate), func(s *storedClaim) (bool, error) {
				if renamed || h.signaturesChanged(s, cell.signer, speakers) {
					return true, nil
				}
				return h.stateChanged(s)
			})
			if err != nil || changed {
				return changed, err
			}
		}
	}
	return false, nil
}

// hasOwnClaim reports whether any stored claim belongs to a cell. One that was erased has left no trace, but expiry
// always leaves a later claim of the same signer.
func (v *View) hasOwnClaim(cell *signerCell) (bool, error) {
	present := changeHistory{now: v, then: v}
	for _, subject := range cell.names.subjects {
		for _, predicate := range cell.names.predicates {
			found, err := present.anyOwnClaim(cell, question(subject, predicate), func(*storedClaim) (bool, error) { return true, nil })
			if err != nil || found {
				return found, err
			}
		}
	}
	return false, nil
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// sourceChanged reports whether a source was retracted or reinstated, or a publication is about to withdraw or
// restore claims of it. Its slices leave no record when they come to a claim, so applying could not see that.
func (h *changeHistory) sourceChanged(source assertion.Hash) (bool, error) {
	changed, err := h.anyBelow(lookup(aboutStatus, source[:]), h.isLaterRecord)
	publishing := h.now.head.work.hiddenFrom
	if err != nil || changed || publishing == 0 {
		return changed, err
	}

	return h.anyBelow(lookup(aboutImportsOf, source[:]), func(p assertion.Position) (bool, error) {
		if p.Index < publishing || p.Offset < sliceOffset {
			return false, nil
		}
		e, err := h.now.EntryAt(p)
		step, ok := e.(*assertion.ImportStep)
		return ok && withdrawsOrRestores(step), err
	})
}

// anyOwnClaim reports whether a test holds for a claim under one pair of names that belongs to a cell, or did so then.
// It tries the newest first.
func (h *changeHistory) anyOwnClaim(cell *signerCell, q []byte, test func(*storedClaim) (bool, error)) (found bool, _ error) {
	db, reader := h.now.db, h.now.snapshot
	own := func(s assertion.Signature) bool {
		return sameLine(h.now.Keys(), s.AgentID, cell.signer) || sameLine(h.then.Keys(), s.AgentID, cell.signer)
	}

	err := db.walkGroups(reader, key(spaceQuestion, q), orderLen, func(k, _ []byte) (bool, error) {
		s, err := db.loadContaining(reader, orderKey(k[len(k)-orderLen:]).seq(), cell.source[:])
		if err != nil {
			return false, err
		}
		if s == nil || s.claim.SourceHash != cell.source || !slices.ContainsFunc(s.claim.Signatures, own) {
			return false, nil
		}

		found, err = test(s)
		if found && err == nil {
			return false, errStop
		}
		return false, err
	})
	return found, err
}

func sameLine(keys *assertion.KeyHistory, a, b assertion.AgentID) bool {
	return keys.Voice(a) == keys.Voice(b)
}

// signaturesChanged reports whether a signer's signature on a claim is new, or counts otherwise than it did.
//
// speakers collects who the signers of the cell's claims were then. A new key that only takes over from its
// predecessor changes nothing, but a succession that joins two who have both spoken does.
func (h *changeHistory) signaturesChanged(s *storedClaim, signer assertion.AgentID, speakers map[assertion.AgentID]bool) bool {
	c, then, now := &s.claim, h.then.Keys(), h.now.Keys()
	for i, signature := range c.Signatures {
		key, at := signature.AgentID, c.SignatureCommits[i].Position
		if !sameLine(now, key, signer) {
			if sameLine(then, key, signer) {
				return true
			}
			continue
		}

		speakers[then.Voice(key)] = true
		wasVoid, isVoid := then.Voiding(key, at, c.Hash) != nil, now.Voiding(key, at, c.Hash) != nil
		if h.isLater(at) || wasVoid != isVoid || len(speakers) > 1 {
			return true
		}
	}
	return s.releasedBy > 0 && h.isLater(c.SignatureCommits[s.releasedBy].Position)
}

// stateChanged reports whether a record about a claim is new, or counts otherwise than it did.
func (h *changeHistory) stateChanged(s *storedClaim) (bool, error) {
	c := &s.claim
	if !s.stateChanged && !c.Superseded && c.Review == assertion.NotQuarantined && h.then.Keys() == h.now.Keys() { // nothing has ever named it
		return false, nil
	}

	hash := c.Hash[:]
	for _, prefix := range [][]byte{lookup(aboutSupersession, hash), lookup(aboutVisibility, hash), lookup(aboutReview, hash), key(spaceChild, hash)} {
		changed, err := h.anyBelow(prefix, h.recordChanged)
		if err != nil || changed {
			return changed, err
		}
	}
	return false, nil
}

func (h *changeHistory) isLaterRecord(p assertion.Position) (bool, error) { return h.isLater(p), nil }

// recordChanged reports whether the record at a position is new, or has become void or ceased to be.
func (h *changeHistory) recordChanged(p assertion.Position) (bool, error) {
	then, now := h.then.Keys(), h.now.Keys()
	if h.isLater(p) || then == now {
		return h.isLater(p), nil
	}

	e, err := h.now.EntryAt(p)
	if err != nil || e == nil {
		return false, err
	}
	transition, ok := e.(*assertion.Assertion)
	if !ok {
		return then.Voids(inEffect(e), p) != now.Voids(inEffect(e), p), nil
	}

	hash := transition.ContentHash()
	return slices.ContainsFunc(assertion.Signers(transition), func(key assertion.AgentID) bool {
		return (then.Voiding(key, p, hash) == nil) != (now.Voiding(key, p, hash) == nil)
	}), nil
}

// anyBelow reports whether a test holds for one of the positions that end the keys below a prefix.
func (h *changeHistory) anyBelow(prefix []byte, test func(assertion.Position) (bool, error)) (found bool, _ error) {
	err := h.now.db.walkGroups(h.now.snapshot, prefix, seqLen, func(k, _ []byte) (_ bool, err error) {
		found, err = test(seq(k[len(k)-seqLen:]).position())
		if found && err == nil {
			return false, errStop
		}
		return false, err
	})
	return found, err
}
