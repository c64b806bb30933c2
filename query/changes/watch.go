package changes

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// Watch is the state of one client that follows the log. The client's connection calls
// WatchEvents, and with a lens also WatchAnswer, whenever the log has grown. With a Dispatcher it
// waits to be woken instead, and asks Collect which of them to call.
type Watch struct {
	// After is the position up to which the client has been told everything.
	After assertion.Position
	// Claims selects the claims of interest; nil selects every event. Decisions selects the
	// decisions that are reported with those claims; nil selects none.
	Claims, Decisions *assertion.Filter
	// Aliases makes both select the other names of an exact subject too.
	Aliases bool
	// All also selects every event that may affect a selected claim, and names the questions of each event.
	All bool
	// Lens, if not nil, reports only changes of the answer to Ask instead.
	Lens lens.Lens
	Ask  query.Ask

	// last is the answer as it was last read, and reported is the one last sent. Comparing with reported
	// keeps a value from creeping away in steps that are each within a tolerance.
	last     *v1.Outcome
	reported query.FullOutcome
	// purged and erasureParts are those of the state in which last was read.
	purged       uint64
	erasureParts int
	// completeFrom is for the next event that is sent, if the watch has been where claims have expired.
	completeFrom string
	// These are all names of what is watched.
	subjects   []string
	predicates []string

	// stateIndex is the log index of the state that the watch has last read by itself, and publishedThrough is that state's.
	// caughtUp says that it has come to the end of that state, and is not beyond it.
	stateIndex, publishedThrough uint64
	caughtUp                     bool
	// subscription is nil while the watch reads by itself. spans are the events that it has collected and not yet
	// read. No other event up to coveredThrough concerns it. The comment on Dispatcher has a timeline.
	subscription   *subscription
	spans          []span
	coveredThrough assertion.Position
}

// NextIndex is the log index for which a watch without a subscription has to wait. During a publication, it is
// beyond the one that follows After.
func (w *Watch) NextIndex() uint64 { return max(w.After.Index, w.stateIndex) + 1 }

// WatchEvents passes the next events to send, until that reports that it is full. more says that
// there may be further events. With a lens nothing is sent, and touched says that the answer may
// have changed.
func WatchEvents(r query.Reader, w *Watch, send func(v1.Event) (full bool, err error)) (more, touched bool, err error) {
	if len(w.spans) > 0 {
		more, err = w.sendSpans(r, send)
		return more, false, err
	}

	w.stateIndex, w.publishedThrough, w.caughtUp = r.Index(), r.View.PublishedThrough(), false
	end := w.publishedThrough
	if w.Lens == nil {
		more, err = w.sendPage(r, send)
	} else {
		end = w.stateIndex
		more, touched, err = w.examinePage(r)
	}
	if more || err != nil {
		return more, touched, err
	}

	if end > w.After.Index {
		w.After = assertion.EndOf(end) // entries without an event
	}
	w.caughtUp = w.After.Index == end
	return false, touched, nil
}

// examinePage reads the next page of the feed for a watch with a lens.
func (w *Watch) examinePage(r query.Reader) (more, touched bool, err error) {
	touched, err = tail.PublishedBehind(r.View, w.After.Index)
	if err != nil {
		return false, false, err
	}
	events, more, err := r.View.Feed(w.After, r.Engine.Limits.Events)
	if err != nil {
		return false, false, err
	}

	for i := range events {
		w.After = events[i].Commit.Position
		touched = touched || w.mayChangeAnswer(&events[i])
	}
	return more, touched, nil
}

// sendPage reads the next page of the feed for a watch without a lens.
func (w *Watch) sendPage(r query.Reader, send func(v1.Event) (full bool, err error)) (more bool, err error) {
	events, more, err := inOrder(r, w.After, r.Engine.Limits.Events)
	if err != nil {
		return false, err
	}

	full, err := w.sendSelected(r, events, send)
	if err != nil {
		return false, err
	}
	return more || full, nil
}

// sendSelected sends those of the events after w.After that the watch selects, until the client is full.
func (w *Watch) sendSelected(r query.Reader, events []assertion.Event, send func(v1.Event) (full bool, err error)) (full bool, err error) {
	if w.After.Compare(r.View.Expiry().Last) < 0 {
		w.completeFrom = query.CompleteFrom(r.View)
	}
	selectEvent := func(e *assertion.Event) (*v1.Event, error) { return w.event(r, e) }
	if w.All {
		selectEvent = newAllEvents(r, w).event
	} else if w.Claims != nil && len(events) > 0 {
		f := *w.Claims
		if err := watchNames(r, w, query.Ask{Filter: f, Aliases: w.Aliases && f.Subject != "" && !f.SubjectPrefix}); err != nil {
			return false, err
		}
	}

	for i := range events {
		e := &events[i]
		w.After = e.Commit.Position
		event, err := selectEvent(e)
		if err != nil {
			return false, err
		}
		if event == nil {
			continue
		}
		event.CompleteFrom = w.completeFrom
		if w.After.Compare(r.View.Expiry().Last) >= 0 {
			w.completeFrom = ""
		}
		if full, err := send(*event); full || err != nil {
			return full, err
		}
	}
	return false, nil
}

