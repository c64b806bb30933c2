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

// maxEditionsBetween bounds the editions that ClaimsChanged looks into.
const maxEditionsBetween = 100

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
	// lastInvalidation is the log index of the last batch that invalidated the caches (Batch.invalidatesCaches).
	// Changes cannot be listed across it.
	lastInvalidation atomic.Uint64
}

type claimChange struct {
	index    uint64 // the last of the batch
	question uint32
	seq      seq
	// edition says that seq is that of an edition, which bears on whichever questions its source has claims on.
	edition bool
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
	if invalidates {
		l.lastInvalidation.Store(l.floor)
	}
	for i := 0; i < len(changes) && l.floor < to; i++ {
		slot := &l.ring[l.written%len(l.ring)]
		l.floor = max(l.floor, slot.index)
		*slot, l.written = changes[i], l.written+1
		slot.index = to
	}
}

// between returns the claims on some questions that changed after one log index and up to another.
func (l *changeLog) between(questions []uint32, from, to uint64) (changed []seq, known bool) {
	return l.selected(from, to, func(c *claimChange) bool { return !c.edition && slices.Contains(questions, c.question) })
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

// noteEntry notes how an entry may change claims, or their editions, without rewriting them.
func (b *Batch) noteEntry(e assertion.Entry, s seq) error {
	step, ok := e.(*assertion.ImportStep)
	switch {
	case !ok || step.Action == assertion.ImportUndo:
		b.invalidatesCaches = b.invalidatesCaches || (effects.Sources | effects.Editions | effects.Keys | effects.Erasures).ChangedBy(e)
		return nil
	case step.Action == assertion.ImportGone:
		return nil
	case step.Action == assertion.ImportEdition:
		b.db.writer.changed = append(b.db.writer.changed, claimChange{seq: s, edition: true})
	}
	return b.noteImported(step, s.position())
}

// editedAny reports whether the source of one of some editions may have a claim on one of some questions.
func (v *View) editedAny(editions []seq, questions []assertion.Question) (bool, error) {
	for _, s := range editions {
		if s.position().Index > v.head.applied.Index {
			return true, nil
		}
		step, known, err := entryOf[*assertion.ImportStep](v, s)
		if err != nil || !known {
			return true, err
		}
		for _, q := range questions {
			found, err := v.inBoth(key(spaceSource, step.Entry.Source[:]), key(spaceQuestion, question(q.Subject, q.Predicate)), 1)
			if err != nil || len(found) > 0 {
				return true, err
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
	hashes := make([]uint32, len(questions))
	for i, q := range questions {
		hashes[i] = log.hash(q.Subject, q.Predicate)
	}
	from, to := min(since.Index, now), max(since.Index, now)
	editions, _ := log.selected(from, to, func(c *claimChange) bool { return c.edition })
	changed, known := log.between(hashes, from, to)
	if !known || len(editions) > maxEditionsBetween {
		return nil, nil, false, nil
	}
	if edited, err := v.editedAny(editions, questions); edited {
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
