package overload

import (
	"context"
	"log/slog"
	"runtime"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

const (
	// maxWait is how long after its arrival an overloaded node refuses a request.
	maxWait = time.Second
	// checkInterval is how often the Line looks for such requests.
	checkInterval = 100 * time.Millisecond
	// maxIdle is how long after the last request the checks go on.
	maxIdle = time.Second

	// shortLine is how many waiting requests are too few to be a backlog.
	shortLine = 16
	// bypassTime is how long requests need no turn once a turn has found the line short. It is a time and not a
	// number of requests, so that Raft waits no longer for them on a slow node than on a fast one.
	bypassTime = 2 * time.Millisecond
)

// ErrRefused is the error of a request that got no turn. Nothing of it has been done.
var ErrRefused error = &fault.Error{
	Code:   v1.CodeOverloaded,
	Detail: "this node gets more requests than it has CPU time for, and has not begun this one",
	Fix:    "wait for Retry-After and send the same request again, or send fewer requests at once",
}

// ErrNoConnection is the error of a request that was refused on arrival. Nothing of it has been done.
var ErrNoConnection error = &fault.Error{
	Code:   v1.CodeOverloaded,
	Detail: "seven eighths of this node's connections are busy, and it keeps the rest for probes and operators",
	Fix:    "wait for Retry-After and send the same request again, or send fewer requests at once; behind HAProxy, an operator can lower the maxconn of streams",
}

// Line makes the requests of a node take turns. It is safe for concurrent use.
type Line struct {
	maxLength int
	// turns is how many requests can have a turn at once.
	turns    int
	log      *slog.Logger
	refusals prometheus.Counter
	// yield lets all goroutines run that are ready. Tests replace it.
	yield func()

	mu sync.Mutex
	// taken counts the requests that have a turn. Others wait only while all turns are taken.
	taken int
	// bypassUntil is the end of the time in which new requests need no turn.
	bypassUntil time.Time
	queue       queue
	trend       trend
	openLoop    openLoop
	summary     summary
	// turnsNow counts the turns since the last check, and turnsBefore those between the last two.
	turnsNow, turnsBefore int
	// unaccepted is the last number of Connections.Unaccepted. Their requests belong to the line, and a node that is
	// short of CPU time takes long to read them.
	unaccepted int

	// timer calls check. It is nil until the first request.
	timer *time.Timer
	// checking says that the timer is set.
	checking               bool
	lastRequest, lastCheck time.Time
	closed                 bool
}

// NewLine returns a Line in which up to maxLength requests can wait. The caller closes it.
func NewLine(maxLength int, log *slog.Logger) *Line {
	refusals := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "stemedb_overload_refusals_total",
		Help: "Requests and TLS handshakes that were refused for lack of CPU time or connections, or whose clients gave up waiting.",
	})
	return &Line{maxLength: maxLength, turns: turnsFor(runtime.GOMAXPROCS(0)), log: log, refusals: refusals, yield: runtime.Gosched}
}

// turnsFor gives a turn to each processor but one. Go's scheduler takes about 80 µs to hand a turn over, however
// many processors are idle, so a single turn would keep only a few of them at work.
func turnsFor(processors int) int { return max(processors-1, 1) }

// Collector has the metric of the Line.
func (l *Line) Collector() prometheus.Collector { return l.refusals }

// Pass returns true if the request may begin, because it needs no turn or has had a free one. Otherwise it returns
// false at once, and the caller must Wait.
func (l *Line) Pass() bool {
	l.mu.Lock()
	admitted, hasTurn := l.arrive(time.Now())
	l.mu.Unlock()

	if hasTurn {
		l.useTurn()
	}
	return admitted
}

// Wait returns nil when the request may begin, and ErrRefused if it gets no turn or ctx ends first.
func (l *Line) Wait(ctx context.Context, request Request) error {
	l.mu.Lock()
	now := time.Now()
	admitted, hasTurn := l.arrive(now)
	if admitted {
		l.mu.Unlock()
		if hasTurn {
			l.useTurn()
		}
		return nil
	}

	w := l.queue.add(request, now)
	l.trend.noteLength(l.queue.length(), now)
	if l.queue.length() > l.maxLength {
		l.refuse(l.queue.oldest())
	}
	l.mu.Unlock()

	if !l.awaitTurn(ctx, w) {
		return ErrRefused
	}

	l.useTurn()
	return nil
}

// Refuse counts a request for which the node can spare no connection, and returns ErrNoConnection.
func (l *Line) Refuse(sender Sender) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	now := time.Now()
	l.keepChecking(now)
	l.refusals.Inc()
	l.summary.add(sender, now)
	return ErrNoConnection
}

