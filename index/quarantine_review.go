package index

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/lthash"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// judgeReview refuses the review of a claim that was never quarantined. A review that repeats the current one
// changes nothing.
func (b *Batch) judgeReview(d *assertion.QuarantineReview) (cluster.Outcome, error) {
	target, err := b.find(d.Claim)
	switch {
	case errors.Is(err, pebble.ErrNotFound):
		return cluster.TargetNotFound, nil
	case err != nil:
		return 0, err
	case target.claim.Review == assertion.NotQuarantined:
		return cluster.TargetNotFound, nil
	case target.claim.Review == d.Review():
		return cluster.Exists, nil
	}
	return cluster.Created, nil
}

// applyReview lets a review take effect on its claim.
func (b *Batch) applyReview(d *assertion.QuarantineReview) error {
	target, err := b.find(d.Claim)
	if err != nil {
		return err
	}
	return b.setReview(target, func() { target.claim.Review = d.Review() })
}

// releaseFromQuarantine ends a claim's quarantine because of the signature that is about to be added.
func (b *Batch) releaseFromQuarantine(s *storedClaim, signature int) error {
	return b.setReview(s, func() {
		s.claim.Review = assertion.ReviewApproved
		s.releasedBy = cmp.Or(s.releasedBy, signature)
	})
}

// setReview changes the review of a claim.
func (b *Batch) setReview(s *storedClaim, to func()) error {
	was := s.claim.Review
	if err := b.updateClaim(s, to); err != nil {
		return err
	}
	return b.noteReview(s, was)
}

// noteReview moves a claim from the list of its former state of review to that of its new one. If the claim is
// hidden, its subject is marked, so that a subject with only hidden claims is not listed. Findings are indexed
// only for claims that are not hidden.
func (b *Batch) noteReview(s *storedClaim, was assertion.Review) error {
	c, o := &s.claim, s.order()
	mark := []byte(nil)
	if c.Review.Hides() || c.Void {
		mark = []byte{byte(c.Review)}
	}
	if err := b.writeOnly.Set(key(spaceSubject, []byte(c.Subject), zero, o[:]), mark, nil); err != nil {
		return err
	}
	if len(c.Findings) > 0 {
		value := c.Object.Key()
		found := lookup(aboutFinding, question(c.Subject, c.Predicate), value[:], o[:])
		note := b.writeOnly.Set(found, nil, nil)
		if mark != nil {
			note = b.writeOnly.Delete(found, nil)
		}
		if note != nil {
			return note
		}
	}
	if c.Review == was {
		return nil
	}
	if was == assertion.ReviewPending {
		b.head.pending--
	}
	if c.Review == assertion.ReviewPending {
		b.head.pending++
	}
	if was != assertion.NotQuarantined {
		if err := b.writeOnly.Delete(reviewKey(was, s.seq), nil); err != nil {
			return err
		}
	}
	return b.writeOnly.Set(reviewKey(c.Review, s.seq), nil, nil)
}

func reviewKey(r assertion.Review, s seq) []byte {
	return lookup(aboutReviewState, []byte{byte(r)}, s[:])
}

// Pending is how many quarantined claims nobody has reviewed.
func (v *View) Pending() uint64 { return v.head.pending }

// Reviews returns a page of up to limit claims in a state of review, in log order, after
// a position, as they are now, and whether more may follow.
func (v *View) Reviews(state assertion.Review, after assertion.Position, limit int) (out []*assertion.Claim, more bool, err error) {
	prefix, past := lookup(aboutReviewState, []byte{byte(state)}), newSeq(after)
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: append(reviewKey(state, past), 0), UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, false, v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(errors.Join(it.Error(), it.Close()))) }()
	budget := paging.NewBudget(limit)
	for more = it.First(); more && !budget.Full(); more = it.Next() {
		s, err := seqAtEnd(it.Key())
		if err != nil {
			return nil, false, v.db.checkCorruption(err)
		}
		c, err := v.load(s)
		if err != nil {
			return nil, false, err
		}
		if c != nil {
			out = append(out, c)
			budget.Add(c.Size())
		}
	}
	return out, more, nil
}

// ReviewsOf returns the reviews of a claim, in log order.
func (v *View) ReviewsOf(claim assertion.Hash) ([]assertion.Recorded[*assertion.QuarantineReview], error) {
	return allEntries[*assertion.QuarantineReview](v, lookup(aboutReview, claim[:]))
}

// reviewAsKnown is the state of the review of a claim that was quarantined, as was
// known.
func (v *View) reviewAsKnown(s *storedClaim) (assertion.Review, error) {
	newest, found, err := v.latest(lookup(aboutReview, s.claim.Hash[:]))
	switch {
	case err != nil:
		return 0, err
	case !found && s.released(v.Keys()):
		return assertion.ReviewApproved, nil
	case !found:
		return assertion.ReviewPending, nil
	}
	d, ok := newest.Entry.(*assertion.QuarantineReview)
	if !ok {
		return 0, v.db.checkCorruption(fmt.Errorf("%w: a review of %s is a %s", ErrCorrupt, s.claim.Hash, newest.Entry.Kind()))
	}
	return d.Review(), nil
}

