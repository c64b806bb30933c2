package index

import (
	"bytes"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// erase applies an erasure. Hashes that are not in the index are marked as erased too, because a restored backup
// may be older than the records that they name.
func (b *Batch) erase(e *assertion.Erasure, c assertion.Commit) error {
	if err := errors.Join(b.pinOwners(e.Owners), b.noteUnlisted(e)); err != nil {
		return err
	}
	if !e.Erases() { // its blocks are read from the entry itself
		return nil
	}
	for _, h := range e.Claims {
		if err := errors.Join(b.eraseClaim(h), b.markErased(h)); err != nil {
			return err
		}
	}
	for _, r := range e.Redactions {
		err := b.redact(r, c)
		if r.Fields != assertion.OnlyAuthority {
			err = errors.Join(err, b.markErased(r.Hash))
		}
		if err != nil {
			return err
		}
	}
	return b.needPurge(c)
}

// eraseClaim replaces a claim, and what was said about it, with tombstones.
func (b *Batch) eraseClaim(h assertion.Hash) error {
	s, err := b.find(h)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	if s.claim.Transition() { // through which alone the slices would find its parent
		if _, err := b.find(*s.claim.ParentHash); err != nil && !errors.Is(err, pebble.ErrNotFound) {
			return err
		}
	}
	if err := b.uncount(s); err != nil {
		return err
	}
	return errors.Join(b.keepErasedClaim(&s.claim), b.deleteClaim(s), b.writeClaimTombstones(&s.claim), b.eraseAbout(h))
}

// uncount takes a claim out of the support of its question.
func (b *Batch) uncount(s *storedClaim) error {
	c := &s.claim
	if err := b.updateClaim(s, func() { c.Superseded = true }); err != nil {
		return err
	}
	t, err := b.questionStateOf(s)
	if err != nil {
		return err
	}

	t.hidden = nil // which may name the claim
	if err := b.unmarkWithdrawn(s.seq); err != nil {
		return err
	}

	if b.erasedFrom == nil {
		b.erasedFrom = map[string]*questionState{}
	}
	b.erasedFrom[string(question(c.Subject, c.Predicate))] = t
	return b.unlinkCopies(t, s)
}

func (b *Batch) keysBelow(prefix []byte) (keys [][]byte, err error) {
	err = b.walkPrefix(prefix, func(k, _ []byte) error {
		keys = append(keys, bytes.Clone(k))
		return nil
	})
	return keys, err
}

// deleteClaim undoes create: it deletes a claim and every key that finds it.
func (b *Batch) deleteClaim(s *storedClaim) error {
	c, o := &s.claim, s.order()
	q := question(c.Subject, c.Predicate)
	keys := [][]byte{
		key(spaceQuestion, q, o[:]),
		key(spaceSubject, []byte(c.Subject), zero, o[:]),
		key(spacePredicate, []byte(c.Predicate), zero, o[:]),
		key(spaceSource, c.SourceHash[:], o[:]),
		key(spaceAll, o[:]),
	}
	for _, from := range c.DerivedFrom {
		keys = append(keys, derivedKey(from, s.seq))
	}
	if k := textKey(s); k != nil {
		keys = append(keys, k)
	}
	if len(c.Findings) > 0 {
		value := c.Object.Key()
		keys = append(keys, lookup(aboutFinding, q, value[:], o[:]))
	}
	if c.Review != assertion.NotQuarantined {
		keys = append(keys, reviewKey(c.Review, s.seq))
	}
	// Whether a source can be retracted must not depend on where a batch ends, so one that
	// was cited stays known.
	err := errors.Join(b.readable.Set(lookup(aboutCited, c.SourceHash[:]), nil, nil), b.unlistSigners(s))
	for _, k := range keys {
		err = errors.Join(err, b.writeOnly.Delete(k, nil))
	}
	if c.ParentHash != nil {
		err = errors.Join(err, b.readable.Delete(childKey(*c.ParentHash, s.seq), nil))
	}
	if c.Review == assertion.ReviewPending {
		b.head.pending--
	}
	b.head.count--
	b.removeFromDigest(s)
	return errors.Join(err, b.readable.Delete(hashKey(c.Hash), nil), b.readable.Delete(claimKey(s.seq), nil))
}

// writeClaimTombstones leaves a tombstone at each commit of a claim's signatures. All but the first
// overwrite a cosignature, which holds a copy of the claim.
func (b *Batch) writeClaimTombstones(c *assertion.Claim) error {
	kind, authority := assertion.KindAssertion, c.Authority
	for from, to := 0, 0; from < len(c.Signatures); from = to {
		commit := c.SignatureCommits[from]
		for to < len(c.Signatures) && c.SignatureCommits[to] == commit {
			to++
		}
		t := &assertion.Tombstone{Of: kind.String(), Hash: c.Hash, Timestamp: c.Timestamp, Signatures: c.Signatures[from:to]}
		if err := b.insert(t, commit, authority); err != nil {
			return err
		}
		kind, authority = assertion.KindCosignature, ""
	}
	return nil
}

// dropEmptyQuestions deletes the questions whose last claim the batch has erased: their keys
// hold names. It runs after writeSupport.
func (b *Batch) dropEmptyQuestions() error {
	for name, t := range b.erasedFrom {
		q := []byte(name)
		used, err := b.inUse(q, t)
		if err == nil && !used {
			_, err = b.unmarkThinned(q)
			err = errors.Join(err, b.writeOnly.Delete(questionStateKey(q), nil))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// ownerlessUseFormat is the first cluster version in which an ownerless claim, which gives no value, keeps the
// state of its question through an erasure in the same batch.
const ownerlessUseFormat = 10

// inUse reports whether claims still need a questionState. It may miss hidden claims that are new
// in the batch; those get one when they are shown.
func (b *Batch) inUse(q []byte, t *questionState) (used bool, err error) {
	if t.values+t.qualified+t.pendingOriginals > 0 {
		return true, nil
	}
	if b.head.format >= ownerlessUseFormat && t.composition.claims > 0 {
		return true, nil
	}

	if used, err = b.db.hasPrefix(b.readable, supportKey(supportDerived, t.id[:])); err != nil || used {
		return used, err
	}
	err = b.db.walkGroups(b.db.db, key(spaceQuestion, q), orderLen, func(k, _ []byte) (bool, error) {
		o, err := orderAtEnd(k)
		if err == nil {
			_, err = b.db.get(b.readable, claimKey(o.seq()))
		}
		if errors.Is(err, pebble.ErrNotFound) {
			return false, nil
		}
		used = true
		return true, err
	})
	return used, err
}
