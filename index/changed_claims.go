package index

import (
	"hash/maphash"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
)

// changeLogLen is how many changes of claims are remembered.
const changeLogLen = 1 << 16

const (
	// maxStepsBetween bounds the steps of imports that changedBetween looks into.
	maxStepsBetween = 1000
	// maxLookedUp bounds the claims of a source on a question that are looked up in the list of a step.
	maxLookedUp = 32
)

// changeLog remembers which claims the last batches wrote, so that a reader who keeps the claims of
// a question in memory need not read all of them again. It is not stored.
type changeLog struct {
	id   uint64
	seed maphash.Seed

	mu      sync.RWMutex
	ring    []claimChange
	written int
	// floor is the least log index from which on the ring has all that changed.
	floor uint64
}

type claimChange struct {
	index    uint64 // the last of the batch
	question uint32
	seq      seq
	// step says that seq is that of a step of an import, which may bear on any question that its source has claims on.
	step bool
	// expired says that the question has lost claims to expiry, of which seq is one.
	expired bool
}

var changeLogs atomic.Uint64

func newChangeLog(applied uint64) *changeLog {
	return &changeLog{id: changeLogs.Add(1), seed: maphash.MakeSeed(), floor: applied}
}

func (l *changeLog) hash(subject, predicate string) uint32 {
	return uint32(maphash.String(l.seed, subject)*31 + maphash.String(l.seed, predicate))
}

// record adds the changes of a batch that leads from one log index to another. If the batch has invalidated the
// caches, it may have changed how other claims are read too.
func (l *changeLog) record(changes []claimChange, from, to uint64, invalidates bool) {
	if len(changes) == 0 && !invalidates {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case to <= from: // views from before and after it cannot be told apart
		l.floor = from + 1
	case invalidates:
		l.floor = to
	case l.ring == nil:
		l.ring = make([]claimChange, changeLogLen)
	}
	for i := 0; i < len(changes) && l.floor < to; i++ {
		slot := &l.ring[l.written%len(l.ring)]
		l.floor = max(l.floor, slot.index)
		*slot, l.written = changes[i], l.written+1
		slot.index = to
	}
}

func (l *changeLog) selected(from, to uint64, wanted func(*claimChange) bool) (changed []seq, known bool) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if from < l.floor {
		return nil, false
	}
	seen := map[seq]bool{}
	for i := l.written - 1; i >= max(l.written-len(l.ring), 0) && l.ring[i%len(l.ring)].index > from; i-- {
		if c := &l.ring[i%len(l.ring)]; c.index <= to && wanted(c) && !seen[c.seq] {
			changed, seen[c.seq] = append(changed, c.seq), true
		}
	}
	return changed, true
}

// noteEntry notes how an entry may change claims, their editions or their ageing, without rewriting them.
func (b *Batch) noteEntry(e assertion.Entry, s seq) {
	step, ok := e.(*assertion.ImportStep)
	switch {
	case !ok || step.Action == assertion.ImportUndo:
		b.invalidatesCaches = b.invalidatesCaches || (effects.Sources | effects.Editions | effects.Keys | effects.Erasures).ChangedBy(e)
	case step.Action == assertion.ImportEdition, step.Action != assertion.ImportGone && len(step.Hashes) > 0:
		b.db.writer.changed = append(b.db.writer.changed, claimChange{seq: s, step: true})
	}
}

// changedBetween returns the claims on some questions that changed between a log index and the view. known is
// false if the index cannot tell, if some have expired, or if an import may have changed how other claims on them are read.
func (v *View) changedBetween(questions []assertion.Question, index uint64) (changed []seq, known bool, _ error) {
	log, now := v.db.changes, v.head.applied.Index
	hashes := make([]uint32, len(questions))
	for i, q := range questions {
		hashes[i] = log.hash(q.Subject, q.Predicate)
	}
	from, to := min(index, now), max(index, now)
	steps, _ := log.selected(from, to, func(c *claimChange) bool { return c.step })
	thinned := false
	changed, known = log.selected(from, to, func(c *claimChange) bool {
		on := !c.step && slices.Contains(hashes, c.question)
		thinned = thinned || on && c.expired
		return on
	})
	if !known || thinned || len(steps) > maxStepsBetween {
		return nil, false, nil
	}
	for _, s := range steps {
		if bears, err := v.mayBearOn(s, questions); bears || err != nil {
			return nil, false, err
		}
	}
	return changed, true, nil
}

// mayBearOn reports whether a step is an edition whose source has a claim on one of some questions, or may
// list hearsay on them. Of a step that is newer than itself, the view knows only what another reader has kept.
func (v *View) mayBearOn(step seq, questions []assertion.Question) (_ bool, err error) {
	list := v.db.stepLists.get(step)
	if step.position().Index > v.head.applied.Index && (list == nil || list.edition) {
		return true, nil
	}
	if list == nil {
		if list, err = v.listOf(step); err != nil {
			return false, err
		}
	}
	for _, q := range questions {
		found, err := v.inBoth(key(spaceSource, list.source[:]), key(spaceQuestion, question(q.Subject, q.Predicate)), maxLookedUp)
		if err != nil || len(found) == maxLookedUp || len(found) > 0 && list.edition {
			return true, err
		}
		for _, s := range found {
			stored, err := v.stored(s)
			if err != nil {
				return false, err
			}
			stored.claim.JudgeBy(v.Keys())
			if stored.claim.SourceClass.Hearsay() && list.lists(&stored.claim) {
				return true, nil
			}
		}
	}
	return false, nil
}

// Mark names the state of the view, for ClaimsChanged.
func (v *View) Mark() cluster.StateID {
	return cluster.StateID{Opening: v.db.changes.id, Index: v.head.applied.Index}
}

// ClaimsChanged says how the visible claims on some questions differ from those in the state of a mark,
// which may be earlier or later: some positions are to be forgotten, and some claims to be added.
// known is false if the index cannot tell; the claims must then be read again. It does not serve a view of the past.
func (v *View) ClaimsChanged(questions []assertion.Question, since cluster.StateID) (stale []assertion.Position, fresh []*assertion.Claim, known bool, err error) {
	log, now := v.db.changes, v.head.applied.Index
	if since.Opening != log.id || v.known != nil {
		return nil, nil, false, nil
	}
	changed, known, err := v.changedBetween(questions, since.Index)
	if !known {
		return nil, nil, false, err
	}
	for _, s := range changed {
		stale = append(stale, s.position())
		if s.position().Index > now {
			continue
		}
		c, err := v.load(s)
		if err != nil {
			return nil, nil, false, err
		}
		if slices.Contains(questions, assertion.Question{Subject: c.Subject, Predicate: c.Predicate}) && (assertion.Filter{}).Match(c) {
			fresh = append(fresh, c)
		}
	}
	return stale, fresh, true, nil
}