// released reports whether a signature has ended the claim's quarantine: the one that did so first,
// or a later one if that is void.
func (s *storedClaim) released(keys *assertion.KeyHistory) bool {
	for c, i := &s.claim, s.releasedBy; i > 0 && i < len(c.Signatures); i++ {
		if keys.Voiding(c.Signatures[i].AgentID, c.SignatureCommits[i].Position, c.Hash) == nil {
			return true
		}
	}
	return false
}

// The bounds of ClaimsWithFindings: the values, and the newest claims of each.
const (
	maxFoundValues = 1000
	maxFoundClaims = 16
)

// ClaimsWithFindings returns the newest visible claims on a question in which the content
// defence found something, up to 16 for each of up to 1,000 values.
func (v *View) ClaimsWithFindings(subject, predicate string) (out []*assertion.Claim, err error) {
	return v.findingsBelow(lookup(aboutFinding, question(subject, predicate)))
}

// findingsBelow is ClaimsWithFindings for the lookups of a question, or of one of its values.
func (v *View) findingsBelow(prefix []byte) (out []*assertion.Claim, err error) {
	values, claims := 0, 0
	var last []byte
	err = v.db.walkGroups(v.snapshot, prefix, orderLen, func(k, _ []byte) (bool, error) {
		if value := k[:len(k)-orderLen]; !bytes.Equal(value, last) {
			values++
			if values > maxFoundValues {
				return false, errStop
			}
			last, claims = bytes.Clone(value), 0
		}
		o, err := orderAtEnd(k)
		if err != nil {
			return false, err
		}
		c, err := v.load(o.seq())
		if err == nil && c != nil && c.Visible() && !c.SourceRetracted {
			out = append(out, c)
		}
		claims++
		return claims == maxFoundClaims, err
	})
	return out, err
}

// maxForgotten bounds the old proofs of work that one new one forgets.
const maxForgotten = 16

// useProofOfWork uses up the proof of work of an admission at a commit time. A proof admits the entries of one
// request, which share a tag. Commit times never decrease, so a proof can be forgotten once its window has passed.
func (b *Batch) useProofOfWork(a *assertion.Admission, at uint64) (cluster.Outcome, error) {
	if a.Work == nil {
		return cluster.Created, nil
	}
	if !a.Work.Timely(at) {
		return cluster.WorkStale, nil
	}
	k := proofOfWorkKey(a.Work)
	tag := binary.BigEndian.AppendUint64(nil, a.Tag)
	held, err := b.db.get(b.readable, k)
	if err == nil && bytes.Equal(held, tag) {
		return cluster.Created, nil
	}
	if err == nil {
		return cluster.WorkReused, nil
	}
	if !errors.Is(err, pebble.ErrNotFound) {
		return 0, err
	}
	if err := b.expireProofsOfWork(at); err != nil {
		return 0, err
	}
	b.head.digest.Add(b.proofOfWorkElement(k, tag))
	return cluster.Created, b.readable.Set(k, tag, nil)
}

// proofOfWorkElement is what the digest has of a proof of work.
func (b *Batch) proofOfWorkElement(k, tag []byte) *lthash.Element {
	return b.db.writer.entryDigests.entry(assertion.KindAdmitted, k, string(tag))
}

func proofOfWorkKey(w *assertion.Work) []byte {
	k := binary.BigEndian.AppendUint64([]byte{spaceProofOfWork}, w.Timestamp)
	k = append(k, w.Agent[:]...)
	return binary.BigEndian.AppendUint64(k, w.Nonce)
}

// expireProofsOfWork removes the oldest proofs that can no longer be used. Each new
// proof removes more than itself, so that few are kept.
func (b *Batch) expireProofsOfWork(at uint64) error {
	if at <= assertion.WorkWindowSeconds {
		return nil
	}
	end := binary.BigEndian.AppendUint64([]byte{spaceProofOfWork}, at-assertion.WorkWindowSeconds)
	it, err := b.readable.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceProofOfWork}, UpperBound: end})
	if err != nil {
		return b.db.checkCorruption(err)
	}
	var old, tags [][]byte
	for ok := it.First(); ok && len(old) < maxForgotten; ok = it.Next() {
		old, tags = append(old, bytes.Clone(it.Key())), append(tags, bytes.Clone(it.Value()))
	}
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return b.db.checkCorruption(err)
	}
	for i, k := range old {
		b.head.digest.Remove(b.proofOfWorkElement(k, tags[i]))
		if err := b.readable.Delete(k, nil); err != nil {
			return err
		}
	}
	return nil
}
