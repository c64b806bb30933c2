package httpapi

import (
	"bytes"
	"context"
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
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
)

func watchRoute() route {
	return route{
		method: http.MethodGet, path: watchPath, access: auth.Read, scope: optionalPrefix, handler: (*Server).watch,
		weight: smallWeight, subjects: namesSubject, lasting: true,
		id: "watch", tag: tagHistory, summary: "Follow changes as server-sent events",
		description: "Each event has its position in the log as id: reconnect with Last-Event-ID or `after`, to whatever node, and nothing is missed or repeated, except for replaced claims that have expired meanwhile. The header " + v1.HeaderCompleteFrom + " and the field `complete_from` of an event then say from where on the stream is complete. Filters select claims, and subject and predicate decisions too; without any, every change is told. With `lens` only changes of the answer to the question are told, after each connect the present one first, with `first`. A stream begins with an id, and a comment is sent after 15 s of silence. A node that is cut off or far behind ends its watches and refuses new ones. With `Accept: text/event-stream` or Last-Event-ID, a 503 comes as the event `problem` with the status 200, so that an EventSource tries again.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "after", schema: positionSchema, example: "0", description: "The position to continue after; by default now."},
			sinceParam(), clusterIDParam(),
			{in: inQuery, name: "subject", schema: nameSchema, example: "Semaglutide", description: "Claims on this subject, or prefix with `*`; with `lens` the question's."},
			{in: inQuery, name: "predicate", schema: nameSchema, example: "nausea_rate", description: "Claims on this predicate."},
			{in: inQuery, name: "events", schema: `{"type":"string","enum":["all"]}`,
				description: "With `all`, filters also select every event that may make a selected claim count or stop counting, and all erasures. Each event then names its `questions`. Use it to keep a copy. Not with `lens`."},
			{in: inQuery, name: "lens", schema: `{"type":"string"}`, example: "consensus", description: "Tell of changed answers only, under this lens. With `default`, the standing rules of the predicate apply."},
		}, watchFilterParams(), askParams()[:3]),
		answers: []answerDoc{{http.StatusOK, "Events `change` (Event), `resolution` (ResolutionChange) and, last, `problem` (Problem).", v1.MediaEvents, ""}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeInvalidParameter, v1.CodeMissingParameter, v1.CodeOverloaded, v1.CodeNoLeader, v1.CodeTooStale, v1.CodeRecovering, v1.CodeStopping, v1.CodeNodeFailed},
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
	// heartbeat is the longest silence of a watch; proxies and clients take a
	// longer one for a dead connection.
	heartbeat = 15 * time.Second
	// freshnessCheck is how often an idle watch checks that its node still follows the log.
	freshnessCheck = time.Second
	// leaderPause is the pause of a watch between two attempts to reach a leader.
	leaderPause = 500 * time.Millisecond
	// watchWrite bounds how long a client may take to accept a piece of what it is
	// sent.
	watchWrite = 20 * time.Second
)

// watch is GET /v1/watch: server-sent events (WHATWG HTML, section 9.2), one for
// each change after a position of the log, as it is applied here. The id of an
// event is its position, so that a client that comes back with Last-Event-ID,
// to whatever node, continues where it stopped. A node that is cut off or far
// behind ends its watches and refuses new ones, so that clients go elsewhere.
func (s *Server) watch(c *call) error {
	w, err := s.newWatch(c)
	if err != nil {
		return err
	}
	select {
	case s.watches <- struct{}{}:
	default:
		return &fault.Error{Code: v1.CodeOverloaded, Detail: fmt.Sprintf("%d watches are open on this node", cap(s.watches)), Fix: "watch another node"}
	}
	defer func() { <-s.watches }()
	who := s.sender(c)
	if !s.access.watching.add(who) {
		return &fault.Error{Code: v1.CodeOverloaded, Detail: fmt.Sprintf("%s has %d watches open on this node", who, maxWatchesOfOne), Fix: "close some, or watch another node"}
	}
	defer s.access.watching.remove(who)
	s.metrics.queries.WithLabelValues("watch").Inc()
	if err := s.auditRead(c, c.store.Health(w.ctx).Index, cluster.Local, nil); err != nil {
		return err
	}
	_ = s.viewingAccess(w.ctx, func(v View) error { // the events say it too
		sayCompleteFrom(c, v)
		return nil
	})
	if !beginEvents(c) {
		return nil
	}
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	defer context.AfterFunc(s.draining, cancel)()
	w.ctx = ctx
	defer w.leaveHub()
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
	changes.Watch
	// unchecked is set if the node could not tell yet whether the log reaches the position.
	unchecked bool
	// id is the position up to which every event is queued or sent. After may be further, if a read has failed.
	id string
	// hub is nil until the watch has first come to the end of the log.
	hub *watchHub
	// woken holds a value if the hub has called wake since the watch last slept.
	woken chan struct{}
	// lastSent is when the client last got anything.
	lastSent time.Time
	buf      bytes.Buffer
}

