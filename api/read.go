package api

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"

	"go.opentelemetry.io/otel/attribute"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// readPlan is a read that has been understood and waits for its view.
type readPlan func(r reader) (any, error)

// read completes the route of a read, which plan understands: it is answered from
// a view of the consistency that the request demands. What the client got wrong is
// told before anything waits.
func read(plan func(c *call) readPlan, r route) route {
	r.method = http.MethodGet
	r.params = append(r.params, consistencyParams()...)
	r.codes = append(r.codes, readCodes()...)
	r.handler = func(s *Server, c *call) error {
		demand, at, run := c.query.consistency(), c.query.decayTime(s.now()), plan(c)
		if c.query.err != nil {
			return c.query.err
		}
		if err := c.ready(); err != nil {
			return err
		}
		demand.After = c.after
		view, err := c.store.Read(c.bounded(), demand)
		if err != nil {
			return err
		}
		from := reader{ctx: c.bounded(), server: s, view: view, at: at, known: demand.KnownAt, scope: c.subjectScope()}
		body, index, claims, err := s.runPlan(c, r.endpoint, from, run)
		if err != nil {
			return err
		}
		return s.answerRead(c, body, index, demand.Level, claims)
	}
	return r
}

// answerRead answers a read, and records one that is audited.
func (s *Server) answerRead(c *call, body any, index uint64, level cluster.Level, claims []assertion.Hash) error {
	if err := s.record(c, index, level, claims); err != nil {
		return err
	}
	setIndex(c, index)
	c.Response().Header()[v1.HeaderConsistency] = []string{level.String()}
	return s.ok(c, handOver(c.Request().Context(), body))
}

// runPlan runs a plan on its view, in a span of its own, and closes the view. The
// body holds nothing of it any more. For an audited read it names the claims behind
// the answer.
func (s *Server) runPlan(c *call, endpoint string, r reader, plan readPlan) (body any, index uint64, claims []assertion.Hash, err error) {
	if x := s.search.Load(); x != nil {
		x.NoteRead()
	}
	ctx, span := s.span(c, "resolve")
	defer func() {
		err = errors.Join(err, r.view.Close())
		endPart(span, err)
	}()
	if span.IsRecording() {
		span.SetAttributes(attribute.String("stemedb.endpoint", endpoint))
		r.view = tracedView{r.view, ctx, s.tracer}
	}
	if body, err = plan(r); err == nil && s.audited(c) {
		claims, err = r.answering(body, &c.query)
	}
	return body, r.index(), claims, err
}

// reader is one read on its view.
type reader struct {
	ctx    context.Context
	server *Server
	view   View
	at     uint64  // the time that confidences decay to, unix seconds
	known  *uint64 // the time whose knowledge the view shows; nil is now
	scope  string  // what the subjects of the request's key begin with
}

// index is the log index of the view.
func (r reader) index() uint64 { return r.view.Applied().Index }

// consistency reads what a read demands of the state.
func (q *query) consistency() (c cluster.Consistency) {
	switch level := q.Get("consistency"); {
	case !q.Has("consistency"), level == cluster.Linearizable.String():
	case level == cluster.Bounded.String():
		c.Level = cluster.Bounded
		if !q.Has("max_stale") {
			q.refuse(missing("max_stale", "consistency=bounded needs max_stale, in seconds or as in 500ms"))
		}
	case level == cluster.Local.String():
		c.Level = cluster.Local
	default:
		q.refuse(fault.Invalid("consistency", fmt.Sprintf("%.40q is no consistency", level), "use linearizable, bounded or local"))
	}
	if q.Has("max_stale") {
		if c.Level != cluster.Bounded {
			q.refuse(fault.Invalid("max_stale", "only consistency=bounded takes it", "add consistency=bounded, or remove max_stale"))
		}
		c.MaxStale = q.maxStale()
	}
	if q.Has("min_index") {
		var err error
		if c.MinIndex, err = strconv.ParseUint(q.Get("min_index"), 10, 64); err != nil {
			q.refuse(fault.Invalid("min_index", "not a log index", "give the index of an earlier answer"))
		}
	}
	c.KnownAt = q.instant("known_at")
	c.Receipt = q.flag("receipt", false)
	return c
}

// maxMaxStale bounds max_stale: beyond it a bounded read is a local one.
const maxMaxStale = time.Hour

// maxStale reads seconds ("5", "0.25") or a duration with units ("500ms").
func (q *query) maxStale() time.Duration {
	stale, err := time.ParseDuration(q.Get("max_stale"))
	if seconds, notSeconds := strconv.ParseFloat(q.Get("max_stale"), 64); notSeconds == nil {
		if math.IsNaN(seconds) || math.Abs(seconds) > maxMaxStale.Seconds() {
			err = strconv.ErrRange
		} else {
			stale, err = time.Duration(seconds*float64(time.Second)), nil
		}
	}
	if err != nil || stale <= 0 || stale > maxMaxStale {
		q.refuse(fault.Invalid("max_stale", fmt.Sprintf("not a time above 0 and up to %s", maxMaxStale), "give seconds, or a duration as in 500ms"))
	}
	return stale
}

func consistencyParams() []paramDoc {
	return []paramDoc{
		{in: inQuery, name: "consistency", schema: `{"type":"string","enum":["linearizable","bounded","local"],"default":"linearizable"}`, example: "linearizable",
			description: "linearizable sees every acknowledged write, bounded those older than `max_stale`, local what this node has applied."},
		{in: inQuery, name: "max_stale", schema: `{"type":"string"}`,
			description: "With bounded: seconds, or a duration such as 500ms; at most an hour."},
		{in: inQuery, name: "min_index", schema: `{"type":"integer","minimum":0}`,
			description: "Waits until the node has applied this log index; send the index of your write to read it back."},
		clusterIDParam(),
	}
}

// decayTime is the time that confidences decay to: as_of, else known_at, else
// now.
func (q *query) decayTime(now uint64) uint64 {
	for _, name := range []string{"as_of", "known_at"} {
		if at := q.instant(name); at != nil {
			return *at
		}
	}
	return now
}

// pastParams choose a past state.
func pastParams() []paramDoc {
	return []paramDoc{
		{in: inQuery, name: "as_of", schema: `{"type":"string"}`,
			description: "Unix seconds or RFC 3339: only claims and votes made by then, confidences decayed to then."},
		{in: inQuery, name: "known_at", schema: `{"type":"string"}`,
			description: "Unix seconds or RFC 3339: the state as it was committed by then. The answer never changes later."},
	}
}
