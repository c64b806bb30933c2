package api

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/lens"
)

func queryRoute() route {
	return read(planQuery, route{
		path: "/v1/query", access: auth.Read, scope: queriedSubject, endpoint: "query",
		id: "query", tag: tagAnswers, summary: "Claims, and what a lens makes of them",
		description: "Without `lens`: the claims that the filters select, newest first (for a subject prefix by subject, then newest first). With `lens`, subject and predicate must be given exactly; the answer has a `resolution` beside the same list, whose claims then carry their `effective_confidence`.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "subject", schema: nameSchema, example: "Semaglutide", description: "Exact, or a prefix that ends in `*`."},
			{in: inQuery, name: "predicate", schema: nameSchema, example: "nausea_rate", description: "Exact."},
			{in: inQuery, name: "lens", schema: `{"type":"string"}`, example: "consensus",
				description: "How to resolve the question: " + strings.Join(lens.Names(), ", ") + "; a filter may stand before another lens, as in epoch,consensus."},
		}, filterParams(), askParams(), receiptParam(), pastParams(), listParams(), []paramDoc{
			{in: inQuery, name: "cursor", schema: `{"type":"string","minLength":1}`, description: "`next_cursor` of the page before, with the same filters."},
		}),
		answers: []answerDoc{{http.StatusOK, "Claims and resolution.", v1.MediaJSON, "QueryResponse"}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeBadCursor},
	})
}

// queriedSubject is oneSubject, but a page of claims may be asked for without a
// word on aliases: it then follows those in the key's scope.
func queriedSubject(c *call) error {
	if c.query.Get("lens") == "" && c.query.Get("aliases") != "true" {
		return checkSubject(c, "subject")
	}
	return oneSubject(c)
}

func planQuery(c *call) readPlan {
	q := &c.query
	limit, cursor := q.limit(), q.Get("cursor")
	if cursor == "" && q.Has("cursor") {
		q.refuse(fault.Invalid("cursor", "empty", "leave it out for the first page"))
	}
	if q.Has("lens") {
		return planResolution(q, cursor, limit)
	}
	q.withoutLens()
	f, aliases := q.selection(), q.flag("aliases", true)
	return func(r reader) (any, error) {
		a := ask{filter: f, aliases: aliases && f.Subject != "" && !f.SubjectPrefix}
		page, err := r.page(a, cursor, limit)
		if err == nil && len(page.Assertions) == 0 && cursor == "" {
			page.DidYouMean, err = r.suggestForList(a)
		}
		return page, err
	}
}

// withoutLens refuses what only a lens can do. Defaults ask for nothing, and
// generated clients always send them.
func (q *query) withoutLens() {
	a := q.askOf(assertion.Filter{})
	for _, p := range []struct {
		name  string
		asked bool
	}{{"tolerance", q.Has("tolerance")}, {"hierarchy", a.grouping.Hierarchy}, {"explain", a.explain}, {"receipt", q.flag("receipt", false)}} {
		if p.asked {
			q.refuse(fault.Invalid(p.name, "without lens there is no answer that it bears on", "add lens, or remove it"))
		}
	}
}

// planResolution is GET /v1/query with a lens: the same page, every claim with
// its effective confidence, and the lens's answer.
func planResolution(q *query, cursor string, limit int) readPlan {
	l, a := q.lens(""), q.askForReceipt()
	return func(r reader) (any, error) {
		in, resolution, err := r.resolve(a, l)
		if err != nil {
			return nil, err
		}
		signed, err := r.receipt(a, l, in, resolution)
		if err != nil {
			return nil, err
		}
		page, err := r.pageOf(a, predicateNames(in), cursor, limit)
		if err != nil {
			return nil, err
		}
		for i := range page.Assertions {
			a := &page.Assertions[i]
			left := a.SourceClass.EffectiveConfidence(a.Confidence, a.Timestamp, r.at)
			a.EffectiveConfidence = &left
		}
		found, err := r.findings(a, in)
		if err != nil {
			return nil, err
		}
		page.Resolution, page.Receipt = fromResolution(resolution, limit), signed
		found.mark(page.Resolution)
		if resolution.Winner == nil {
			if page.DidYouMean, err = r.suggest(a); err != nil {
				return nil, err
			}
		}
		return page, r.beside(a, in, &page.Resolution.Beside)
	}
}

// page reads one page of the claims that a question or a selection has. Under
// several names of one entity the claims of each name follow each other.
func (r reader) page(a ask, cursor string, limit int) (*v1.QueryResponse, error) {
	return r.pageOf(a, []string{a.filter.Predicate}, cursor, limit)
}

// predicateNames are the names of the predicate whose claims count in an answer.
func predicateNames(in lens.Input) []string {
	if d := in.Rules.Description; d != nil {
		return append([]string{d.Name}, d.Aliases...)
	}
	return []string{in.Predicate}
}

// pageOf is page under several names of the predicate, too.
func (r reader) pageOf(a ask, predicates []string, cursor string, limit int) (*v1.QueryResponse, error) {
	names, _, err := r.entity(a)
	if err != nil {
		return nil, err
	}
	slices.Sort(names[1:])
	at, lists := 0, len(names)*len(predicates)
	if lists > 1 {
		if at, cursor, err = splitCursor(cursor, lists); err != nil {
			return nil, err
		}
	}
	page := &v1.QueryResponse{Assertions: []v1.Assertion{}, Index: r.index()}
	for budget := paging.NewBudget(limit); at < lists; at++ {
		f := a.filter
		f.Subject, f.Predicate = names[at/len(predicates)], predicates[at%len(predicates)]
		claims, next, err := r.view.Page(f, cursor, budget.Items())
		if err != nil {
			return nil, err
		}
		for _, claim := range claims {
			page.Assertions = append(page.Assertions, v1.FromClaim(claim))
			budget.Add(claim.Size())
		}
		cursor = next
		if next == "" && at+1 < lists && !budget.Full() {
			continue
		}
		switch {
		case lists == 1:
			page.NextCursor = next
		case next != "":
			page.NextCursor = joinCursor(at, next)
		case at+1 < lists:
			page.NextCursor = joinCursor(at+1, "")
		}
		return page, nil
	}
	return page, nil
}

// A cursor over several names says which name is read, then where in it.
func joinCursor(name int, cursor string) string { return strconv.Itoa(name) + "." + cursor }

func splitCursor(cursor string, names int) (name int, rest string, err error) {
	if cursor == "" {
		return 0, "", nil
	}
	number, rest, ok := strings.Cut(cursor, ".")
	name, err = strconv.Atoi(number)
	if !ok || err != nil || name < 0 || name >= names {
		return 0, "", cluster.ErrBadCursor
	}
	return name, rest, nil
}
