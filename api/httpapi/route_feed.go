package httpapi

import (
	"math"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
)

func feedRoute() route {
	return readRoute(parseFeed, changes.Feed, route{
		path: "/v1/feed", access: auth.Read, scope: keptByReader, endpoint: "feed",
		weight: smallWeight,
		id:     "feed", tag: tagHistory, summary: "Every change, in the order of the log",
		description: "The feed is the same on every node: what continues from `next`, here or elsewhere, misses and repeats nothing. A page of large events is shorter than `limit`; continue until a page is empty. A claim that the content defence hides is not in it; its approval is, as an event of the kind `decision`.",
		params: append([]paramDoc{{in: inQuery, name: "after", schema: positionSchema, example: "0", description: "`next` of the page before, or a log index."}, sinceParam()},
			listParams()...),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "FeedResponse"}},
	})
}

func parseFeed(c *call) changes.FeedRequest {
	req := changes.FeedRequest{Limit: c.query.limit(), Since: c.query.since(), TimeLimit: c.workLimit()}
	if c.query.Has("after") {
		req.After = c.query.position(c.query.Get("after"))
		c.after = req.After.Index
	}
	return req
}

func sinceParam() paramDoc {
	return paramDoc{in: inQuery, name: "since", schema: `{"type":"string"}`,
		description: "Unix seconds after `@`, RFC 3339, a date, a month or a year: starts with what was committed at or after then. Instead of `after`."}
}

// since reads the time at which a feed starts, nil if none is given.
func (q *queryString) since() *uint64 {
	if q.Has("since") && q.Has("after") {
		q.refuse(fault.Invalid("since", "after says where to start too", "give since for the first request, and after alone to continue"))
	}
	if !q.Has("since") {
		return nil
	}
	return new(q.start("since"))
}

// position reads the position after which a feed continues.
func (q *queryString) position(text string) assertion.Position {
	p, err := v1.ParsePosition(text)
	if err != nil {
		q.refuse(fault.Invalid("after", err.Error(), "give next of the page before, or the id of the last event"))
	}
	return p
}

const logIndexSchema = `{"type":"integer","minimum":1}`

func diffRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/diff", access: auth.Read, scope: subjectOrAll, handler: (*Server).diff, endpoint: "diff",
		weight: weightBySubject, subjects: namesSubject,
		id: "diff", tag: tagHistory, summary: "What changed between two times",
		description: "Claims that came or were hidden, superseded or retracted, and answers with another winner, status or decision, under a lens. Without an exact subject the questions come in pages of at most `limit`, each with at most 10 added and removed claims.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "subject", schema: nameSchema, example: "Semaglutide", description: "Exact, or a prefix with `*`; by default all."},
			{in: inQuery, name: "predicate", schema: nameSchema, example: "nausea_rate", description: "One predicate; by default all."},
			{in: inQuery, name: "from", schema: `{"type":"string"}`, example: "2026-01-01T00:00:00Z", description: "Unix seconds after `@`, RFC 3339, or a date, a month or a year, which means its start in UTC. It is required, unless `import` or `steps` is given."},
			{in: inQuery, name: "to", schema: `{"type":"string"}`, example: "2026-02-01T00:00:00Z", description: endForms + " With `axis=as_of`, a later day is kept. By default now."},
			{in: inQuery, name: "from_index", schema: logIndexSchema,
				description: "A log index that chooses the earlier state, along known_at. `from` then only says at what time its answers are read."},
			{in: inQuery, name: "to_index", schema: logIndexSchema, description: "Likewise for the later state and `to`. It needs `from_index`."},
			{in: inQuery, name: "axis", schema: `{"type":"string","enum":["known_at","as_of"],"default":"known_at"}`, example: "known_at",
				description: "known_at compares what was known, as_of what was claimed by then, as known now."},
			{in: inQuery, name: "import", schema: hashSchema,
				description: "The id of an import, instead of `from` and `to`, along known_at. The diff then compares the states just before and just after it, on the questions that it touched."},
			{in: inQuery, name: "changed", schema: `{"type":"boolean","default":false}`, example: "true",
				description: "Lists only the questions whose answer changed, and not those on which claims merely came or went."},
			{in: inQuery, name: "steps", schema: `{"type":"boolean","default":false}`, example: "false",
				description: "Gives the timeline of one question in `steps`: each answer that it has had, newest first, with what changed the value or the verdict."},
			lensParamDoc(), cursorParam(),
		}, filterParams(), askParams()[:3], listParams(), consistencyParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "DiffResponse"}},
		codes:   append(readCodes(), v1.CodeUnknownLens, v1.CodeBadCursor, v1.CodeNotFound, v1.CodeLogAhead),
	}
}

