package httpapi

import (
	"fmt"
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query/review"
)

func decisionReportRoute() route {
	parse := func(c *call) review.Request {
		q := &c.query
		req := review.Request{Limit: q.number("limit", review.DefaultDecisions, 1, review.MaxDecisions), Preview: q.flag("preview", true)}
		req.Prefer, req.Predicates = q.hash("prefer"), q.terms("prefer_for", review.MaxAsked)
		if q.Has("prefer") != q.Has("prefer_for") {
			q.refuse(missing("prefer", "give both prefer and prefer_for, or neither"))
		}
		return req
	}
	return readRouteWithTracker(parse, review.Report, route{
		path: "/v1/decisions/report", access: auth.Read, scope: keptByReader, endpoint: "decisions",
		citesAll: ifChecked,
		id:       "decisionReport", tag: tagKnowledge, summary: "How lenses and sources would have done on the decisions",
		description: "Counts the wins and losses of each lens, and of each source for each predicate, and offers the best as standing rules. " +
			"A source that has not been tested on answers like those that it would overturn is a candidate instead, with the questions to decide next. " +
			"Nothing is stored: to accept an offer, send its descriptions to PATCH /v1/predicates.",
		params: []paramDoc{
			{in: inQuery, name: "limit", schema: fmt.Sprintf(`{"type":"integer","minimum":1,"maximum":%d,"default":%d}`, review.MaxDecisions, review.DefaultDecisions),
				description: "How many of the newest decisions and reopenings are read."},
			{in: inQuery, name: "preview", schema: `{"type":"boolean","default":true}`, description: "With false, the offers have no preview, which is faster."},
			{in: inQuery, name: "prefer", schema: hashSchema, description: "With `prefer_for`: the report has no scores, but the offers to prefer this source, with their previews."},
			{in: inQuery, name: "prefer_for", schema: termsSchema(0, review.MaxAsked), repeated: true,
				description: "A predicate for which to offer that. May be repeated."},
		},
		answers: []answerDoc{{http.StatusOK, "The report.", v1.MediaJSON, "DecisionReport"}},
	})
}
