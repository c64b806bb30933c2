package client

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

const (
	feedPath  = "/v1/feed"
	watchPath = "/v1/watch"
)

// Feed returns one page of changes after a position of the log, "" for its
// beginning. A position that a restore has lost is refused with v1.CodeHistoryMismatch.
func (c *Client) Feed(ctx context.Context, after string, limit int, want Consistency) (*v1.FeedResponse, error) {
	v := c.values(Query{Limit: limit, Consistency: want})
	if after != "" {
		v.Set("after", after)
	}
	return get[v1.FeedResponse](ctx, c, feedPath, v)
}

// Change is one event of a watch; Event or Resolution is set.
type Change struct {
	// Position is the place in the log to resume after.
	Position string
	// ClusterID is the cluster that Position belongs to.
	ClusterID  string
	Event      *v1.Event
	Resolution *v1.ResolutionChange
}

// Watch follows the log after a position, "" for now, until ctx ends or the
// caller stops. It goes on at another node when one is lost, cut off or far behind, and
// misses and repeats nothing. With q.Lens it yields the answer to the question and then
// its changes only; else the claims that q selects, or without a selection every
// change. Set q.AllEvents to learn when a selected claim stops counting.
// An error that another try would not resolve ends it. If it fails for another reason for three seconds,
// such as too many watches or no connection, it logs one warning and keeps trying.
//
// A restore ends it with v1.CodeHistoryMismatch, and so does a position that a restore has lost.
// It passes nodes of another database by, and ends in the same way if no other nodes answer all its attempts.
func (c *Client) Watch(ctx context.Context, after string, q Query) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		after, cluster := after, q.ClusterID
		if after == "" { // a node that is asked after a failure must not begin later
			now, err := c.now(ctx, q.Subject)
			if err != nil {
				yield(Change{}, err)
				return
			}
			after, cluster = strconv.FormatUint(now.index, 10), cmp.Or(cluster, now.cluster)
		}
		v := c.values(q)
		for _, name := range []string{"consistency", "max_stale", "min_index", "cluster_id", "limit", "cursor", "explain", "receipt", "as_of", "known_at"} {
			v.Del(name) // a watch has no use for them
		}
		if q.AllEvents {
			v.Set("events", "all")
		} else if q.Lens == "" { // claims are told under the name that they state
			v.Del("aliases")
		}
		w := &watch{client: c, query: v, after: after, cluster: cluster, yield: yield, workedAt: time.Now()}
		w.run(ctx)
	}
}

// now returns where a watch "from now" begins. That is the index of a node, which needs no
// leader, unless the node is still starting or is behind what this client has seen. Then a
// linearizable read decides. It names the watch's subject, as a key with a scope must.
func (c *Client) now(ctx context.Context, subject string) (logPosition, error) {
	health, err := get[v1.Health](ctx, c, "/v1/health", nil)
	if err != nil {
		return logPosition{}, err
	}
	behind := c.readYourWrites && c.seen.in(health.ClusterID).index > health.Index
	if health.Index > 0 && health.Status != v1.HealthRecovering && !behind {
		return logPosition{health.ClusterID, health.Index}, nil
	}
	query := url.Values{"limit": {"1"}}
	if subject != "" {
		query.Set("subject", subject)
	}
	var answer opened
	if err := c.do(ctx, call{method: http.MethodGet, path: "/v1/query", query: query}, &answer); err != nil {
		return logPosition{}, err
	}
	_ = answer.Body.Close() // only its headers matter
	return logPositionOf(answer.Header), nil
}

// run connects again and again, at the pace of any other request that is retried.
func (w *watch) run(ctx context.Context) {
	c := w.client
	var asked time.Duration // longest Retry-After since the last pause
	failures, pauses := 0, 0
	served := time.Now()
	round := firstRound{left: len(c.endpoints)}
	for at := int(c.preferred.Load()); ctx.Err() == nil; {
		err := w.stream(ctx, c.endpoints[at%len(c.endpoints)])
		if w.stopped || ctx.Err() != nil {
			return
		}
		if failure := round.hopeless(err); failure != nil {
			w.yield(Change{}, failure)
			return
		}
		if failure := w.noteOtherDatabase(err); failure != nil {
			w.yield(Change{}, failure)
			return
		}
		next := outlook(err)
		switch {
		case err == nil: // a node has served it for a while
			failures, pauses, served = 0, 0, time.Now()
		case next.again:
			failures++
		default:
			w.yield(Change{}, err)
			return
		}
		w.warnIfFailing(ctx, err)

		asked = max(asked, next.after)
		if !next.limited {
			at++
		}
		if next.limited || failures%len(c.endpoints) == 0 {
			pauses++
			pause := max(backoff(pauses), asked)
			c.announcePause(served, pause, err)
			_ = c.pause(ctx, pause) // ends early with ctx, which the loop asks next
			asked = 0
		}
	}
}

// watch is a watch over as many connections as it takes.
type watch struct {
	client  *Client
	query   url.Values
	after   string
	cluster string // that after belongs to, "" if that is not known yet
	last    *v1.Outcome
	yield   func(Change, error) bool
	stopped bool
	// refusals counts the connections in a row that another database has refused.
	refusals int

	workedAt time.Time   // when it began, or when the last connection ended that has worked
	warned   atomic.Bool // of the failures since then
	// endedWithoutError says so of the previous connection.
	endedWithoutError bool
}