func (s *Server) newWatch(c *call) (*watch, error) {
	if err := c.ready(); err != nil {
		return nil, err
	}
	w := &watch{server: s, call: c, ctx: c.Request().Context(), woken: make(chan struct{}, 1)}
	after := resumesAfter(c.Request())
	if after == "" && !c.query.Has("after") {
		w.After = assertion.EndOf(c.store.Health(w.ctx).Index) // from now on
	} else {
		w.After = c.query.position(after)
	}
	w.parseSelection(&c.query)
	since, behind := c.query.since(), c.store.Behind()
	switch {
	case c.query.err != nil:
		return nil, c.query.err
	case c.Response().Header().Get(v1.HeaderCluster) == "":
		return nil, recovering() // the client could not tell whose positions it gets
	case behind != nil:
		return nil, behind
	case after != "" && w.After.Index > 0:
		err := w.checkPosition(c.waitContext())
		if errors.Is(err, cluster.ErrNotInLog) {
			return nil, err
		}
		w.unchecked = err != nil // the stream waits for an election to end
		return w, nil
	case since == nil || after != "":
		return w, nil
	}
	return w, s.withView(w.ctx, cluster.Consistency{Level: cluster.Local}, func(v View) (err error) {
		w.After, err = v.PositionBefore(*since)
		return err
	})
}

// checkPosition fails with cluster.ErrNotInLog if the log does not reach the watch's position.
func (w *watch) checkPosition(ctx context.Context) error {
	return w.server.withView(ctx, cluster.Consistency{Level: cluster.Local, After: w.After.Index}, func(View) error { return nil })
}

