package index

import (
	"errors"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// From SliceFormat on, a succession or revocation takes effect with its own log entry, but leaves a
// job to count the claims again that it bears on. Until that is done, the stored state of a claim and
// its part in the sums follow from an earlier history of keys, which historyCountedBy finds. Nobody sees that:
//
//   - A view works out the state of each claim that it loads, and does not rely on the sums.
//   - A batch counts a claim again before it lets a record act on it (Batch.find).

// recountCache is what the writer keeps from one slice to the next, since it takes long to work out for
// a long history of keys. Nothing that is stored depends on it.
type recountCache struct {
	// walk is that of the oldest job, or nil.
	walk *KeyChangeWalk
	// histories are those after a number of changes.
	histories map[uint64]*assertion.KeyHistory
}

// keyChanges is how many successions and revocations there are, and counted how many of them every
// claim's stored state follows from.
func (h *head) keyChanges() uint64        { return uint64(len(h.keys.Changes())) }
func (h *head) countedKeyChanges() uint64 { return h.keyChanges() - h.work.uncounted }

// isStale reports whether the stored state of a claim may not follow from the newest history of keys.
func (h *head) isStale(s *storedClaim) bool {
	return h.work.uncounted > 0 && s.keyChangesCounted < h.keyChanges()
}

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

// historyCountedBy returns the history of keys that the stored state of a claim follows from.
func (b *Batch) historyCountedBy(s *storedClaim) *assertion.KeyHistory {
	return b.historyAfter(max(s.keyChangesCounted, b.head.countedKeyChanges()))
}

// continueRecount does some steps for the oldest change of keys that has a job. It returns where
// the job goes on, or nil if it is done.
func (b *Batch) continueRecount(cursor []byte, steps int) (next []byte, err error) {
	kept, counted := &b.db.writer.recounts, b.head.countedKeyChanges()
	if kept.walk == nil {
		kept.walk = NewKeyChangeWalk(b.historyAfter(counted), b.historyAfter(counted+1))
	}
	s := keyChangeChunk{KeyChangeWalk: kept.walk, left: steps}
	if s.at, err = decodeKeyChangeCursor(cursor); err != nil {
		return nil, b.db.checkCorruption(err)
	}
	if s.view, err = b.view(); err != nil {
		return nil, err
	}
	s.claim = func(c *storedClaim) error {
		if c.keyChangesCounted > counted {
			return nil
		}
		followed := b.copiesUpdated
		c.claim.JudgeBy(b.historyCountedBy(c))
		err := b.recount(c)
		s.left -= costPerRewrite * (1 + b.copiesUpdated - followed)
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
		editions, err := b.recomputeActiveEditions(step.Source)
		s.left -= costPerRewrite * editions
		return err
	}
	if more, err := s.walk(); err != nil || more {
		return s.at.encode(), err
	}
	*kept = recountCache{}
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
	if err := b.uncountVoices(s); err != nil {
		return err
	}
	s.claim.JudgeBy(b.head.keys)
	if err := b.recountVoices(v, s); err != nil || was == s.claim.Visible() {
		return err
	}
	return b.updateCopies(s)
}

// uncountVoices takes a claim out of the sums, and out of the lists of the signing keys that it counts for.
func (b *Batch) uncountVoices(s *storedClaim) error {
	if err := b.unlistVoices(s); err != nil || !s.claim.Visible() {
		return err
	}
	return b.hide(s)
}

// recountVoices reverses uncountVoices, after it has recomputed the claim's state from the records that are not
// void.
func (b *Batch) recountVoices(v *View, s *storedClaim) error {
	was, wasSuperseded := s.claim.Review, s.claim.Superseded
	b.removeFromDigest(s)
	if err := v.recomputeState(s); err != nil {
		return err
	}
	if wasSuperseded && !s.claim.Superseded {
		if err := b.unmarkWithdrawn(s.seq); err != nil {
			return err
		}
	}
	if err := errors.Join(b.save(s), b.listVoices(s, s.claim.Signatures), b.noteReview(s, was)); err != nil || !s.claim.Visible() {
		return err
	}
	return b.show(s)
}

// recomputeState works out a claim's state from the records that are not void.
func (v *View) recomputeState(s *storedClaim) (err error) {
	s.stateChanged = s.stateChanged || s.claim.Superseded
	if !s.stateChanged && s.releasedBy == 0 { // moved, so that a view of the past looks what was known
		return nil
	}
	stored := *v
	stored.asStored = true // of a transition only its signatures matter here
	if err := stored.rewindState(s, math.MaxUint64); err != nil {
		return err
	}
	if s.releasedBy > 0 {
		if s.claim.Review, err = stored.reviewAsKnown(s); err != nil {
			return err
		}
	}
	if !s.stateChanged {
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

// perhapsSeveral is what CountAgentValues and CountSourceStatements say while they cannot tell. It makes their
// callers read the claims.
const perhapsSeveral = 2

// maxOutlined is how many claims countValuesByReading reads of a question that has a visible one.
const maxOutlined = 256

// countValuesByReading is CountValues for a view that cannot rely on the sums. Of a large question it
// assumes that some claims hold for a time only, which makes callers look closer.
func (v *View) countValuesByReading(subject, predicate string) (values, qualified uint64, err error) {
	present := (&View{db: v.db, snapshot: v.snapshot, head: v.head}).withoutUnpublished()
	it, distinct := present.Scan(assertion.Filter{Subject: subject, Predicate: predicate, Retracted: true}), map[assertion.ObjectValue]bool{}
	for it.Next() {
		if c := it.Claim(); c.Qualified() {
			qualified++
		} else if !c.Ownerless() {
			distinct[c.Object] = true
		} else if len(c.DerivedFrom) > 0 { // as in visibleValues, any copy makes one value
			values = 1
		}
		if it.Scanned() > maxOutlined && len(distinct) > 0 || qualified > maxOutlined {
			qualified = max(qualified, 1)
			break
		}
	}
	return max(values, uint64(len(distinct))), qualified, it.Close()
}

// predicatesByReading is Predicates for a view that cannot rely on the sums.
func (v *View) predicatesByReading(subject string, limit int) (predicates []string, err error) {
	stated, err := v.StatedPredicates(subject, math.MaxInt)
	for i := 0; i < len(stated) && len(predicates) < limit && err == nil; i++ {
		var values, qualified uint64
		values, qualified, err = v.countValuesByReading(subject, stated[i])
		if values+qualified > 0 {
			predicates = append(predicates, stated[i])
		}
	}
	return predicates, err
}