// event returns what the client of a Watch without All is sent for an event, or nil.
func (w *Watch) event(r query.Reader, e *assertion.Event) (*v1.Event, error) {
	if w.Claims != nil && !w.matches(e, r.View.Keys()) {
		return nil, nil
	}
	told, err := mayRead(r, e)
	if err != nil {
		return nil, err
	}
	if !told {
		return nil, nil
	}

	event, err := fromEvent(r, e)
	return &event, err
}

// mayChangeAnswer reports whether an event may change the watched answer. It reads nothing to find the question of
// one that is no claim, because a new answer costs less than that may.
func (w *Watch) mayChangeAnswer(e *assertion.Event) bool {
	if claim := e.Stated(); claim != nil {
		return slices.Contains(w.predicates, claim.Predicate) && slices.Contains(w.subjects, claim.Subject)
	}
	return (compared | effects.Trust | effects.Erasures).ChangedBy(e.Entry)
}

// matches reports whether an event is a claim, or new signatures of one, that
// the filter selects, or a decision on a question that it selects.
func (w *Watch) matches(e *assertion.Event, keys *assertion.KeyHistory) bool {
	if s, ok := e.Entry.(*assertion.Settlement); ok {
		return w.Decisions != nil && w.selects(*w.Decisions, &assertion.Claim{Assertion: assertion.Assertion{Subject: s.Subject, Predicate: s.Predicate}})
	}
	var claim assertion.Claim
	if e.Claim != nil {
		claim = *e.Claim
	} else {
		cosigned, ok := e.Entry.(*assertion.Cosignature)
		if !ok {
			return false
		}
		claim = assertion.Claim{Assertion: *cosigned.Assertion, Hash: cosigned.Hash, Stage: cosigned.Assertion.Lifecycle}
	}
	claim.Keys = keys
	claim.ParentHash = nil // a transition is an event of what it is about
	return w.selects(*w.Claims, &claim)
}

// selects is f.Match under every name of what is watched.
func (w *Watch) selects(f assertion.Filter, c *assertion.Claim) bool {
	if slices.Contains(w.subjects, c.Subject) {
		f.Subject = c.Subject
	}
	if slices.Contains(w.predicates, c.Predicate) {
		f.Predicate = c.Predicate
	}
	return f.Match(c)
}

// watchNames notes the names that a watched subject and predicate have now.
func watchNames(r query.Reader, w *Watch, a query.Ask) (err error) {
	if w.predicates, _, err = r.PredicateNames(a.Filter.Predicate); err == nil {
		w.subjects, _, err = r.SubjectNames(a)
	}
	return err
}

// WatchAnswer answers the watched question. It returns nil if the answer is the same as the last
// one. The watch continues after the state that was read.
func WatchAnswer(r query.Reader, w *Watch) (_ *v1.ResolutionChange, err error) {
	everyName := w.Ask
	everyName.Aliases = true // even if the answer leaves out their claims, those can challenge a decision
	if err := watchNames(r, w, everyName); err != nil {
		return nil, err
	}
	in, outcome, err := r.Outcome(w.Ask, w.Lens, 0)
	if err != nil {
		return nil, err
	}
	w.After = assertion.EndOf(r.Index())
	w.stateIndex, w.publishedThrough, w.caughtUp = r.Index(), r.View.PublishedThrough(), true
	purged, err := r.View.PurgeIndex()
	if err != nil {
		return nil, err
	}
	parts := w.erasureParts
	if purged != w.purged { // which a write that is refused as erased does too
		parts, err = r.View.ErasureParts()
		if err != nil {
			return nil, err
		}
	}

	before, first, erased := w.last, w.last == nil, parts != w.erasureParts
	var near []v1.Suggestion
	if first && outcome.Winner == nil { // before the answer counts as reported, so that a failure can be retried
		near, err = r.Suggest(w.Ask)
		if err != nil {
			return nil, err
		}
	}

	same := !first && w.reported.SameVerdict(outcome.Outcome) && query.SameValues(&in, w.reported, outcome)
	w.last, w.purged, w.erasureParts = outcome.Outcome, purged, parts
	if !same || erased {
		w.reported = outcome
	}
	if same {
		return nil, nil
	}
	change := &v1.ResolutionChange{Position: v1.FormatPosition(w.After), Subject: w.Ask.Filter.Subject, Predicate: w.Ask.Filter.Predicate,
		First: first, Lens: outcome.Answer.Lens, Before: before, After: *outcome.Outcome}
	if erased && !first { // the last answer may hold what was erased
		change.Before = new(v1.Outcome)
	}
	if len(near) > 0 {
		change.DidYouMean = &near
	}
	return change, nil
}