// awaitLeader checks the position as soon as there is a leader to ask, and sends comments until then.
func (w *watch) awaitLeader() error {
	for {
		if err := w.checkPosition(w.ctx); !errors.Is(err, cluster.ErrNoLeader) {
			return err
		}
		if err := w.call.store.Behind(); err != nil {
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

// parseSelection reads what the watch reports.
func (w *watch) parseSelection(q *queryString) {
	w.All = q.Has("events")
	if w.All && q.Get("events") != "all" {
		q.refuse(fault.Invalid("events", "its only value is all", "give events=all, or leave the parameter out"))
	}
	if w.All && q.Has("lens") {
		q.refuse(fault.Invalid("events", "a watch with a lens sends answers, and follows every event already", "remove events or lens"))
	}

	if q.Has("lens") {
		w.Lens, w.Ask = q.lens(), q.ask()
		return
	}
	q.withoutLens()
	w.Claims, w.Aliases = q.watched(), q.flag("aliases", true)
	if questions := q.selection(); !query.Narrowed(questions) {
		w.Decisions = &questions
	}
}

// watched reads which claims a watch without a lens reports; nil if every
// change is wanted. A claim that is hidden otherwise is a change like any other,
// unless the client says what it wants to see.
func (q *queryString) watched() *assertion.Filter {
	f := q.selection()
	if !q.Has("subject") && !q.Has("predicate") && !q.Has("min_confidence") && !query.Narrowed(f) {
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

// run follows the log until the client goes away, or the node stops or falls behind.
func (w *watch) run() error {
	// An id without data is no event, but an EventSource resumes with it. With a lens it does not
	// stand for the first answer, which every connection gets anew.
	w.id = v1.FormatPosition(w.After)
	fmt.Fprintf(&w.buf, "id: %s\n\n", w.id)
	if err := w.flush(); err != nil {
		return err
	}
	if w.unchecked {
		if err := w.awaitLeader(); err != nil {
			return err
		}
	}
	if w.Lens != nil {
		if err := w.begin(); err != nil {
			return err
		}
	}
	for resolved := time.Now(); ; {
		if err := w.server.stillAllowed(w.call); err != nil {
			return err
		}
		if err := w.call.store.Behind(); err != nil {
			return err
		}
		more, touched, err := w.page()
		if err != nil {
			return err
		}
		// Confidences decay and periods end, so an answer may change by itself.
		if w.Lens != nil && (touched || time.Since(resolved) >= heartbeat) {
			if err := w.resolve(); err != nil {
				return err
			}
			resolved = time.Now()
		}
		subscribed := !more && w.subscribe() // before the flush, during which the hub may read on
		w.id = v1.FormatPosition(w.After)
		if err := w.flush(); err != nil {
			return err
		}

		switch {
		case subscribed:
			err = w.sleep(resolved)
		case !more:
			_, err = w.wait(w.NextIndex())
		}
		if err != nil {
			return err
		}
	}
}

// subscribe has the hub read the feed for the watch, and reports whether it does.
func (w *watch) subscribe() bool {
	if w.hub == nil {
		w.hub = w.server.watchHub.join(w)
	}
	return w.hub.dispatcher.Subscribe(&w.Watch, w.call.scope, w.wake)
}

func (w *watch) leaveHub() {
	if w.hub != nil {
		w.server.watchHub.leave(w)
	}
}

// sleep returns when the hub wakes the watch, which it does at the latest for a heartbeat, or to renew an answer.
func (w *watch) sleep(resolved time.Time) error {
	since := w.lastSent
	if w.Lens != nil && resolved.Before(since) {
		since = resolved
	}
	w.hub.wakeAt(w, since.Add(heartbeat))

	select {
	case <-w.ctx.Done():
		return w.ctx.Err()
	case <-w.woken:
		return nil
	}
}

// wake ends the present or the next sleep. Any goroutine may call it.
func (w *watch) wake() {
	select {
	case w.woken <- struct{}{}:
	default:
	}
}

// begin tells the answer of now. A client that comes from another node may have
// seen more than this one has applied; it is not told an older answer.
func (w *watch) begin() error {
	for {
		late, err := w.wait(w.After.Index)
		if err != nil {
			return err
		}
		if !late {
			return w.resolve()
		}
		if err := w.flush(); err != nil {
			return err
		}
	}
}

// wait returns when a log index is applied, or, quiet, when a heartbeat is due first. It fails if
// the node falls behind meanwhile.
func (w *watch) wait(index uint64) (quiet bool, err error) {
	for {
		ctx, cancel := context.WithTimeout(w.ctx, freshnessCheck)
		err := w.call.store.WaitApplied(ctx, index)
		cancel()
		switch {
		case err == nil:
			return false, nil
		case w.ctx.Err() != nil:
			return false, w.ctx.Err()
		case !errors.Is(err, cluster.ErrMinIndex):
			return false, err
		}
		if err := w.call.store.Behind(); err != nil {
			return false, err
		}
		if w.heartbeatDue() {
			return true, nil
		}
	}
}

func (w *watch) heartbeatDue() bool { return time.Since(w.lastSent) >= heartbeat }

// withReader calls read with the state that this node has now.
func (w *watch) withReader(throttle *heavyread.Read, read func(query.Reader) error) error {
	options := query.Options{Consistency: cluster.Consistency{Level: cluster.Local}, At: w.server.now(), Scope: w.call.scope, Throttle: throttle}
	return w.server.engine.With(w.ctx, options, read)
}

// page queues the next events. Its results are those of changes.WatchEvents.
func (w *watch) page() (more, touched bool, err error) {
	mustRead, touched := w.Collect()
	if !mustRead {
		return false, touched, nil
	}

	err = w.withReader(nil, func(r query.Reader) (err error) {
		more, touched, err = changes.WatchEvents(r, &w.Watch, func(event v1.Event) (full bool, err error) {
			err = w.send(v1.WatchEvent, event.Position, event)
			return w.buf.Len() >= paging.MaxBytes, err // as JSON, events may be several times their stored size
		})
		return err
	})
	return more, touched, err
}

// resolve queues the answer to the watched question if it has changed. Where another heavy read would be refused
// as overloaded, a watch tries again, so that it stays open.
func (w *watch) resolve() error {
	for {
		err := w.resolveOnce()
		if err == nil {
			return nil
		}
		if fault.Of(err).Code != v1.CodeOverloaded {
			return err
		}

		if err := w.flush(); err != nil {
			return err
		}
		if err := timing.Sleep(w.ctx, freshnessCheck); err != nil {
			return err
		}
		if err := w.server.stillAllowed(w.call); err != nil {
			return err
		}
	}
}

func (w *watch) resolveOnce() error {
	throttle := w.call.newShare()
	defer throttle.End()

	return w.withReader(throttle, func(r query.Reader) error {
		change, err := changes.WatchAnswer(r, &w.Watch)
		if err != nil || change == nil {
			return err
		}
		return w.send(v1.WatchResolution, change.Position, change)
	})
}

// send queues one event.
func (w *watch) send(name, id string, data any) error {
	if err := writeEvent(&w.buf, name, id, data); err != nil {
		return err
	}
	w.id = id
	return nil
}

// flush sends what is queued, or a heartbeat if one is due. That is also the case while the log grows by
// entries that the watch does not select, and its id spares a client that resumes those entries.
func (w *watch) flush() error {
	if w.buf.Len() == 0 && w.heartbeatDue() {
		fmt.Fprintf(&w.buf, ": nothing new\nid: %s\n\n", w.id)
	}
	for w.buf.Len() > 0 { // in pieces, because a full page takes long on a slow link
		if err := push(w.call, bytes.NewBuffer(w.buf.Next(exportPiece))); err != nil {
			return err
		}
		w.lastSent = time.Now()
	}
	if w.buf.Cap() > maxPooledBuffer { // the watch may now be idle for long
		w.buf = bytes.Buffer{}
	}
	return nil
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
	if w.send(v1.WatchProblem, w.id, problem) == nil {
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
	w.open[who]--
	if w.open[who] == 0 {
		delete(w.open, who)
	}
}

// watchesFor returns how many watches a node takes. A watch is never closed to make room, so they must leave
// connections for other requests and for probes.
func watchesFor(connections int) int { return min(maxWatches, (connections+1)/2) }
