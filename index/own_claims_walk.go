package index

import (
	"bytes"
	"container/heap"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// agentWalk visits claims of one agent on one question, newest first. It finds them through the keys
// of the sums, and so reads neither hidden claims nor those of other agents and sources.
type agentWalk struct {
	view     *View
	state    questionState
	agent    assertion.AgentID // the first key of its line
	iterator *pebble.Iterator
	queue    claimQueue

	// If other is not nil, the walk leaves out the claims with its value, and those that it replaces.
	other      *assertion.Assertion
	otherValue valueID
}

// queuedClaim is the newest unvisited claim of a list. follow queues those that come after it.
type queuedClaim struct {
	order   orderKey
	skipped bool
	claim   *assertion.Claim // nil if it is not loaded yet
	follow  func() error     // may be nil
}

// claimQueue is a heap with the newest claim on top.
type claimQueue []queuedClaim

func (q claimQueue) Len() int           { return len(q) }
func (q claimQueue) Less(i, j int) bool { return bytes.Compare(q[i].order[:], q[j].order[:]) < 0 }
func (q claimQueue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *claimQueue) Push(c any)        { *q = append(*q, c.(queuedClaim)) }

func (q *claimQueue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

// keepsStatements reports whether the sums and inline lists can tell what an agent says in this view.
func (v *View) keepsStatements(agent assertion.AgentID) bool {
	return v.known == nil && !v.recounting() && !agent.Ownerless()
}

// run visits the queued claims until visit returns false, or it has read so many.
func (w *agentWalk) run(most int, visit func(*assertion.Claim) bool) (err error) {
	for most > 0 && len(w.queue) > 0 {
		next := heap.Pop(&w.queue).(queuedClaim)
		if !next.skipped {
			most--
			if next.claim == nil {
				next.claim, err = w.view.load(next.order.seq())
			}
			if err != nil || !visit(next.claim) {
				return err
			}
		}
		if next.follow == nil {
			continue
		}
		if err := next.follow(); err != nil {
			return err
		}
	}
	return nil
}

func (w *agentWalk) close() error {
	if w.iterator == nil {
		return nil
	}
	return w.view.db.checkCorruption(w.iterator.Close())
}

// below limits the walk's iterator to the keys with a prefix.
func (w *agentWalk) below(prefix []byte) (_ *pebble.Iterator, err error) {
	if w.iterator == nil {
		w.iterator, err = w.view.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
		return w.iterator, w.view.db.checkCorruption(err)
	}
	w.iterator.SetBounds(prefix, upperBound(prefix))
	return w.iterator, nil
}

// after finds the next key in a list whose keys end in an order, or the first one if last is nil.
// The value is valid until the iterator moves.
func (w *agentWalk) after(list []byte, last *orderKey) (next *orderKey, value []byte, err error) {
	it, err := w.below(list)
	if err != nil {
		return nil, nil, err
	}
	from := list
	if last != nil {
		from = slices.Concat(list, last[:], zero)
	}
	if !it.SeekGE(from) {
		return nil, nil, w.view.db.checkCorruption(it.Error())
	}
	o, err := orderAtEnd(it.Key())
	return &o, it.Value(), w.view.db.checkCorruption(err)
}

// queueInline queues the agent's claims on a question without sums, of one source unless that is nil.
// The inline list may be newer than the view.
func (w *agentWalk) queueInline(source *assertion.Hash) error {
	var stated valueTag
	if w.other != nil {
		stated = tagOf(w.other.Object)
	}
	claims, err := w.view.loadInline(w.state.inlineList, func(e *inlineEntry) bool {
		return e.agent() == nameTag(w.agent[:]) && e.seq().position().Index <= w.view.head.applied.Index &&
			(source == nil || e.source() == nameTag(source[:])) && (w.other == nil || e.value() != stated)
	})
	for _, c := range claims {
		heap.Push(&w.queue, queuedClaim{order: newOrder(c.Timestamp, newSeq(c.Commit.Position)), claim: c})
	}
	return err
}

// queueQualified queues up to most claims with a period or a denial. No key says whose they are.
func (w *agentWalk) queueQualified(last *orderKey, most int) error {
	if w.state.qualified == 0 || most == 0 {
		return nil
	}
	o, _, err := w.after(supportKey(supportQualified, w.state.id[:]), last)
	if o == nil || err != nil {
		return err
	}
	heap.Push(&w.queue, queuedClaim{order: *o, follow: func() error { return w.queueQualified(o, most-1) }})
	return nil
}

// queueSource queues the agent's claims on a source.
func (w *agentWalk) queueSource(source assertion.Hash) error {
	who := &agentOnSource{w.state.id, source, w.agent}
	raw, err := w.view.db.get(w.view.snapshot, who.sourceKey())
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	record, err := decodeSource(raw)
	if err != nil {
		return w.view.db.checkCorruption(err)
	}
	return w.queueRecord(who, &record)
}

func (w *agentWalk) queueRecord(who *agentOnSource, record *sourceRecord) error {
	if record.kept == 0 {
		if record.agent == who.agent {
			w.queueStatement(record.only.order, record.only.value, &replacedWalk{who: who})
		}
		return nil
	}
	raw, err := w.view.db.get(w.view.snapshot, who.key(supportCurrent))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	current, err := decodeStatement(raw)
	if err != nil {
		return w.view.db.checkCorruption(err)
	}
	w.queueStatement(current.order, current.value, &replacedWalk{who: who, last: current.order, most: record.kept - 1})
	return nil
}

// queueStatement queues a speaker's newest claim on a value. After it come the earlier claims on that
// value, and its older statements on other values.
func (w *agentWalk) queueStatement(o orderKey, value valueID, older *replacedWalk) {
	skipped := w.other != nil && value == w.otherValue
	if w.replaced(older.who, o) || skipped && older.done() {
		return
	}

	heap.Push(&w.queue, queuedClaim{order: o, skipped: skipped, follow: func() error {
		if !skipped {
			if err := w.queueEarlier(older.who, value, &o); err != nil {
				return err
			}
		}

		next, stated, err := w.nextReplaced(older)
		if err != nil {
			return err
		}
		if next != nil {
			w.queueStatement(*next, stated, older)
		}
		return nil
	}})
}

// queueEarlier queues the claims with which a speaker has stated a value before.
func (w *agentWalk) queueEarlier(who *agentOnSource, value valueID, last *orderKey) error {
	o, _, err := w.after(who.key(supportEarlier, value[:]), last)
	if o == nil || err != nil || w.replaced(who, *o) {
		return err
	}
	heap.Push(&w.queue, queuedClaim{order: *o, follow: func() error { return w.queueEarlier(who, value, o) }})
	return nil
}

func (w *agentWalk) replaced(who *agentOnSource, o orderKey) bool {
	return w.other != nil && who.source == w.other.SourceHash && o.timestamp() <= w.other.Timestamp
}

// queueAllSources queues the agent's claims on every source, unless the question has more than most sources.
func (w *agentWalk) queueAllSources(most int) (queued bool, err error) {
	prefix := supportKey(supportSource, w.state.id[:])
	it, err := w.below(prefix)
	if err != nil {
		return false, err
	}
	type stated struct {
		source assertion.Hash
		record sourceRecord
	}
	var found []stated
	for ok := it.First(); ok; ok = it.NextPrefix() { // a busy source has many versions of its key
		if most == 0 {
			return false, nil
		}
		most--
		var s stated
		copy(s.source[:], it.Key()[len(prefix):])
		if s.record, err = decodeSource(it.Value()); err != nil {
			return false, w.view.db.checkCorruption(err)
		}
		if s.record.kept > 0 || s.record.agent == w.agent {
			found = append(found, s)
		}
	}
	err = w.view.db.checkCorruption(it.Error())
	for i := 0; i < len(found) && err == nil; i++ {
		err = w.queueRecord(&agentOnSource{w.state.id, found[i].source, w.agent}, &found[i].record)
	}
	return true, err
}

// queueDissent queues the agent's claims on the sources where it gives another value, unless more than
// most statements on the question do so.
func (w *agentWalk) queueDissent(most int) (queued bool, err error) {
	prefix := supportKey(supportMember, w.state.id[:])
	it, err := w.below(prefix)
	if err != nil {
		return false, err
	}
	same, sources := slices.Concat(prefix, w.otherValue[:]), map[assertion.Hash]bool{}
	for ok := it.First(); ok; most-- {
		if most == 0 {
			return false, nil
		}
		if bytes.HasPrefix(it.Key(), same) {
			ok = it.SeekGE(upperBound(same))
			continue
		}
		if bytes.HasSuffix(it.Key(), w.agent[:]) {
			var source assertion.Hash
			copy(source[:], it.Value())
			sources[source] = true
		}
		ok = it.Next()
	}
	if err := it.Error(); err != nil {
		return false, w.view.db.checkCorruption(err)
	}
	for source := range sources {
		if err := w.queueSource(source); err != nil {
			return false, err
		}
	}
	return true, nil
}
