package api

import (
	"cmp"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/paging"
)

func settleRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeSettlementJSON), route{
		path: "/v1/decisions", access: auth.Admin,
		id: "settle", tag: tagKnowledge, summary: "Settle a question, or reopen it",
		description: "Every answer to the question shows the decision first, beside the lens's own winner. Without `value` the question is open again. `by` is free text; answers show the API key of the request beside it, as `authority`.",
		body:        entryBody("SettlementContent", `{"subject": "Semaglutide", "predicate": "nausea_rate", "value": {"type": "Number", "value": 20.3}, "reason": "the label applies to the population that we treat"}`),
		codes:       []string{assertion.CodeSubjectInvalid, assertion.CodePredicateInvalid, assertion.CodeObjectInvalid, assertion.CodeNumberNotFinite, v1.CodeFormatTooLow},
	})
}

// decide stores a decision, and withdraws those on the same question under its other names,
// which would otherwise outlive it.
func (s *Server) decide(c *call, decision *assertion.Settlement) error {
	var held []settlement
	err := s.viewing(c.bounded(), cluster.Consistency{}, func(v View) error {
		r := reader{ctx: c.bounded(), server: s, view: v, scope: c.subjectScope()}
		a := ask{filter: assertion.Filter{Subject: decision.Subject, Predicate: decision.Predicate}, aliases: true}
		names, _, err := r.entity(a)
		if err != nil {
			return err
		}
		rules, _, err := r.read(a, names)
		if err == nil {
			held, err = r.settlements(names, decision.Predicate, rules.Description)
		}
		return err
	})
	if err != nil {
		return err
	}
	var entries []assertion.Entry
	for _, h := range held {
		if other := h.Entry; other.Subject != decision.Subject || other.Predicate != decision.Predicate {
			entries = append(entries, &assertion.Settlement{Subject: other.Subject, Predicate: other.Predicate, Reason: decision.Reason, By: decision.By})
		}
	}
	if decision.Value == nil && len(entries) > 0 { // the answer tells of one that reopens something
		return s.put(c, entries[0], append(entries[1:], decision)...)
	}
	return s.put(c, decision, entries...)
}

type settlement = *assertion.Recorded[*assertion.Settlement]

// settlements are the decisions that stand on a question, under each name of its subject and predicate.
func (r reader) settlements(subjects []string, predicate string, described *assertion.Predicate) (held []settlement, err error) {
	predicates := namesOf(predicate, described)
	for _, subject := range subjects {
		for _, predicate := range predicates {
			one, err := r.view.Settlement(subject, predicate)
			if err != nil {
				return nil, err
			}
			if one != nil {
				held = append(held, one)
			}
		}
	}
	return held, nil
}

func decisionsRoute() route {
	return read(planDecisions, route{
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

// planDecisions is GET /v1/decisions. Version 0.2 had no cursor here, so its clients can only
// take a short page for the last one. A page therefore ends early only if the request has a cursor.
func planDecisions(c *call) readPlan {
	q := &c.query
	limit, paged := q.limit(), q.Has("cursor")
	after := assertion.Question{Subject: q.Get("after_subject"), Predicate: q.Get("after_predicate")}
	if q.Get("cursor") != "" {
		raw, err := base64.RawURLEncoding.DecodeString(q.Get("cursor"))
		var whole bool
		if after.Subject, after.Predicate, whole = strings.Cut(string(raw), "\x00"); err != nil || !whole {
			q.refuse(cluster.ErrBadCursor)
		}
	}
	return func(r reader) (any, error) {
		out := &v1.DecisionsResponse{Decisions: []v1.SettledQuestion{}, Index: r.index()}
		for budget := paging.NewBudget(limit); ; {
			held, err := r.view.Settlements(after, 1)
			if err != nil || len(held) == 0 {
				return out, err
			}
			if len(out.Decisions) == limit || paged && budget.Full() {
				out.NextCursor = base64.RawURLEncoding.EncodeToString([]byte(after.Subject + "\x00" + after.Predicate))
				return out, nil
			}
			after = assertion.Question{Subject: held[0].Entry.Subject, Predicate: held[0].Entry.Predicate}
			names, err := subjectField.joined(r, after.Subject)
			if err != nil {
				return nil, err
			}
			settled, err := r.settled(&held[0], names)
			if err != nil {
				return nil, err
			}
			out.Decisions = append(out.Decisions, v1.SettledQuestion{Subject: after.Subject, Predicate: after.Predicate, Settled: *settled})
			budget.Add(jsonSize(settled))
		}
	}
}

// settled is a decision as answers show it, given the names that its subject is read under.
func (r reader) settled(held settlement, subjects []string) (*v1.Settled, error) {
	s := held.Entry
	out := &v1.Settled{Value: *s.Value, Reason: s.Reason, By: cmp.Or(s.By, held.Authority), Authority: held.Authority, Evidence: s.Evidence, At: held.Commit.At}
	predicates, _, err := r.predicateNames(s.Predicate)
	if err != nil {
		return nil, err
	}
	for _, subject := range subjects {
		for _, predicate := range predicates {
			since, err := r.view.Since(subject, predicate, held.Commit.Position, maxSince-out.Since)
			if err != nil {
				return nil, err
			}
			out.Since += since
		}
	}
	return out, nil
}
