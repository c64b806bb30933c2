package changes

import (
	"slices"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// Dispatcher reads the feed once for all watches that have caught up, and hands each of them the positions of the
// events that may concern it. A watch reads only those, and selects among them as if it had read everything.
//
// # A timeline
//
// A watch of subject A subscribes when it has read the log through entry 10. The table shows the fields after each
// step, with every position written as its log index. The first two columns are the Dispatcher's, the third is the
// subscription's, and the last is the Watch's.
//
//	step                                  readThrough  publishedThrough  spans  After
//	the watch subscribes                  10           10                       10
//	11: a claim about A                   11           11                11     10
//	12: a claim about B                   12           12                11     10
//	the watch collects, and sends 11      12           12                       12
//	13: a publication hides a claim on A  13           12                       12
//	14: a claim about A                   14           12                       12
//	15: the publication ends              15           15                13-14  12
//	the watch collects, and sends both    15           15                       15
//
// Entry 11 wakes the watch, and 12 does not. Collect still tells it that its spans cover the feed through 12
// (coveredThrough), so After moves past the claim about B, which the watch never reads.
//
// Entry 14 is held back, because the client would otherwise get it before 13. When the publication ends, next goes
// back to 12, and both claims are handed over in order.
//
// A watch with a lens gets no spans, and waits for no publication. Entry 14 wakes it at once and sets touchedAt. It
// reads its answer again if touchedAt is later than the state that it has last read (stateIndex).
//
// # Concurrency
//
// One goroutine calls Advance. The other methods are safe for concurrent use, and never wait for a read.
type Dispatcher struct {
	// next is where Advance continues.
	next tail.Position

	mu            sync.Mutex
	subscriptions subscriptions
	// stateIndex is the log index of the state that Advance has read last.
	stateIndex uint64
	// readThrough is the position up to which Advance has read. publishedThrough is the same, except that it stays
	// before a publication that is under way.
	readThrough, publishedThrough assertion.Position
}

// subscription is what a Dispatcher holds for one watch. Dispatcher.mu guards it.
type subscription struct {
	dispatcher *Dispatcher
	kind       watchKind
	topic      topic
	wake       func()

	// coveredThrough is the position up to which the watch has had its events, or will have them from spans.
	coveredThrough assertion.Position
	spans          []span
	// touchedAt is the log index of the last state in which an event was found that may change the watched answer.
	touchedAt uint64
	ended     bool
}

// span is a run of consecutive events of the feed.
type span struct {
	after, last assertion.Position
	events      int
}

// NewDispatcher returns a Dispatcher that continues from the state that a watch has read last.
func NewDispatcher(w *Watch) *Dispatcher {
	d := &Dispatcher{subscriptions: newSubscriptions()}
	d.skipTo(w.stateIndex, w.publishedThrough)
	return d
}

// skipTo passes over the events of a state. Whoever subscribes afterwards has read them, and so is at least at the
// beginning of its last log entry.
func (d *Dispatcher) skipTo(index, publishedThrough uint64) {
	d.stateIndex = index
	d.next = tail.At(assertion.EndOf(index), publishedThrough)
	d.readThrough, d.publishedThrough = assertion.Position{Index: index}, assertion.Position{Index: publishedThrough}
}

// Index is the log index of the state that the Dispatcher has read last.
func (d *Dispatcher) Index() uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()

	return d.stateIndex
}

// Subscribe lets the Dispatcher read for a watch from now on, and reports whether it does. It cannot if the watch
// is behind it, or ahead of the node. wake is called when there is something to collect, and must not block.
func (d *Dispatcher) Subscribe(w *Watch, scope string, wake func()) bool {
	if w.subscription != nil {
		return true
	}

	d.mu.Lock()
	defer d.mu.Unlock()

	if !w.caughtUp || w.stateIndex < d.stateIndex {
		return false
	}

	w.subscription = &subscription{dispatcher: d, kind: kindOf(w, scope), topic: topicOf(w, scope), wake: wake, coveredThrough: w.After}
	d.subscriptions.add(w.subscription)
	return true
}