// TurnAway is asked as soon as a request has arrived. It returns ErrRefused if a wait would only cost the node
// another connection, and the sender has enough requests waiting to use all its turns.
func (l *Line) TurnAway(request Request, connections Connections) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	now := time.Now()
	l.keepChecking(now)
	l.unaccepted = connections.Unaccepted

	wasSeen := l.openLoop.seen
	isSeen := l.openLoop.isSeen(connections, &l.trend, now)
	enough := max(2*shortLine, l.turnsBefore) // to last until the next check
	if isSeen && !wasSeen {
		for _, w := range l.queue.surplus(enough) { // their clients need the connections
			l.refuse(w)
		}
	}

	waitingHurts := isSeen || connections.Scarce
	if !waitingHurts || !l.queue.hasItsShare(request, enough) {
		return nil
	}

	l.openLoop.noteTurnedAway(now)
	l.refusals.Inc()
	l.summary.add(request.Sender, now)
	return ErrRefused
}

// keepChecking sees to it that check runs, now that a request has come. The caller holds mu.
func (l *Line) keepChecking(now time.Time) {
	switch {
	case !l.checking:
		l.lastCheck = now
		l.scheduleCheck()
	case now.Sub(l.lastCheck) >= 2*checkInterval: // the timer's goroutine is stuck behind a burst of new connections
		l.refuseIfOverloaded(now)
	}
	l.lastRequest = now
}

// arrive admits a request that need not wait. If it has taken a turn for that, the request must use it. The caller
// holds mu.
func (l *Line) arrive(now time.Time) (admitted, hasTurn bool) {
	l.keepChecking(now)

	if now.Before(l.bypassUntil) {
		l.trend.begun++
		return true, false
	}
	if l.taken == l.turns {
		return false, false
	}

	l.taken++
	l.trend.begun++
	return true, true
}

// awaitTurn reports whether the request has got a turn.
func (l *Line) awaitTurn(ctx context.Context, w *waiter) bool {
	select {
	case chosen := <-w.outcome:
		return chosen
	case <-ctx.Done():
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	select {
	case chosen := <-w.outcome:
		if chosen {
			l.passTurnOn()
		}
	default:
		l.refuse(w)
	}
	return false
}

// useTurn returns when everything that was ready to run has run. By then any backlog has joined the line, so a short
// line shows that there is none.
func (l *Line) useTurn() {
	l.yield()

	l.mu.Lock()
	defer l.mu.Unlock()

	if l.queue.length() <= shortLine {
		l.bypassUntil = time.Now().Add(bypassTime)
	}
	l.passTurnOn()
}

// passTurnOn gives the turn to the next request, if one is waiting. The caller holds mu.
func (l *Line) passTurnOn() {
	if l.queue.length() == 0 {
		l.taken--
		l.trend.noteEmpty()
		return
	}

	next := l.queue.next(time.Now())
	l.queue.remove(next)
	l.trend.noteTurn()
	l.openLoop.noteTurn()
	l.turnsNow++
	next.outcome <- true
}

// refuse takes a request out of the line. The caller holds mu.
func (l *Line) refuse(w *waiter) {
	l.queue.remove(w)
	l.refusals.Inc()
	l.summary.add(w.request.Sender, time.Now())
	w.outcome <- false
}

// scheduleCheck sets the timer. The caller holds mu.
func (l *Line) scheduleCheck() {
	if l.closed {
		return
	}

	l.checking = true
	if l.timer == nil {
		l.timer = time.AfterFunc(checkInterval, l.check)
		return
	}
	l.timer.Reset(checkInterval)
}

// check refuses what has waited too long, and logs the summary when it is due. It runs for as long as requests
// come, also if none of them waits, because only a gap between checks shows that the process was paused.
func (l *Line) check() {
	l.mu.Lock()
	now := time.Now()
	l.refuseIfOverloaded(now)

	var finished summary
	if l.summary.isDue(now) {
		finished, l.summary = l.summary, summary{}
	}

	l.checking = false
	if l.taken > 0 || !l.summary.isEmpty() || now.Sub(l.lastRequest) < maxIdle {
		l.scheduleCheck()
	}
	l.mu.Unlock()

	finished.writeTo(l.log, now)
}

// refuseIfOverloaded refuses the requests that arrived maxWait ago. The caller holds mu.
func (l *Line) refuseIfOverloaded(now time.Time) {
	gap := now.Sub(l.lastCheck)
	l.trend.noteGap(gap, now)
	l.trend.noteCheck(l.lengthWithUnaccepted(), gap, now)
	l.lastCheck = now
	l.turnsBefore, l.turnsNow = l.turnsNow, 0

	if l.queue.length() == 0 || !l.trend.isOverloaded(l.queue.length(), l.queue.oldest().since, now) {
		return
	}

	for _, w := range l.queue.overdue(now) {
		l.refuse(w)
	}
}

// lengthWithUnaccepted is 0 if nobody waits for a turn, as during an election. The caller holds mu.
func (l *Line) lengthWithUnaccepted() int {
	if l.queue.length() == 0 {
		return 0
	}
	return l.queue.length() + l.unaccepted
}

// Close stops the timer, and logs the refusals that no summary has had yet.
func (l *Line) Close() {
	l.mu.Lock()
	l.closed = true
	if l.timer != nil {
		l.timer.Stop()
	}

	last := l.summary
	l.summary = summary{}
	l.mu.Unlock()

	last.writeTo(l.log, time.Now())
}
