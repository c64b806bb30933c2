package index

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// maxCopiesPerUpdate bounds how many copies of a claim are updated at once. There may be any number of them, so
// the rest is recorded as pending, and later batches update it.
const maxCopiesPerUpdate = 1000

// updateCopies updates the claims that are copies of one whose visibility has changed. A copy adds a voice while
// its original is hidden, and is silent while that is visible.
func (b *Batch) updateCopies(from *storedClaim) error {
	t, err := b.questionStateOf(from)
	if err == nil && !t.inline { // a question with a copy that counts has sums
		_, err = b.updateCopiesAfter(copiedClaim{t, from.claim.Hash, false}, seq{})
	}
	return err
}

// copiedClaim is a claim that others on its question are derived from.
type copiedClaim struct {
	question *questionState
	hash     assertion.Hash
	// erased says that the claim is erased, so that the link of each copy is deleted once the copy is updated.
	erased bool
}

func (o copiedClaim) links() []byte { return supportKey(supportDerived, o.question.id[:], o.hash[:]) }

// updateCopiesAfter updates up to maxCopiesPerUpdate copies, from a sequence on. It returns where the rest begins,
// or nil.
func (b *Batch) updateCopiesAfter(from copiedClaim, after seq) (rest *seq, err error) {
	prefix := from.links()
	it, err := b.readable.NewIter(&pebble.IterOptions{LowerBound: slices.Concat(prefix, after[:]), UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, b.db.checkCorruption(err)
	}
	var derived []seq
	more := it.First()
	for ; more && len(derived) < maxCopiesPerUpdate; more = it.Next() {
		derived = append(derived, seq(it.Key()[len(prefix):]))
	}
	if more {
		rest = new(seq(it.Key()[len(prefix):]))
	}
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return nil, b.db.checkCorruption(err)
	}
	b.copiesUpdated += len(derived)
	err = b.eachClaim(derived, func(s *storedClaim) (err error) {
		if from.erased {
			err = b.readable.Delete(slices.Concat(prefix, s.seq[:]), nil)
		}
		for i := 0; i < len(s.claim.Signatures) && s.claim.Visible() && !s.claim.Qualified() && err == nil; i++ {
			if agent, counts := s.claim.Voice(i); counts {
				err = b.updateSilent(from.question.id, s, agent)
			}
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return rest, b.setPendingCopies(from, rest)
}

// setPendingCopies records the sequence from which on the copies of a claim still have to be updated. With nil it
// records that none are left.
func (b *Batch) setPendingCopies(from copiedClaim, rest *seq) error {
	t, more := from.question, rest != nil
	if !more && t.pendingOriginals == 0 {
		return nil
	}
	k := supportKey(supportPendingCopies, t.id[:], from.hash[:])
	_, err := b.seek(k)
	pending := err == nil
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return b.db.checkCorruption(err)
	}
	switch {
	case more && !pending:
		t.pendingOriginals++
	case !more && pending:
		t.pendingOriginals--
		return b.readable.Delete(k, nil)
	case !more:
		return nil
	}
	b.db.writer.hasPendingCopies = true
	return b.readable.Set(k, rest[:], nil)
}

// unlinkCopies removes the links from and to a claim that is being erased. From SliceFormat on, the
// links of its copies may be left to later batches, which older versions cannot do.
func (b *Batch) unlinkCopies(t *questionState, s *storedClaim) (err error) {
	rest, err := b.updateCopiesAfter(copiedClaim{t, s.claim.Hash, true}, seq{})
	for rest != nil && err == nil && b.head.format < SliceFormat {
		rest, err = b.updateCopiesAfter(copiedClaim{t, s.claim.Hash, true}, *rest)
	}
	for i := 0; i < len(s.claim.DerivedFrom) && err == nil; i++ {
		from := copiedClaim{question: t, hash: s.claim.DerivedFrom[i]}
		if waiting, ok := b.awaitingOriginal[from.hash]; ok {
			b.awaitingOriginal[from.hash] = slices.DeleteFunc(waiting, func(at seq) bool { return at == s.seq })
		}
		if err = b.readable.Delete(slices.Concat(from.links(), s.seq[:]), nil); err != nil || t.pendingOriginals == 0 {
			continue
		}
		var linked bool // without a link, updatePendingCopies would not find the question of an erased claim
		if linked, err = b.db.hasPrefix(b.readable, from.links()); err == nil && !linked {
			err = b.setPendingCopies(from, nil)
		}
	}
	return err
}

// updatePendingCopies updates some of the copies that earlier batches have left.
func (b *Batch) updatePendingCopies() error {
	if !b.db.writer.hasPendingCopies {
		return nil
	}
	prefix := supportKey(supportPendingCopies)
	k, rest, err := b.firstWithPrefix(prefix)
	if err != nil {
		return err
	}
	if k == nil {
		b.db.writer.hasPendingCopies = false
		return nil
	}
	if len(k) != seqLen+len(assertion.Hash{}) || len(rest) != seqLen {
		return b.db.checkCorruption(fmt.Errorf("%w: key %x", ErrCorrupt, k))
	}
	from := copiedClaim{hash: assertion.Hash(k[seqLen:])}
	onQuestion, err := b.loadByHash(from.hash)
	from.erased = errors.Is(err, pebble.ErrNotFound)
	if from.erased {
		var copied []byte
		copied, _, err = b.firstWithPrefix(supportKey(supportDerived, k))
		if len(copied) != seqLen {
			return b.db.checkCorruption(cmp.Or(err, fmt.Errorf("%w: no claim is derived from %s", ErrCorrupt, from.hash)))
		}
		onQuestion, err = b.load(seq(copied))
	}
	if err == nil {
		from.question, err = b.questionStateOf(onQuestion)
	}
	if err == nil {
		_, err = b.updateCopiesAfter(from, seq(rest))
	}
	return err
}
