package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/lens"
)

func watchRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/watch", access: auth.Read, scope: oneSubject, handler: (*Server).watch,
		id: "watch", tag: tagHistory, summary: "Follow changes as server-sent events",
		description: "Each event has its position in the log as id: reconnect with Last-Event-ID or `after`, to whatever node, and nothing is missed or repeated. Filters select claims, and subject and predicate decisions too; without any, every change is told. With `lens` only changes of the answer to the question are told, after each connect the present one first, with `first`. A comment is sent after 15 s of silence.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "after", schema: positionSchema, example: "0", description: "The position to continue after; by default now."},
			sinceParam(), clusterIDParam(),
			{in: inQuery, name: "subject", schema: nameSchema, example: "Semaglutide", description: "Claims on this subject, or prefix with `*`; with `lens` the question's."},
			{in: inQuery, name: "predicate", schema: nameSchema, example: "nausea_rate", description: "Claims on this predicate."},
			{in: inQuery, name: "lens", schema: `{"type":"string"}`, example: "consensus", description: "Tell of changed answers only, under this lens."},
		}, watchFilterParams(), askParams()[:3]),
		answers: []answerDoc{{http.StatusOK, "Events `change` (Event), `resolution` (ResolutionChange) and, last, `problem` (Problem).", v1.MediaEvents, ""}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeInvalidParameter, v1.CodeMissingParameter, v1.CodeOverloaded, v1.CodeRecovering, v1.CodeStopping, v1.CodeNodeFailed},
	}
}

// watchFilterParams are the filters where they mean something else of a claim as
// it comes in.
func watchFilterParams() []paramDoc {
	params := filterParams()
	for i := range params {
		switch params[i].name {
		case "lifecycle":
			params[i].description = "Stages, separated by commas: without `lens` those that claims state, by default all; with it, as in a query."
		case "include":
			params[i].description = "With `lens` as in a query. Without it claims are told as they come in, when none is superseded yet."
		}
	}
	return params
}

// The bounds of watching.
const (
	// maxWatches bounds the watches that a node serves at once.
	maxWatches = 1024
	// maxWatchesOfOne bounds those of one sender: agent, API key or address.
	maxWatchesOfOne = 128
	// watchPage bounds the events that are read from one view.
	watchPage = 256
	// heartbeat is the longest silence of a watch; proxies and clients take a
	// longer one for a dead connection.
	heartbeat = 15 * time.Second
	// leaderPause is the pause of a watch between two attempts to reach a leader.
	leaderPause = 500 * time.Millisecond
	// watchWrite bounds how long a client may take to accept a piece of what it is
	// sent.
	watchWrite = 20 * time.Second
)

// watch is GET /v1/watch: server-sent events (WHATWG HTML, section 9.2), one for
// each change after a position of the log, as it is applied here. The id of an
// event is its position, so that a client that comes back with Last-Event-ID,
// to whatever node, continues where it stopped.
func (s *Server) watch(c *call) error {
	w, err := s.newWatch(c)
	if err != nil {
		return err
	}
	select {
	case s.watches <- struct{}{}:
	default:
		return &fault.Error{Code: v1.CodeOverloaded, Detail: fmt.Sprintf("%d watches are open on this node", maxWatches), Fix: "watch another node"}
	}
	defer func() { <-s.watches }()
	who := s.sender(c)
	if !s.gate.watching.add(who) {
		return &fault.Error{Code: v1.CodeOverloaded, Detail: fmt.Sprintf("%s has %d watches open on this node", who, maxWatchesOfOne), Fix: "close some, or watch another node"}
	}
	defer s.gate.watching.remove(who)
	s.metrics.queries.WithLabelValues("watch").Inc()
	if err := s.record(c, c.store.Health(w.ctx).Index, cluster.Local, nil); err != nil {
		return err
	}
	c.Response().Header()["X-Accel-Buffering"] = []string{"no"} // a proxy must not hold events back
	if !begin(c, v1.MediaEvents) {
		return nil
	}
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	defer context.AfterFunc(s.draining, cancel)()
	w.ctx = ctx
	err = w.run() // ends with an error only
	if w.ctx.Err() == nil {
		w.problem(err)
	}
	return nil
}