// Unsubscribe forgets a watch that has ended.
func (d *Dispatcher) Unsubscribe(w *Watch) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if w.subscription != nil {
		d.end(w.subscription)
	}
}

// EndSubscriptions makes every watch read by itself until it subscribes again. Call it if Advance cannot be called,
// so that each watch either gets past the cause or reports it to its client.
func (d *Dispatcher) EndSubscriptions() {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.endAll()
}

func (d *Dispatcher) endAll() {
	d.subscriptions.each(allKinds, d.end)
}

// end ends a subscription after the last page that was dispatched.
func (d *Dispatcher) end(s *subscription) {
	if s.ended {
		return
	}

	s.coveredThrough = d.coveredThrough(s)
	s.ended = true
	d.subscriptions.remove(s)
	s.wake()
}

// coveredThrough returns the position up to which a subscription lacks no event. That is beyond its own
// coveredThrough if the later events do not concern it.
func (d *Dispatcher) coveredThrough(s *subscription) assertion.Position {
	switch {
	case s.ended:
		return s.coveredThrough
	case s.kind&answerKinds != 0:
		return later(s.coveredThrough, d.readThrough)
	}
	return later(s.coveredThrough, d.publishedThrough)
}

// Advance dispatches the next page of the feed, and reports whether the state may have another. The reader has no scope.
// If it fails or panics, it leaves the rest of the state to the watches, because the same page may fail again.
func (d *Dispatcher) Advance(r query.Reader) (more bool, err error) {
	succeeded := false
	defer func() {
		if !succeeded {
			d.giveUp(r)
		}
	}()

	more, err = d.dispatchPage(r)
	succeeded = err == nil
	return more, err
}

// giveUp ends all subscriptions, and passes over the rest of a state.
func (d *Dispatcher) giveUp(r query.Reader) {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.endAll()
	d.skipTo(r.Index(), r.View.PublishedThrough())
}

func (d *Dispatcher) dispatchPage(r query.Reader) (more bool, err error) {
	from, _ := d.next.Resumed(r.View)
	kinds := d.subscribedKinds(r, from)
	if kinds == 0 {
		return false, nil
	}

	items, more, err := r.View.FeedItems(from.After, r.Engine.Limits.Events)
	if err != nil {
		return false, err
	}
	audiences, err := findAudiences(r, items, kinds)
	if err != nil {
		return false, err
	}

	d.mu.Lock()
	defer d.mu.Unlock()

	after := from.After
	for i, item := range items {
		d.dispatch(r, after, item, audiences[i])
		after = item.Position
	}
	if more {
		d.stateIndex = r.Index()
		d.next = tail.At(after, r.View.PublishedThrough())
	} else {
		d.moveToEnd(r)
	}
	return more, nil
}

// subscribedKinds returns the kinds of the watches that the feed has to be read for. If there are none, it passes
// over the rest of the feed.
func (d *Dispatcher) subscribedKinds(r query.Reader, from tail.Position) watchKind {
	d.mu.Lock()
	defer d.mu.Unlock()

	if from.After.Compare(r.View.Expiry().Last) < 0 { // every watch has to tell its client that events are missing
		d.endAll()
	}

	kinds := d.subscriptions.kinds()
	if kinds == 0 {
		d.skipTo(r.Index(), r.View.PublishedThrough())
	}
	return kinds
}

// moveToEnd notes that a state has no further events.
func (d *Dispatcher) moveToEnd(r query.Reader) {
	d.stateIndex = r.Index()
	d.next = tail.At(assertion.EndOf(d.stateIndex), r.View.PublishedThrough())
	if d.readThrough.Index < d.stateIndex {
		d.readThrough = assertion.EndOf(d.stateIndex)
	}
	if publishedThrough := r.View.PublishedThrough(); d.publishedThrough.Index < publishedThrough {
		d.publishedThrough = assertion.EndOf(publishedThrough)
	}
}

