package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func settleRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeSettlementJSON), route{
		path: "/v1/decisions", access: auth.Review, scope: checkedWhenStored,
		id: "settle", tag: tagKnowledge, summary: "Settle a question, or reopen it",
		description: "Every answer to the question shows the decision first, together with the lens's own winner. Without `value` the question is open again. `by` is free text; answers show the API key of the request next to it, as `authority`.",
		body:        entryBody("SettlementContent", `{"subject": "Semaglutide", "predicate": "nausea_rate", "value": {"type": "Number", "value": 20.3}, "reason": "the label applies to the population that we treat"}`),
		codes:       []string{assertion.CodeSubjectInvalid, assertion.CodePredicateInvalid, assertion.CodeObjectInvalid, assertion.CodeNumberNotFinite, v1.CodeFormatTooLow},
	})
}

func decisionsRoute() route {
	return read(parseDecisions, query.Reader.Decisions, route{
		path: "/v1/decisions", access: auth.Read, endpoint: "decisions",
		id: "decisions", tag: tagKnowledge, summary: "The questions that are settled",
		params: slices.Concat(listParams(), []paramDoc{
			{in: inQuery, name: "after_subject", schema: `{"type":"string"}`, example: "Semaglutide", description: "With after_predicate: lists those after this question."},
			{in: inQuery, name: "after_predicate", schema: `{"type":"string"}`, example: "nausea_rate", description: "With after_subject."},
			{in: inQuery, name: "cursor", schema: `{"type":"string"}`,
				description: "`next_cursor` of the page before, or empty for the first page. With it, a page of large decisions is shorter than `limit`; without it, only the last page is."},
		}),
		answers: []answerDoc{{http.StatusOK, "The decisions in the order of their questions.", v1.MediaJSON, "DecisionsResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseDecisions(c *call) query.DecisionsRequest {
	q := &c.query
	req := query.DecisionsRequest{Limit: q.limit(), Paged: q.Has("cursor"),
		After: assertion.Question{Subject: q.Get("after_subject"), Predicate: q.Get("after_predicate")}}
	if q.Get("cursor") != "" {
		req.After = cursor(q, query.ParseDecisionCursor)
	}
	return req
}