// watch is one client that follows the log.
type watch struct {
	server *Server
	call   *call
	ctx    context.Context
	after  assertion.Position
	// unchecked is set if the node could not tell yet whether the log reaches after.
	unchecked bool
	// filter selects the claims of interest, nil all events.
	filter *assertion.Filter
	// decisions selects those told beside them: none where it is asked who or what a claim rests on.
	decisions *assertion.Filter
	// lens, if not nil, makes the watch tell of changed answers only: those to
	// ask, the last of which it told, whose subject and predicate had these names then.
	lens       lens.Lens
	ask        ask
	last       *v1.Outcome
	purged     uint64 // the PurgeIndex of the last answer
	names      map[string]bool
	predicates []string
	buf        bytes.Buffer
}

func (s *Server) newWatch(c *call) (*watch, error) {
	if err := c.ready(); err != nil {
		return nil, err
	}
	w := &watch{server: s, call: c, ctx: c.Request().Context()}
	after := cmp.Or(c.Request().Header.Get("Last-Event-ID"), c.query.Get("after")) // a browser sends the query of the first connection again
	if after == "" && !c.query.Has("after") {
		w.after = endOf(c.store.Health(w.ctx).Index) // from now on
	} else {
		w.after = c.query.position(after)
	}
	w.choose(&c.query)
	since := c.query.since()
	switch {
	case c.query.err != nil:
		return nil, c.query.err
	case c.Response().Header().Get(v1.HeaderCluster) == "":
		return nil, recovering() // the client could not tell whose positions it gets
	case after != "" && w.after.Index > 0:
		err := w.checkPosition(c.bounded())
		if errors.Is(err, cluster.ErrBeyondLog) {
			return nil, err
		}
		w.unchecked = err != nil // left to the stream, because an EventSource gives up after any status but 200
		return w, nil
	case since == nil || after != "":
		return w, nil
	}
	return w, s.viewing(w.ctx, cluster.Consistency{Level: cluster.Local}, func(v View) (err error) {
		w.after, err = v.PositionBefore(*since)
		return err
	})
}

// checkPosition fails with cluster.ErrBeyondLog if the log does not reach the watch's position.
func (w *watch) checkPosition(ctx context.Context) error {
	return w.server.viewing(ctx, cluster.Consistency{Level: cluster.Local, After: w.after.Index}, func(View) error { return nil })
}

// awaitLeader checks the position as soon as there is a leader to ask, and sends comments until then.
func (w *watch) awaitLeader() error {
	for {
		if err := w.checkPosition(w.ctx); !errors.Is(err, cluster.ErrNoLeader) {
			return err
		}
		w.buf.WriteString(": waiting for a leader\n\n")
		if err := w.flush(); err != nil {
			return err
		}
		select {
		case <-w.ctx.Done():
			return w.ctx.Err()
		case <-time.After(leaderPause):
		}
	}
}

// endOf is the position behind everything of a log index.
func endOf(index uint64) assertion.Position {
	return assertion.Position{Index: index, Offset: 1<<16 - 1}
}

// choose reads what the watch tells of.
func (w *watch) choose(q *query) {
	if q.Has("lens") {
		w.lens, w.ask = q.lens(""), q.ask()
		return
	}
	q.withoutLens()
	w.filter = q.watched()
	if questions := q.selection(); !narrowed(questions) {
		w.decisions = &questions
	}
}

// watched reads which claims a watch without a lens tells of; nil if every
// change is wanted. A claim that is hidden otherwise is a change like any other,
// unless the client says what it wants to see.
func (q *query) watched() *assertion.Filter {
	f := q.selection()
	if !q.Has("subject") && !q.Has("predicate") && !q.Has("min_confidence") && !narrowed(f) {
		return nil
	}
	if f.Quarantined {
		q.refuse(fault.Invalid("include", "a hidden claim is no event", "watch without quarantined; its approval is an event"))
	}
	if f.Lifecycles == nil {
		f.Lifecycles = assertion.Lifecycles()
	}
	if !q.Has("include") {
		f.Superseded, f.Retracted = true, true
	}
	return &f
}