// dispatch hands an item, which comes right after a position, to its audience. Watches of events get it only
// when no publication is under way before it. It is read again then.
func (d *Dispatcher) dispatch(r query.Reader, after assertion.Position, item cluster.FeedItem, to audience) {
	published := item.Position.Index <= r.View.PublishedThrough()
	d.subscriptions.eachOf(to, func(s *subscription) {
		switch {
		case s.kind&answerKinds != 0:
			s.touch(r.Index())
		case published:
			d.hand(s, after, item.Position, r.Engine.Limits.Events)
		}
	})

	d.readThrough = later(d.readThrough, item.Position)
	if published {
		d.publishedThrough = later(d.publishedThrough, item.Position)
	}
}

func (s *subscription) touch(index uint64) {
	if index > s.touchedAt {
		s.touchedAt = index
		s.wake()
	}
}

// hand adds an event to the spans of a subscription. A watch that has left too many of them is slow, and reads
// the rest by itself.
func (d *Dispatcher) hand(s *subscription, after, at assertion.Position, maxSpans int) {
	if at.Compare(s.coveredThrough) <= 0 {
		return
	}

	switch last := len(s.spans) - 1; {
	case last >= 0 && s.spans[last].last == after:
		s.spans[last].last = at
		s.spans[last].events++
	case len(s.spans) >= maxSpans:
		d.end(s)
		return
	default:
		s.spans = append(s.spans, span{after: after, last: at, events: 1})
	}
	s.coveredThrough = at
	s.wake()
}

// Collect takes over what a Dispatcher has found for the watch. If mustRead is set, the caller goes on with
// WatchEvents, as it always does without a subscription. touched is as in WatchEvents.
func (w *Watch) Collect() (mustRead, touched bool) {
	s := w.subscription
	if s == nil || len(w.spans) > 0 {
		return true, false
	}

	s.dispatcher.mu.Lock()
	defer s.dispatcher.mu.Unlock()

	if s.ended {
		w.subscription, w.caughtUp = nil, false
	}
	w.spans, s.spans = s.spans, nil
	w.coveredThrough = s.dispatcher.coveredThrough(s)
	if len(w.spans) > 0 {
		return true, false
	}

	w.After = later(w.After, w.coveredThrough)
	if w.Lens != nil { // a new answer takes it past all that a subscription may have missed
		return false, s.ended || s.touchedAt > w.stateIndex
	}
	return s.ended, false
}

// sendSpans is WatchEvents for a watch that has collected spans.
func (w *Watch) sendSpans(r query.Reader, send func(v1.Event) (full bool, err error)) (more bool, err error) {
	for left := r.Engine.Limits.Events; left > 0 && len(w.spans) > 0; {
		next := w.spans[0]
		w.After = later(w.After, next.after)
		events, more, err := r.View.Feed(w.After, min(next.events, left))
		if err != nil {
			return false, err
		}
		left -= max(len(events), 1)

		// The feed may have changed since: claims expire, and a review shows hidden ones.
		if beyond := slices.IndexFunc(events, next.endsBefore); beyond >= 0 {
			events, more = events[:beyond], false
		}
		full, err := w.sendSelected(r, events, send)
		if full || err != nil {
			return full, err
		}
		if !more || w.After == next.last {
			w.spans = w.spans[1:]
		}
	}
	if len(w.spans) > 0 {
		return true, nil
	}

	w.spans = nil
	w.After = later(w.After, w.coveredThrough)
	return w.subscription == nil, nil
}

func (s span) endsBefore(e assertion.Event) bool { return s.last.Compare(e.Commit.Position) < 0 }

func later(a, b assertion.Position) assertion.Position {
	if a.Compare(b) < 0 {
		return b
	}
	return a
}
