package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
)

// readRoute completes the route of a read. parse makes the request from the parameters, and a function of
// query or of one of its parts answers it from a state that is as fresh as the client demands.
// A mistake of the client is reported before anything waits.
func readRoute[Request, Response any](parse func(*call) Request, answer func(query.Reader, Request) (Response, error), r route) route {
	return readRouteWithTracker(parse, func(_ *disputes.Tracker, reader query.Reader, request Request) (Response, error) {
		return answer(reader, request)
	}, r)
}

// readRouteWithTracker is like readRoute, but also passes answer the server's disputes.Tracker.
func readRouteWithTracker[Request, Response any](parse func(*call) Request, answer func(*disputes.Tracker, query.Reader, Request) (Response, error), r route) route {
	r.method = cmp.Or(r.method, http.MethodGet)
	r.params = append(r.params, consistencyParams()...)
	r.codes = append(r.codes, readCodes()...)
	r.handler = func(s *Server, c *call) error {
		options, request := s.readOptions(c), parse(c)
		if c.query.err != nil {
			return c.query.err
		}
		options.Endpoint, options.Consistency.After = r.endpoint, c.after
		result, err := query.Run(c.waitContext(), s.engine, options, func(reader query.Reader, request Request) (Response, error) {
			return answer(s.tracker, reader, request)
		}, request)
		if err != nil {
			return err
		}
		return answerRead(c, options, result)
	}
	return r
}

// noParameters is the parser of a read that takes none.
func noParameters(*call) struct{} { return struct{}{} }

// readOptions reads the parameters that all reads share.
func (s *Server) readOptions(c *call) query.Options {
	return query.Options{Consistency: c.query.consistency(), At: c.query.decayTime(s.now()), Scope: c.scope, Own: c.ownSources(), Audited: s.audited(c), Throttle: c.newShare(), Turn: c}
}

// answerRead sends the result of a read, and records it if it is audited.
func answerRead[Response any](c *call, o query.Options, result query.Result[Response]) error {
	c.citesAll = o.Audited && query.CitesAll(result.Response)
	if err := c.server.beginRead(c, result.Index, o.Consistency.Level, result.Claims); err != nil {
		return err
	}
	return c.server.ok(c, handOver(c.Request().Context(), result.Response))
}

// beginRead records a read if it is audited, and sets the headers that describe its state.
func (s *Server) beginRead(c *call, index uint64, level cluster.Level, claims []assertion.Hash) error {
	if err := s.auditRead(c, index, level, claims); err != nil {
		return err
	}
	setState(c, index, level)
	return nil
}

// setState sets the headers that describe the state of a read.
func setState(c *call, index uint64, level cluster.Level) {
	setIndex(c, index)
	c.Response().Header()[v1.HeaderConsistency] = []string{level.String()}
}

// consistency reads what a read demands of the state.
func (q *queryString) consistency() (c cluster.Consistency) {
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
	if at, present := q.end("known_at"); !present {
		c.KnownAt = at
	}
	c.Receipt = q.flag("receipt", false)
	return c
}

// maxMaxStale bounds max_stale: beyond it a bounded read is a local one.
const maxMaxStale = time.Hour

// maxStale reads seconds ("5", "0.25") or a duration with units ("500ms").
func (q *queryString) maxStale() time.Duration {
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
func (q *queryString) decayTime(now uint64) uint64 {
	if at := q.asOf(); at != nil {
		return *at
	}
	if at, _ := q.end("known_at"); at != nil {
		return *at
	}
	return now
}

// endForms describes what queryString.end reads.
const endForms = "Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present if that is sooner."

// pastParams choose a past state.
func pastParams() []paramDoc {
	return []paramDoc{
		{in: inQuery, name: "as_of", schema: `{"type":"string"}`,
			description: "Only what was claimed, voted, corrected and settled by then, with confidences decayed to then. " +
				"A time in the future applies the periods of validity of that time. Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its end in UTC, or the present for the current one."},
		{in: inQuery, name: "known_at", schema: `{"type":"string"}`,
			description: "The state as it was committed by then. For a time that has passed, the answer never changes, but its history may expire. " + endForms},
	}
}

type handOverKey struct{}

// HandOver returns a context in which an in-process GET /v1/query stores its answer in
// into, and sends an empty object. For a thousand claims, encoding and decoding the JSON
// costs more than finding the answer. Everything else about the request is unchanged.
func (s *Server) HandOver(ctx context.Context, into *v1.QueryResponse) context.Context {
	return context.WithValue(ctx, handOverKey{}, into)
}

// handOver returns what is left to send of a body.
func handOver(ctx context.Context, body any) any {
	into, wanted := ctx.Value(handOverKey{}).(*v1.QueryResponse)
	if answer, ok := body.(*v1.QueryResponse); ok && wanted {
		*into = *answer
		return struct{}{}
	}
	return body
}