// run follows the log until the client goes away or the node stops.
func (w *watch) run() error {
	if err := w.flush(); err != nil { // the headers
		return err
	}
	if w.unchecked {
		if err := w.awaitLeader(); err != nil {
			return err
		}
	}
	if w.lens != nil {
		if err := w.begin(); err != nil {
			return err
		}
	}
	for {
		if err := w.server.stillAllowed(w.call); err != nil {
			return err
		}
		more, touched, err := w.page()
		if err != nil {
			return err
		}
		if touched && w.lens != nil {
			if err := w.resolve(false); err != nil {
				return err
			}
		}
		if err := w.flush(); err != nil {
			return err
		}
		if more {
			continue
		}
		quiet, err := w.wait(w.after.Index + 1)
		if err != nil {
			return err
		}
		if quiet && w.lens != nil { // confidences decay, so that an answer may change by itself
			if err := w.resolve(false); err != nil {
				return err
			}
		}
	}
}

// begin tells the answer of now. A client that comes from another node may have
// seen more than this one has applied; it is not told an older answer.
func (w *watch) begin() error {
	for {
		late, err := w.wait(w.after.Index)
		if err != nil {
			return err
		}
		if !late {
			return w.resolve(true)
		}
		if err := w.flush(); err != nil {
			return err
		}
	}
}

// wait returns when a log index is applied, or, quiet, when it was not for long,
// with a comment to send.
func (w *watch) wait(index uint64) (quiet bool, err error) {
	ctx, cancel := context.WithTimeout(w.ctx, heartbeat)
	defer cancel()
	err = w.call.store.WaitApplied(ctx, index)
	switch {
	case err == nil:
		return false, nil
	case w.ctx.Err() != nil:
		return false, w.ctx.Err()
	case errors.Is(err, cluster.ErrMinIndex):
		w.buf.WriteString(": nothing new\n\n")
		return true, nil
	}
	return false, err
}

// page reads the next events. More says that there are further ones, touched
// that one of them may bear on an answer.
func (w *watch) page() (more, touched bool, err error) {
	view, err := w.call.store.Read(w.ctx, cluster.Consistency{Level: cluster.Local})
	if err != nil {
		return false, false, err
	}
	defer func() { err = errors.Join(err, view.Close()) }()
	events, more, err := view.Feed(w.after, watchPage)
	if err != nil {
		return false, false, err
	}
	applied := view.Applied().Index
	for i := range events {
		if w.buf.Len() >= paging.MaxBytes { // as JSON, events may be several times their stored size
			return true, touched, nil
		}
		e := &events[i]
		w.after = e.Commit.Position
		if w.lens != nil {
			touched = touched || w.bears(e)
			continue
		}
		if w.filter != nil && !w.matches(e) {
			continue
		}
		event, err := fromEvent(e)
		if err != nil {
			return false, false, err
		}
		if err := w.send(v1.WatchEvent, event.Position, event); err != nil {
			return false, false, err
		}
	}
	if !more && applied > w.after.Index {
		w.after = endOf(applied) // entries without an event
	}
	return more, touched, nil
}

// bears reports whether an event may change the watched answer: a claim on the
// question or new signatures of one, a transition, which may be of any claim,
// and everything that is no claim.
func (w *watch) bears(e *assertion.Event) bool {
	var claim *assertion.Assertion
	if e.Claim != nil {
		claim = &e.Claim.Assertion
	} else if cosigned, ok := e.Entry.(*assertion.Cosignature); ok {
		claim = cosigned.Assertion
	}
	if claim == nil || claim.ParentHash != nil {
		return true
	}
	return slices.Contains(w.predicates, claim.Predicate) && w.names[claim.Subject]
}

