package index

import (
	"errors"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// maxKeyChanges bounds the history of keys, which is held in memory. An administrator's changes are
// taken beyond it.
const maxKeyChanges = 50_000

// view shows what the batch has written to recall, and needs no closing.
func (b *Batch) view() (*View, error) {
	head := *b.head
	head.applied = b.db.writer.head.applied
	return &View{db: b.db, snapshot: b.recall, head: &head, forked: true}, b.observeRecall()
}

// newestInEffect returns the newest entry below a prefix that is not void, or nil.
func (b *Batch) newestInEffect(prefix []byte) (assertion.Entry, error) {
	v, err := b.view()
	if err != nil {
		return nil, err
	}
	e, found, err := v.latest(prefix)
	if !found {
		return nil, err
	}
	return e.Entry, err
}

// revoked reports whether a signer of an entry may no longer write.
func (b *Batch) revoked(e assertion.Entry) bool {
	return b.head.keys != nil && slices.ContainsFunc(assertion.Signers(inEffect(e)), b.head.keys.Revoked)
}

// judgeKeyChange determines what becomes of a succession or revocation. Keys can only add a key
// without a past succession to the end of their line. What is not signed needs an administrator.
func (b *Batch) judgeKeyChange(e assertion.Entry) cluster.Outcome {
	keys := b.head.keys
	switch {
	case keys.Holds(e):
		return cluster.Exists
	case len(assertion.Signers(e)) == 0:
		return cluster.NotOwner
	case len(keys.Changes()) >= maxKeyChanges:
		return cluster.KeyHistoryFull
	}
	if s, ok := e.(*assertion.Succession); ok {
		if _, taken := keys.Successions(s.AgentID); taken.Entry != nil || !keys.Alone(s.Successor) {
			return cluster.Succeeded
		}
	}
	return cluster.Created
}

// rekey applies a succession or revocation to the claims that it bears on, and to their sums.
func (b *Batch) rekey(change recordedEntry) error {
	before, after := b.head.keys, b.head.keys.With(change)
	v, err := b.view()
	if err != nil {
		return err
	}
	signed, err := b.newlySigned()
	if err != nil {
		return err
	}
	found, err := v.findRekeyed(before, after, signed)
	if err != nil {
		return err
	}
	claims, wasVisible := inLogOrder(found.claims), map[seq]bool{}
	// All leave the sums before any returns, since one claim's part in them depends on others.
	err = b.eachClaim(claims, func(s *storedClaim) error {
		if wasVisible[s.seq] = s.claim.Visible(); !s.claim.Visible() {
			return b.unlistSigners(s)
		}
		return errors.Join(b.unlistSigners(s), b.hide(s))
	})
	if err != nil {
		return err
	}
	b.head.keys, v.head.keys = after, after
	var turned []seq
	err = b.eachClaim(claims, func(s *storedClaim) error {
		err := b.restate(v, s)
		if wasVisible[s.seq] != s.claim.Visible() {
			turned = append(turned, s.seq)
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := b.eachClaim(turned, b.follow); err != nil {
		return err
	}
	at := newSeq(change.Commit.Position)
	return errors.Join(b.restand(v, found.entries), b.blind.Set(keyLastKeyChange, at[:], nil), b.outdateTrust(v, at))
}

// newlySigned returns the claims that were signed in this batch, whose keys are in blind.
func (b *Batch) newlySigned() (claims []seq, err error) {
	for writes := b.blind.Reader(); ; {
		kind, k, _, ok, err := writes.Next()
		if !ok {
			return claims, err
		}
		if kind == pebble.InternalKeyKindSet && k[0] == spaceAgent {
			claims = append(claims, order(k[len(k)-orderLen:]).seq())
		}
	}
}

func (b *Batch) eachClaim(claims []seq, visit func(*storedClaim) error) error {
	for _, at := range claims {
		s, err := b.load(at)
		if err == nil {
			err = visit(s)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// restate gives a claim that is not in the sums the state that follows from all that is not void,
// and counts it again.
func (b *Batch) restate(v *View, s *storedClaim) (err error) {
	was := s.claim.Review
	b.forget(s)
	s.moved = s.moved || s.claim.Superseded // so that a view of the past looks what was known
	if err := v.rewindState(s, math.MaxUint64); err != nil {
		return err
	}
	if s.releasedBy > 0 {
		if s.claim.Review, err = v.reviewThen(s); err != nil {
			return err
		}
	}
	if s.moved {
		transitions, err := v.Transitions(s.claim.Hash)
		if err != nil {
			return err
		}
		s.claim.Ruled = slices.ContainsFunc(transitions, func(t *assertion.Claim) bool { return !t.Void && t.Authority != "" })
	}
	if err := errors.Join(b.save(s), b.listSigners(s, s.claim.Signatures), b.noteReview(s, was)); err != nil || !s.claim.Visible() {
		return err
	}
	return b.show(s)
}

// restand works out again which editions stand, on the sources of some steps.
func (b *Batch) restand(v *View, entries []recordedEntry) error {
	done := map[assertion.Hash]bool{}
	for _, e := range entries {
		changed, ok := e.Entry.(*assertion.ImportStep)
		if !ok || done[changed.Source] {
			continue
		}
		done[changed.Source] = true
		standing, err := b.keysBelow(lookup(aboutStanding, changed.Source[:]))
		for _, k := range standing {
			err = errors.Join(err, b.recall.Delete(k, nil))
		}
		editions, unread := all[*assertion.ImportStep](v, lookup(aboutEdition, changed.Source[:]))
		if err = errors.Join(err, unread); err != nil {
			return err
		}
		for _, edition := range editions {
			undone, err := v.undone(edition.Entry.Hash())
			if err == nil && !undone {
				err = b.stand(edition)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// outdateTrust has the leader compute the trust in agents again, if there is anything that it rests on.
func (b *Batch) outdateTrust(v *View, at seq) error {
	for _, about := range []byte{aboutLabel, aboutEndorsement, aboutSeeds} {
		if found, err := v.has(lookup(about)); err != nil || found {
			return errors.Join(err, b.blind.Set(keyTrust, at[:], nil))
		}
	}
	return nil
}
