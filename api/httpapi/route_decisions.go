package httpapi

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
)

func settleRoute() route {
	return ifUnchanged("Nothing is stored if the question has had a decision since, or has another verdict or other values.", plainSettleRoute())
}

func plainSettleRoute() route {
	return accept(v1.MaxAssertBytes, bodyDecoder(assertion.DecodeSettleJSON), route{
		path: "/v1/decisions", access: auth.Review, scope: checkedWhenStored,
		id: "settle", tag: tagKnowledge, summary: "Settle a question, or reopen it",
		description: "Every answer to the question shows the decision first, together with the lens's own winner. Without `value` the question is open again. `by` is free text; answers show the API key of the request next to it, as `authority`. " +
			"With `last_decision`, the decision is refused if the question's last one is another when the log entry is applied. " +
			"`value` and `also` are the whole answer. If the predicate has many values, they are accepted or denied, earlier decisions on other values stay, and the rest is judged by the evidence. " +
			"With `valid_until`, which must lie in the future, the question is open again from then on. A decision on a list cannot end. " +
			"The header `X-Verbatim: true` stores a decision from an export as it is.",
		body:  entryBody("SettlementContent", `{"subject": "Semaglutide", "predicate": "nausea_rate", "value": {"type": "Number", "value": 20.3}, "reason": "the label applies to the population that we treat"}`),
		codes: []string{assertion.CodeSubjectInvalid, assertion.CodePredicateInvalid, assertion.CodeObjectInvalid, assertion.CodeNumberNotFinite, v1.CodeFormatTooLow, v1.CodeDecisionOutdated},
	})
}

// decideSeveral completes the route of a write of conditional decisions.
func decideSeveral(store func(*Server, *call) (*v1.DecidedResponse, error), r route) route {
	one := plainSettleRoute()
	r.method, r.access, r.scope, r.tag = one.method, one.access, one.scope, one.tag
	r.codes = append(r.codes, slices.DeleteFunc(one.codes, func(code string) bool { return code == v1.CodeDecisionOutdated })...)
	r.answers = []answerDoc{{http.StatusOK, "What became of each decision.", v1.MediaJSON, "DecidedResponse"}}
	r.handler = func(s *Server, c *call) error {
		if err := c.ready(); err != nil {
			return err
		}
		answer, err := store(s, c)
		c.showQuota()
		if err != nil {
			return err
		}
		setIndex(c, answer.Index)
		return s.ok(c, answer)
	}
	return r
}

func settleAllRoute() route {
	r := decideSeveral(func(s *Server, c *call) (*v1.DecidedResponse, error) {
		body, err := jsonBody(c, assertion.MaxSettlementsBytes)
		if err != nil {
			return nil, err
		}
		decisions, err := assertion.DecodeSettlementsJSON(body)
		if err != nil {
			return nil, err
		}
		return s.writer.SettleAll(c.Request().Context(), c.writeRequest(), decisions)
	}, route{
		path: "/v1/decisions/batch", id: "settleAll", summary: "Make several decisions together",
		description: "Each is an ordinary decision with `last_decision`. Those whose condition fails are left out, and the others are stored in one log entry.",
		body:        entryBody("SettleAllRequest", `{"reason": "the label applies", "decisions": [{"subject": "Semaglutide", "predicate": "nausea_rate", "value": {"type": "Number", "value": 20.3}, "last_decision": 0}]}`),
	})
	return ifUnchanged("A question is left out if it has had a decision since, or has another verdict or other values.", r)
}

func undoDecisionRoute() route {
	return decideSeveral(func(s *Server, c *call) (*v1.DecidedResponse, error) {
		var undo v1.UndoDecisionRequest
		if err := strictBodyWithin(c, assertion.MaxJSONBytes, &undo); err != nil {
			return nil, err
		}
		return s.writer.UndoDecision(c.Request().Context(), c.writeRequest(), &undo)
	}, route{
		path: "/v1/decisions/undo", id: "undoDecision", summary: "Undo a decision, and those that were made together with it",
		description: "Each question gets back the decision that stood before, or is reopened. A question on which somebody has decided since is left as it is.",
		body:        entryBody("UndoDecisionRequest", `{"subject": "Semaglutide", "predicate": "nausea_rate", "log_index": 7, "reason": "the wrong population"}`),
		codes:       []string{v1.CodeTargetNotFound},
	})
}

