package index

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// maxFollowed is how many derived claims one batch looks at. Any number of claims may be
// derived from one that is hidden: the rest is owed, and paid by the batches that follow.
const maxFollowed = 1000

// follow lets the claims add voices that repeat one which was hidden, and silences them
// when it is visible again.
func (b *Batch) follow(from *storedClaim) error { return b.followAfter(from, seq{}) }

// followAfter goes on behind a claim that was looked at.
func (b *Batch) followAfter(from *storedClaim, after seq) error {
	t, err := b.questionStateOf(from)
	if err != nil {
		return err
	}
	prefix := supportKey(supportDerived, t.id[:], from.claim.Hash[:])
	it, err := b.recall.NewIter(&pebble.IterOptions{LowerBound: append(bytes.Clone(prefix), after[:]...), UpperBound: upperBound(prefix)})
	if err != nil {
		return b.db.explain(err)
	}
	var derived []seq
	more := it.First()
	for ; more && len(derived) < maxFollowed; more = it.Next() {
		derived = append(derived, seq(it.Key()[len(prefix):]))
	}
	var rest seq
	if more {
		rest = seq(it.Key()[len(prefix):])
	}
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return b.db.explain(err)
	}
	b.followed += len(derived)
	for _, at := range derived {
		s, err := b.load(at)
		if err != nil {
			return err
		}
		if !s.claim.Visible() || s.claim.Qualified() {
			continue
		}
		for i := range s.claim.Signatures {
			if agent, counts := s.claim.Voice(i); counts {
				if err := b.hush(t.id, s, agent); err != nil {
					return err
				}
			}
		}
	}
	return b.owe(t, from, more, rest)
}

// owe notes from which claim on those that are derived from one have to be looked at, or
// that nothing is owed.
func (b *Batch) owe(t *questionState, from *storedClaim, more bool, rest seq) error {
	if !more && t.owed == 0 {
		return nil
	}
	k := supportKey(supportOwed, t.id[:], from.claim.Hash[:])
	_, err := b.seek(k)
	owed := err == nil
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return b.db.explain(err)
	}
	switch {
	case more && !owed:
		t.owed++
	case !more && owed:
		t.owed--
		return b.recall.Delete(k, nil)
	case !more:
		return nil
	}
	b.db.writer.owes = true
	return b.recall.Set(k, rest[:], nil)
}

// pay looks at some of what earlier batches have left.
func (b *Batch) pay() error {
	if !b.db.writer.owes {
		return nil
	}
	prefix := supportKey(supportOwed)
	k, rest, err := b.below(prefix)
	if err != nil {
		return err
	}
	if k == nil {
		b.db.writer.owes = false
		return nil
	}
	if len(k) != seqLen+len(assertion.Hash{}) || len(rest) != seqLen {
		return b.db.explain(fmt.Errorf("%w: key %x", ErrCorrupt, k))
	}
	from, err := b.loadByHash(assertion.Hash(k[seqLen:]))
	if err != nil {
		return err
	}
	return b.followAfter(from, seq(rest))
}
