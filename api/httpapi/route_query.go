package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

func queryRoute() route {
	return readRoute(parseQuery, query.Reader.Query, route{
		path: "/v1/query", access: auth.Read, writeOnly: claimsOfOwnSource, scope: queriedSubject, endpoint: "query",
		weight: weightBySubject, subjects: namesSubject, citesAll: unlessGiven("lens"), searchesToSuggest: true,
		id: "query", tag: tagAnswers, summary: "Claims, and what a lens makes of them",
		description: "Without `lens`: the claims that the filters select, newest first (for a subject prefix by subject, then newest first). With `lens`, subject and predicate must be given exactly; the answer has a `resolution` in addition to the same list, whose claims then carry their `effective_confidence`.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "subject", schema: nameSchema, example: "Semaglutide", description: "Exact, or a prefix that ends in `*`."},
			{in: inQuery, name: "predicate", schema: nameSchema, example: "nausea_rate", description: "Exact."},
			{in: inQuery, name: "lens", schema: `{"type":"string"}`, example: "consensus",
				description: "How to resolve the question: " + strings.Join(lens.Names(), ", ") + "; a filter may stand before another lens, as in epoch,consensus. With `default`, the standing rules of the predicate apply."},
		}, filterParams(), askParams(), receiptParam(), pastParams(), listParams(), []paramDoc{
			{in: inQuery, name: "imported", schema: `{"type":"boolean","default":true}`,
				description: "With false, and without `lens`: leaves out the claims of the signing keys with which sources were imported."},
			{in: inQuery, name: "cursor", schema: `{"type":"string","minLength":1}`, description: "`next_cursor` of the page before, with the same filters."},
		}),
		answers: []answerDoc{{http.StatusOK, "Claims and resolution.", v1.MediaJSON, "QueryResponse"}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeBadCursor},
	})
}

// queriedSubject is subjectOrAll, but the names of agents may be listed too.
func queriedSubject(c *call) error {
	if !c.query.Has("lens") && query.AsksForAgentNames(assertion.Filter{Subject: c.query.Get("subject"), Predicate: c.query.Get("predicate")}) {
		return nil
	}
	return subjectOrAll(c)
}

// withoutLens refuses what only a lens can do. Defaults ask for nothing, and
// generated clients always send them.
func (q *queryString) withoutLens() {
	a := q.askOf(assertion.Filter{})
	for _, p := range []struct {
		name  string
		asked bool
	}{{"tolerance", q.Has("tolerance")}, {"hierarchy", a.Grouping.Hierarchy}, {"explain", a.Explain}, {"receipt", q.flag("receipt", false)}} {
		if p.asked {
			q.refuse(fault.Invalid(p.name, "without lens there is no answer that it bears on", "add lens, or remove it"))
		}
	}
}

func parseQuery(c *call) query.Request {
	q := &c.query
	req := query.Request{Limit: q.limit(), Cursor: q.Get("cursor")}
	if req.Cursor == "" && q.Has("cursor") {
		q.refuse(fault.Invalid("cursor", "empty", "leave it out for the first page"))
	}
	imported := q.flag("imported", true)
	if q.Has("lens") && !imported {
		q.refuse(fault.Invalid("imported", "an answer weighs imported claims too", "remove it, or lens"))
	}
	if q.Has("lens") {
		req.Lens, req.Ask = q.lens(), q.askForReceipt()
		return req
	}
	q.withoutLens()
	req.Filter, req.Aliases = q.selection(), q.flag("aliases", true)
	req.Filter.Unimported = !imported
	req.Filter.OwnSource = q.Has("source_hash") // an import takes all that it finds here for its own
	return req
}

func lensesRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/lenses", access: auth.Read, writeOnly: noValues, scope: noSubject, handler: (*Server).lenses,
		id: "lenses", tag: tagAnswers, summary: "The lenses with their rules and formulas",
		answers: []answerDoc{{http.StatusOK, "Every lens, and what a question may be asked with.", v1.MediaJSON, "LensesResponse"}},
	}
}

// lenses is GET /v1/lenses. It needs no state.
func (s *Server) lenses(c *call) error {
	out := v1.LensesResponse{Parameters: []v1.Parameter{}}
	for _, d := range lens.Describe() {
		out.Lenses = append(out.Lenses, v1.Lens{Name: d.Name, Rule: d.Rule, Formula: d.Formula, Filter: d.Filter, Aggregates: d.Aggregates})
	}
	for _, p := range queryRoute().params {
		out.Parameters = append(out.Parameters, v1.Parameter{Name: p.name, Description: p.description})
	}
	return s.ok(c, out)
}
