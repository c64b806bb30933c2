package index

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// maxFollowed is how many derived claims one batch looks at. Any number of claims may be
// derived from one that is hidden: the rest is owed, and paid by the batches that follow.
const maxFollowed = 1000

// follow lets the claims add voices that repeat one which was hidden, and silences them
// when it is visible again.
func (b *Batch) follow(from *storedClaim) error {
	t, err := b.questionStateOf(from)
	if err == nil && !t.inline { // a question with a copy that counts has sums
		_, err = b.followAfter(origin{t, from.claim.Hash, false}, seq{})
	}
	return err
}

// origin is a claim that others on its question are derived from.
type origin struct {
	question *questionState
	hash     assertion.Hash
	// erased says that the claim is gone, so that each link to it goes when it has been followed.
	erased bool
}

func (o origin) links() []byte { return supportKey(supportDerived, o.question.id[:], o.hash[:]) }

// followAfter goes on behind a claim that was looked at. It returns where the rest begins, or nil.
func (b *Batch) followAfter(from origin, after seq) (rest *seq, err error) {
	prefix := from.links()
	it, err := b.recall.NewIter(&pebble.IterOptions{LowerBound: slices.Concat(prefix, after[:]), UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, b.db.explain(err)
	}
	var derived []seq
	more := it.First()
	for ; more && len(derived) < maxFollowed; more = it.Next() {
		derived = append(derived, seq(it.Key()[len(prefix):]))
	}
	if more {
		rest = new(seq(it.Key()[len(prefix):]))
	}
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return nil, b.db.explain(err)
	}
	b.followed += len(derived)
	err = b.eachClaim(derived, func(s *storedClaim) (err error) {
		if from.erased {
			err = b.recall.Delete(slices.Concat(prefix, s.seq[:]), nil)
		}
		for i := 0; i < len(s.claim.Signatures) && s.claim.Visible() && !s.claim.Qualified() && err == nil; i++ {
			if agent, counts := s.claim.Voice(i); counts {
				err = b.hush(from.question.id, s, agent)
			}
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return rest, b.owe(from, rest)
}

// owe notes from which claim on those that are derived from one have to be looked at, or
// that nothing is owed.
func (b *Batch) owe(from origin, rest *seq) error {
	t, more := from.question, rest != nil
	if !more && t.owed == 0 {
		return nil
	}
	k := supportKey(supportOwed, t.id[:], from.hash[:])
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

// unlink removes the links from and to a claim that is being erased. From SliceFormat on, the
// links of its copies may be left to later batches, which older versions cannot do.
func (b *Batch) unlink(t *questionState, s *storedClaim) (err error) {
	rest, err := b.followAfter(origin{t, s.claim.Hash, true}, seq{})
	for rest != nil && err == nil && b.head.format < SliceFormat {
		rest, err = b.followAfter(origin{t, s.claim.Hash, true}, *rest)
	}
	for i := 0; i < len(s.claim.DerivedFrom) && err == nil; i++ {
		from := origin{question: t, hash: s.claim.DerivedFrom[i]}
		if waiting, ok := b.awaited[from.hash]; ok {
			b.awaited[from.hash] = slices.DeleteFunc(waiting, func(at seq) bool { return at == s.seq })
		}
		if err = b.recall.Delete(slices.Concat(from.links(), s.seq[:]), nil); err != nil || t.owed == 0 {
			continue
		}
		var linked bool // without a link, pay would not find the question of an erased claim
		if linked, err = b.db.any(b.recall, from.links()); err == nil && !linked {
			err = b.owe(from, nil)
		}
	}
	return err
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
	from := origin{hash: assertion.Hash(k[seqLen:])}
	onQuestion, err := b.loadByHash(from.hash)
	from.erased = errors.Is(err, pebble.ErrNotFound)
	if from.erased {
		var copied []byte
		copied, _, err = b.below(supportKey(supportDerived, k))
		if len(copied) != seqLen {
			return b.db.explain(cmp.Or(err, fmt.Errorf("%w: no claim is derived from %s", ErrCorrupt, from.hash)))
		}
		onQuestion, err = b.load(seq(copied))
	}
	if err == nil {
		from.question, err = b.questionStateOf(onQuestion)
	}
	if err == nil {
		_, err = b.followAfter(from, seq(rest))
	}
	return err
}