// noteOtherDatabase takes the error with which a connection has ended. It returns the watch's own error once the
// database seems to be replaced.
func (w *watch) noteOtherDatabase(err error) error {
	refusal, ok := errors.AsType[*Error](err)
	if !ok || refusal.Code != v1.CodeOtherDatabase {
		w.refusals = 0
		return nil
	}

	w.refusals++
	if w.refusals < max(w.client.attempts, len(w.client.endpoints)) {
		return nil
	}
	return lostPosition(refusal)
}

// quietFailure is how long a watch may fail without a warning. An ordinary failover is shorter.
const quietFailure = 3 * time.Second

// warnIfFailing takes the error with which a connection has ended, and warns once if the watch keeps failing.
func (w *watch) warnIfFailing(ctx context.Context, err error) {
	w.endedWithoutError = err == nil
	if time.Since(w.workedAt) > quietFailure {
		w.warn(ctx, cmp.Or(err, errStreamEnded))
	}
}

var errStreamEnded = errors.New("its connections end at once")

func (w *watch) warn(ctx context.Context, reason error) {
	if w.warned.CompareAndSwap(false, true) {
		w.client.warnings.log(ctx, "a watch of StemeDB keeps failing, and gets no changes until a retry succeeds", "reason", reason)
	}
}

// silence is how long a connection may say nothing, not even a comment, which a
// node sends every 15 seconds, before another one is tried.
const silence = 45 * time.Second

// stream reads one connection until it ends.
func (w *watch) stream(ctx context.Context, endpoint string) error {
	ctx, pulse := listen(ctx, w.client.patience(ctx, call{}), nil)
	defer pulse.end()
	w.query.Set("after", w.after)
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, endpoint+watchPath+"?"+w.query.Encode(), nil)
	if err != nil {
		return err
	}
	if w.client.apiKey != "" {
		r.Header.Set("X-API-Key", w.client.apiKey)
	}
	if w.cluster != "" {
		r.Header.Set(v1.HeaderCluster, w.cluster)
	}
	w.client.database.addTo(r)
	passTrace(r)

	hanging := time.AfterFunc(quietFailure, func() { w.warn(ctx, fmt.Errorf("%w from %s", ErrUnreachable, endpoint)) })
	resp, err := w.client.http.Do(r)
	hanging.Stop()
	if err != nil {
		return w.client.noAnswer(endpoint, pulse.why(err))
	}
	w.client.database.note(watchPath, resp)
	resp.Body = pulse.leave(resp.Body, silence)
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		body, err := readAnswer(resp)
		if err != nil {
			return w.client.noAnswer(endpoint, err)
		}
		return w.client.explainRefusal(ctx, problemOf(endpoint, resp, body), resp.Header)
	}
	w.cluster = cmp.Or(w.cluster, resp.Header.Get(v1.HeaderCluster))

	// A connection has worked if it has brought an event, or has lasted. One that just ends is a failure the second time.
	opened, hasEvent := time.Now(), false
	err = readEvents(resp.Body, func(change Change) bool {
		hasEvent = true
		return w.take(change)
	})
	if hasEvent || time.Since(opened) >= quietFailure || err == nil && !w.endedWithoutError {
		w.workedAt = time.Now()
		w.warned.Store(false)
	}
	return err
}

// take hands on a change. The answer that a new connection begins with is one
// only if it differs from the last.
func (w *watch) take(change Change) bool {
	w.after, change.ClusterID = change.Position, w.cluster
	if r := change.Resolution; r != nil {
		if r.First && w.last != nil {
			if w.last.SameAnswer(&r.After) {
				return true
			}
			r.First, r.Before = false, w.last
		}
		w.last = &r.After
	}
	w.stopped = !w.yield(change, nil)
	return !w.stopped
}

// readEvents reads server-sent events until the stream ends, which is no error:
// the reader connects again.
func readEvents(r io.Reader, take func(Change) bool) error {
	var id, name, data string
	lines := bufio.NewReader(r)
	for {
		line, err := readEventLine(lines, maxAnswerBytes)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("event of a watch: %w", err)
		}

		field, value, _ := strings.Cut(line, ": ")
		switch field {
		case "id":
			id = value
		case "event":
			name = value
		case "data":
			data = value
		}
		if line != "" || name == "" {
			continue
		}
		change, err := readChange(id, name, data)
		if err != nil {
			return err
		}
		if !take(change) {
			return nil
		}
		name, data = "", ""
	}
}

// readEventLine returns the next line of up to limit bytes. It returns io.EOF however the connection has ended.
func readEventLine(r *bufio.Reader, limit int) (string, error) {
	var line strings.Builder
	for {
		part, more, err := r.ReadLine()
		if err != nil {
			return "", io.EOF
		}
		if line.Len()+len(part) > limit {
			return "", errAnswerTooLarge
		}

		line.Write(part)
		if !more {
			return line.String(), nil
		}
	}
}

func readChange(id, name, data string) (change Change, err error) {
	change.Position = id
	switch name {
	case v1.WatchEvent:
		change.Event = new(v1.Event)
		err = json.Unmarshal([]byte(data), change.Event)
	case v1.WatchResolution:
		change.Resolution = new(v1.ResolutionChange)
		err = json.Unmarshal([]byte(data), change.Resolution)
	case v1.WatchProblem:
		var problem v1.Problem
		if err = json.Unmarshal([]byte(data), &problem); err == nil {
			return change, &Error{Problem: problem}
		}
	}
	if err != nil {
		err = fmt.Errorf("event %s of a watch: %w", name, err)
	}
	return change, err
}
