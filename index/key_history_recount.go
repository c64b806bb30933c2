package index

import (
	"errors"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// From SliceFormat on, a succession or revocation takes effect with its own log entry, but leaves a
// job to count the claims again that it bears on. Until that is done, the stored state of a claim and
// its part in the sums follow from an earlier history of keys, which countedBy finds. Nobody sees that:
//
//   - A view works out the state of each claim that it loads, and does not rely on the sums.
//   - A batch counts a claim again before it lets a record act on it (Batch.find).

// recounts is what the writer keeps from one slice to the next, since it takes long to work out for
// a long history of keys. Nothing that is stored depends on it.
type recounts struct {
	// walk is that of the oldest job, or nil.
	walk *Rekeying
	// histories are those after a number of changes.
	histories map[uint64]*assertion.KeyHistory
}

// keyChanges is how many successions and revocations there are, and counted how many of them every
// claim's stored state follows from.
func (h *head) keyChanges() uint64 { return uint64(len(h.keys.Changes())) }
func (h *head) counted() uint64    { return h.keyChanges() - h.work.uncounted }

// behind reports whether the stored state of a claim may not follow from the newest history of keys.
func (h *head) behind(s *storedClaim) bool { return h.work.uncounted > 0 && s.counted < h.keyChanges() }

// historyAfter returns the history of keys after a number of changes.
func (b *Batch) historyAfter(changes uint64) *assertion.KeyHistory {
	if changes == b.head.keyChanges() {
		return b.head.keys
	}
	kept := &b.db.writer.recounts
	history, ok := kept.histories[changes]
	if !ok {
		const mostKept = 16
		if kept.histories == nil || len(kept.histories) == mostKept {
			kept.histories = map[uint64]*assertion.KeyHistory{}
		}
		history = assertion.NewKeyHistory(b.head.keys.Changes()[:changes:changes])
		kept.histories[changes] = history
	}
	return history
}

// countedBy returns the history of keys that the stored state of a claim follows from.
func (b *Batch) countedBy(s *storedClaim) *assertion.KeyHistory {
	return b.historyAfter(max(s.counted, b.head.counted()))
}

// continueRecount does some steps for the oldest change of keys that has a job. It returns where
// the job goes on, or nil if it is done.
func (b *Batch) continueRecount(cursor []byte, steps int) (next []byte, err error) {
	kept, counted := &b.db.writer.recounts, b.head.counted()
	if kept.walk == nil {
		kept.walk = NewRekeying(b.historyAfter(counted), b.historyAfter(counted+1))
	}
	s := rekeyChunk{Rekeying: kept.walk, left: steps}
	if s.at, err = decodeRekeyCursor(cursor); err != nil {
		return nil, b.db.explain(err)
	}
	if s.view, err = b.view(); err != nil {
		return nil, err
	}
	s.claim = func(c *storedClaim) error {
		if c.counted > counted {
			return nil
		}
		followed := b.followed
		c.claim.JudgeBy(b.countedBy(c))
		err := b.recount(c)
		s.left -= stepsPerRewrite * (1 + b.followed - followed)
		b.head.work.Claims++
		return err
	}
	restood := map[assertion.Hash]bool{}
	s.entry = func(e recordedEntry) error {
		step, ok := e.Entry.(*assertion.ImportStep)
		if !ok || restood[step.Source] {
			return nil
		}
		restood[step.Source] = true
		editions, err := b.restand(step.Source)
		s.left -= stepsPerRewrite * editions
		return err
	}
	if more, err := s.walk(); err != nil || more {
		return s.at.encode(), err
	}
	*kept = recounts{}
	b.head.work.uncounted--
	return nil, nil
}

// recount lets the stored state of a claim, and its part in the sums, follow from the newest history of keys.
func (b *Batch) recount(s *storedClaim) error {
	v, err := b.view()
	if err != nil {
		return err
	}
	was := s.claim.Visible()
	if err := b.withdraw(s); err != nil {
		return err
	}
	s.claim.JudgeBy(b.head.keys)
	if err := b.readmit(v, s); err != nil || was == s.claim.Visible() {
		return err
	}
	return b.follow(s)
}

// withdraw takes a claim out of the sums, and out of the lists of the keys that it has a voice for.
func (b *Batch) withdraw(s *storedClaim) error {
	if err := b.unlistVoices(s); err != nil || !s.claim.Visible() {
		return err
	}
	return b.hide(s)
}

// readmit undoes withdraw, after it has given the claim the state that follows from all that is not void.
func (b *Batch) readmit(v *View, s *storedClaim) error {
	was := s.claim.Review
	b.forget(s)
	if err := v.restate(s); err != nil {
		return err
	}
	if err := errors.Join(b.save(s), b.listVoices(s, s.claim.Signatures), b.noteReview(s, was)); err != nil || !s.claim.Visible() {
		return err
	}
	return b.show(s)
}

// restate gives a claim the state that follows from all that is not void.
func (v *View) restate(s *storedClaim) (err error) {
	s.moved = s.moved || s.claim.Superseded
	if !s.moved && s.releasedBy == 0 { // moved, so that a view of the past looks what was known
		return nil
	}
	stored := *v
	stored.asStored = true // of a transition only its signatures matter here
	if err := stored.rewindState(s, math.MaxUint64); err != nil {
		return err
	}
	if s.releasedBy > 0 {
		if s.claim.Review, err = stored.reviewThen(s); err != nil {
			return err
		}
	}
	if !s.moved {
		return nil
	}
	transitions, err := stored.Transitions(s.claim.Hash)
	s.claim.Ruled = slices.ContainsFunc(transitions, func(t *assertion.Claim) bool { return !t.Void && t.Authority != "" })
	return err
}

// recounting reports whether the stored states of claims, and all that is derived from them, may not
// follow from the newest history of keys yet, or may show a part of a publication.
func (v *View) recounting() bool {
	return (v.head.work.uncounted > 0 || v.head.work.hiddenFrom > 0) && !v.asStored
}

// perhapsSeveral is what Opinions and Statements say while they cannot tell. It makes their callers read the claims.
const perhapsSeveral = 2

// maxOutlined is how many claims outlineByReading reads of a question that has a visible one.
const maxOutlined = 256

// outlineByReading is Outline for a view that cannot rely on the sums. Of a large question it
// assumes that some claims hold for a time only, which makes callers look closer.
func (v *View) outlineByReading(subject, predicate string) (values, qualified uint64, err error) {
	present := (&View{db: v.db, snapshot: v.snapshot, head: v.head}).withoutUnpublished()
	it, distinct := present.Scan(assertion.Filter{Subject: subject, Predicate: predicate, Retracted: true}), map[assertion.ObjectValue]bool{}
	for it.Next() {
		if c := it.Claim(); c.Qualified() {
			qualified++
		} else if !c.Ownerless() {
			distinct[c.Object] = true
		}
		if it.Scanned() > maxOutlined && len(distinct) > 0 || qualified > maxOutlined {
			qualified = max(qualified, 1)
			break
		}
	}
	return uint64(len(distinct)), qualified, it.Close()
}

// predicatesByReading is Predicates for a view that cannot rely on the sums.
func (v *View) predicatesByReading(subject string, limit int) (predicates []string, err error) {
	stated, err := v.StatedPredicates(subject, math.MaxInt)
	for i := 0; i < len(stated) && len(predicates) < limit && err == nil; i++ {
		var values, qualified uint64
		values, qualified, err = v.outlineByReading(subject, stated[i])
		if values+qualified > 0 {
			predicates = append(predicates, stated[i])
		}
	}
	return predicates, err
}