func decisionHistoryRoute() route {
	return readRoute(parseDecisionHistory, query.Reader.DecisionHistory, route{
		path: "/v1/decisions/history", access: auth.Read, scope: optionalPrefix, endpoint: "decisions",
		weight: smallWeight, subjects: namesSubject,
		id: "decisionHistory", tag: tagKnowledge, summary: "Who decided what: every decision and reopening, newest first",
		params: slices.Concat(disputeParams()[:2], []paramDoc{
			{in: inQuery, name: "by", schema: `{"type":"string"}`, description: "A part of `by` or `authority`, in any letter case."},
			{in: inQuery, name: "since", schema: `{"type":"string"}`, description: "Only those stored from then on: Unix seconds after `@`, RFC 3339, a date, a month or a year."},
			{in: inQuery, name: "until", schema: `{"type":"string"}`, description: "Only those stored by then. " + endForms},
			endsBeforeParam(),
			{in: inQuery, name: "log_index", schema: `{"type":"integer","minimum":1,"maximum":9007199254740991}`, description: "Only those of this log entry."},
			{in: inQuery, name: "grouped", schema: `{"type":"boolean","default":false}`, example: "false", description: "Lists only one of the decisions that were made together."},
			cursorParam(),
		}, listParams()),
		answers: []answerDoc{{http.StatusOK, "A page of the history.", v1.MediaJSON, "DecisionHistoryResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseDecisionHistory(c *call) query.DecisionHistoryRequest {
	q := &c.query
	req := query.DecisionHistoryRequest{Filter: q.selection(), By: q.Get("by"), LogIndex: uint64(q.number("log_index", 0, 1, 1<<53-1)),
		EndsBefore: q.endsBefore(), Grouped: q.flag("grouped", false), Before: cursor(q, v1.ParsePosition), Limit: q.limit()}
	if q.Has("since") {
		req.Since = q.start("since")
	}
	if until, _ := q.end("until"); until != nil {
		req.Until = max(*until, 1)
	}
	return req
}

func decisionPreviewRoute() route {
	parse := func(c *call) disputes.DecisionPreviewRequest {
		q := &c.query
		req := disputes.DecisionPreviewRequest{Filter: q.selection(), Limit: q.number("limit", assertion.MaxSettlements, 1, assertion.MaxSettlements)}
		if prefer := q.hash("prefer"); prefer != nil {
			req.Prefer = *prefer
		} else {
			q.refuse(missing("prefer", "give the hash of the source to prefer"))
		}
		return req
	}
	return readRouteWithTracker(parse, (*disputes.Tracker).DecisionPreview, route{
		path: "/v1/decisions/preview", access: auth.Read, scope: conflictsRoute().scope, endpoint: "conflicts",
		subjects: namesSubject,
		id:       "decisionPreview", tag: tagKnowledge, summary: "What preferring a source would decide",
		description: "Proposes to settle each disputed or tied question on the value that a source gives, and says which are left out and why. Nothing is stored: send the decisions to POST /v1/decisions/batch.",
		params: append(disputeParams(),
			paramDoc{in: inQuery, name: "prefer", schema: hashSchema, required: true, example: exampleStep().Source.String(), description: "The hash of the source."},
			paramDoc{in: inQuery, name: "limit", schema: `{"type":"integer","minimum":1,"maximum":1000,"default":1000}`, description: "The most decisions to propose."}),
		answers: []answerDoc{{http.StatusOK, "The preview.", v1.MediaJSON, "DecisionPreviewResponse"}},
		codes:   []string{assertion.CodeHashInvalid},
	})
}

func decisionsRoute() route {
	return readRoute(parseDecisions, query.Reader.Decisions, route{
		path: "/v1/decisions", access: auth.Read, scope: keptByReader, endpoint: "decisions",
		weight: smallWeight,
		id:     "decisions", tag: tagKnowledge, summary: "The questions that are settled",
		params: slices.Concat(listParams(), []paramDoc{
			endsBeforeParam(),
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
	req := query.DecisionsRequest{Limit: q.limit(), Paged: q.Has("cursor"), EndsBefore: q.endsBefore(),
		After: assertion.Question{Subject: q.Get("after_subject"), Predicate: q.Get("after_predicate")}}
	if q.Get("cursor") != "" {
		req.After = cursor(q, query.ParseDecisionCursor)
	}
	return req
}

func endsBeforeParam() paramDoc {
	return paramDoc{in: inQuery, name: "ends_before", schema: `{"type":"string"}`,
		description: "Only the decisions whose `valid_until` is this time or earlier: Unix seconds, RFC 3339, or a date or a month, which means its beginning in UTC."}
}

func (q *queryString) endsBefore() *uint64 {
	if !q.Has("ends_before") {
		return nil
	}
	return new(q.start("ends_before"))
}