func parseDiff(q *queryString, now uint64) changes.DiffRequest {
	d := changes.DiffRequest{Ask: q.askOf(q.selection()), Lens: q.lens(), Cursor: cursor(q, changes.ParseDiffCursor), Axis: changes.AxisKnown}
	if q.Has("cursor") && !d.Paged() {
		q.refuse(cluster.ErrBadCursor)
	}
	d.Limit, d.OnlyChanged = q.limit(), q.flag("changed", false)
	d.FromIndex, d.ToIndex = diffIndexes(q)
	d.Import = q.hash("import")
	if d.Import != nil {
		if q.Has("from") || q.Has("to") || q.Has("axis") && q.Get("axis") != changes.AxisKnown { // generated clients send the default
			q.refuse(fault.Invalid("import", "it says which states to compare, as from, to and axis do", "leave those out"))
		}
		return d
	}
	d.From = q.start("from")
	d.To, d.ToPresent = diffEnd(q, d.From, now)
	d.ToPresent = d.ToPresent && d.ToIndex == 0
	if q.Get("axis") == changes.AxisAsOf {
		if from := q.span("from"); from != nil {
			d.From = from.Before()
		}
		if to := q.answerTime("to"); to != nil {
			d.To = *to
		}
		d.Ahead = d.To > now
	}
	if d.From > d.To && d.FromIndex == 0 {
		q.refuse(fault.Invalid("from", "later than to", "exchange them"))
	}
	if q.Has("axis") {
		d.Axis = q.Get("axis")
	}
	if d.Axis != changes.AxisKnown && d.Axis != changes.AxisAsOf {
		q.refuse(fault.Invalid("axis", "neither known_at nor as_of", "use known_at or as_of"))
	}
	return d
}

// diffIndexes reads the log indexes that choose the states of a diff, which are 0 if times do.
func diffIndexes(q *queryString) (from, to uint64) {
	from, to = uint64(q.number("from_index", 0, 1, math.MaxInt)), uint64(q.number("to_index", 0, 1, math.MaxInt))
	switch {
	case from == 0 && to != 0:
		q.refuse(missing("from_index", "to_index needs from_index"))
	case from != 0 && (q.Has("import") || q.Get("axis") == changes.AxisAsOf || q.flag("steps", false)):
		q.refuse(fault.Invalid("from_index", "it goes neither with import, nor with axis=as_of, nor with steps", "leave it out"))
	case to != 0 && from > to:
		q.refuse(fault.Invalid("from_index", "higher than to_index", "exchange them"))
	}
	return from, to
}

func parseSteps(q *queryString, now uint64) changes.StepsRequest {
	req := changes.StepsRequest{After: cursor(q, changes.ParseStepsCursor)}
	req.Ask, req.Lens, req.Limit = q.askOf(q.selection()), q.lens(), q.limit()
	if req.Paged() || req.Filter.Predicate == "" {
		q.refuse(fault.Invalid("steps", "a timeline is that of one question", "give one subject and one predicate, or leave out steps"))
	}
	if q.Has("import") || q.Has("axis") && q.Get("axis") != changes.AxisKnown {
		q.refuse(fault.Invalid("steps", "a timeline goes by when things were stored", "leave out import and axis"))
	}

	diffIndexes(q) // which refuses them

	if q.Has("from") {
		req.From = q.start("from")
	}
	req.To, req.ToPresent = diffEnd(q, req.From, now)
	if req.From > req.To {
		q.refuse(fault.Invalid("from", "later than to", "exchange them"))
	}
	return req
}

// diffEnd reads the later time of a diff along known_at.
func diffEnd(q *queryString, from, now uint64) (to uint64, present bool) {
	if to, present := q.end("to"); to != nil && !present {
		return *to, false
	}
	return max(now, from), true
}

func (s *Server) steps(c *call) error {
	options, request := s.readOptions(c), parseSteps(&c.query, s.now())
	if c.query.err != nil {
		return c.query.err
	}

	request.TimeLimit = c.workLimit()
	param := "from"
	if request.ToPresent {
		options.Consistency.Since = request.From
	} else {
		param = "to"
		options.Consistency.KnownAt = &request.To // waits until that second is over, and refuses the future
	}

	result, err := query.Run(c.waitContext(), s.engine, options, changes.Steps, request)
	if err != nil {
		return changes.InTimeField(param, err)
	}
	return answerRead(c, options, result)
}

func (s *Server) diff(c *call) error {
	if c.query.flag("steps", false) {
		return s.steps(c)
	}

	options, request := s.readOptions(c), parseDiff(&c.query, s.now())
	if c.query.err != nil {
		return c.query.err
	}
	request.TimeLimit, request.Lists = c.workLimit(), &s.diffLists
	result, err := changes.Diff(c.waitContext(), s.engine, options, request)
	if err != nil {
		return err
	}
	return answerRead(c, options, result)
}