// matches reports whether an event is a claim, or new signatures of one, that
// the filter selects, or a decision on a question that it selects.
func (w *watch) matches(e *assertion.Event) bool {
	if s, ok := e.Entry.(*assertion.Settlement); ok {
		return w.decisions != nil && w.decisions.Match(&assertion.Claim{Assertion: assertion.Assertion{Subject: s.Subject, Predicate: s.Predicate}})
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
	claim.ParentHash = nil // a transition is an event of what it is about
	return w.filter.Match(&claim)
}

// resolve answers the watched question and sends the answer if it changed. What
// the answer rests on need not be read again.
func (w *watch) resolve(first bool) (err error) {
	view, err := w.call.store.Read(w.ctx, cluster.Consistency{Level: cluster.Local})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, view.Close()) }()
	r := reader{ctx: w.ctx, server: w.server, view: view, at: w.server.now(), scope: w.call.subjectScope()}
	if w.predicates, _, err = r.predicateNames(w.ask.filter.Predicate); err != nil {
		return err
	}
	names, _, err := r.entity(w.ask)
	if err != nil {
		return err
	}
	w.names = make(map[string]bool, len(names))
	for _, name := range names {
		w.names[name] = true
	}
	_, outcome, err := r.outcome(w.ask, w.lens, 0)
	if err != nil {
		return err
	}
	w.after = endOf(r.index())
	purged, err := view.PurgeIndex()
	if err != nil {
		return err
	}
	erased := purged != w.purged
	w.purged = purged
	if !first && w.last != nil && w.last.SameAnswer(outcome) {
		return nil
	}
	change := v1.ResolutionChange{Position: v1.FormatPosition(w.after), Subject: w.ask.filter.Subject, Predicate: w.ask.filter.Predicate,
		First: first, Lens: w.lens.Name(), Before: w.last, After: *outcome}
	if erased && w.last != nil { // the last answer may hold what was erased
		change.Before = new(v1.Outcome)
	}
	if first && outcome.Winner == nil {
		near, err := r.suggest(w.ask)
		if err != nil {
			return err
		}
		if len(near) > 0 {
			change.DidYouMean = &near
		}
	}
	w.last = outcome
	return w.send(v1.WatchResolution, change.Position, change)
}

// send queues one event.
func (w *watch) send(name, id string, data any) error {
	body, err := json.Marshal(data)
	if err != nil {
		return fmt.Errorf("encode an event: %w", err)
	}
	fmt.Fprintf(&w.buf, "id: %s\nevent: %s\ndata: %s\n\n", id, name, body)
	return nil
}

// flush sends what is queued. A large buffer is not kept, since the watch may now be idle for long.
func (w *watch) flush() error {
	err := push(w.call, &w.buf)
	if err == nil && w.buf.Cap() > maxPooledBuffer {
		w.buf = bytes.Buffer{}
	}
	return err
}

// push sends a piece of a long answer and empties it. The server's time-out for
// whole answers does not fit one that may take longer, so each piece has its own.
func push(c *call, piece *bytes.Buffer) error {
	control := http.NewResponseController(c.Response().Writer)
	if err := control.SetWriteDeadline(time.Now().Add(watchWrite)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	if piece.Len() > 0 {
		if _, err := c.Response().Write(piece.Bytes()); err != nil {
			return err
		}
		piece.Reset()
	}
	if err := control.Flush(); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	return nil
}

// problem ends a watch with the reason, as the last event.
func (w *watch) problem(err error) {
	problem := w.server.problem(w.call, fault.Of(err))
	if w.send(v1.WatchProblem, v1.FormatPosition(w.after), problem) == nil {
		_ = w.flush() // the client may be gone
	}
}

// watchers counts the watches of each sender.
type watchers struct {
	mu   sync.Mutex
	open map[limits.Principal]int
}

// add counts one more, unless there are as many as there may be.
func (w *watchers) add(who limits.Principal) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.open[who] >= maxWatchesOfOne {
		return false
	}
	if w.open == nil {
		w.open = map[limits.Principal]int{}
	}
	w.open[who]++
	return true
}

func (w *watchers) remove(who limits.Principal) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.open[who]--; w.open[who] == 0 {
		delete(w.open, who)
	}
}
