package api

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
)

const (
	defaultSearchLimit = 20
	maxSearchText      = 2000 // characters
	// defaultTextSimilarity keeps a text from finding everything that has an embedding.
	defaultTextSimilarity = 0.3
	statusSettled         = "Settled"
)

func searchRoute() route {
	text := paramDoc{in: inQuery, name: "q", schema: fmt.Sprintf(`{"type":"string","maxLength":%d}`, maxSearchText), example: "semaglutide nausea",
		description: "A name, some words or a whole question. Without it, every question that passes the filters matches."}
	return searching(route{
		method: http.MethodGet, id: "search", summary: "Find questions by words", params: []paramDoc{text},
		description: "Searches names, aliases, descriptions, values and titles of sources, whatever their case, separators, accents and " +
			"word endings, and corrects typing errors. It searches the present state: `as_of` and `known_at` are refused.",
	}, func(c *call) (v1.SearchRequest, error) { return v1.SearchRequest{Text: c.query.Get("q")}, nil })
}

func searchByVectorRoute() route {
	return searching(route{
		method: http.MethodPost, id: "searchByVector", summary: "Find questions by a vector, by words, or by both",
		description: "Finds the questions whose vectors are nearest by cosine, among those of the same length. " +
			"With words too, the two rankings are mixed by reciprocal rank. Stores nothing.",
		body: &bodyDoc{description: "What to look for.", media: []string{v1.MediaJSON}, schemas: []string{"SearchRequest"},
			example: `{"vector":[0.12,-0.4,0.9]}`},
		codes: append(bodyCodes(), assertion.CodeInvalidJSON, assertion.CodeVectorInvalid),
	}, func(c *call) (body v1.SearchRequest, err error) {
		err = strictBody(c, &body)
		return body, err
	})
}

// searching completes a route of search, given how it reads what to look for.
func searching(r route, wanted func(*call) (v1.SearchRequest, error)) route {
	r.path, r.access, r.scope, r.endpoint, r.tag = "/v1/search", auth.Read, optionalPrefix, "search", tagAnswers
	r.params = slices.Concat(r.params, searchParams(), consistencyParams())
	r.codes = slices.Concat(r.codes, readCodes(), []string{v1.CodeBadCursor, v1.CodeSearchDisabled, v1.CodeSearchUnavailable})
	r.answers = []answerDoc{{http.StatusOK, "The questions found, best first.", v1.MediaJSON, "SearchResponse"}}
	r.handler = func(s *Server, c *call) error {
		request, err := wanted(c)
		if err != nil {
			return err
		}
		plan := func(c *call) readPlan { return s.planSearch(c, request).run }
		return read(plan, route{endpoint: r.endpoint}).handler(s, c)
	}
	return r
}

func searchParams() []paramDoc {
	const text = `{"type":"string"}`
	ofClaims := slices.DeleteFunc(filterParams(), func(p paramDoc) bool {
		return !slices.Contains([]string{"source", "source_hash", "source_class", "agent_id"}, p.name)
	})
	return append(ofClaims, []paramDoc{
		{in: inQuery, name: "subject", schema: nameSchema, description: "Any name of one subject, or a prefix that ends in *."},
		{in: inQuery, name: "predicate", schema: nameSchema, description: "Any name of one predicate."},
		{in: inQuery, name: "since", schema: text, description: "Unix seconds or RFC 3339: questions with a claim stored then or later."},
		{in: inQuery, name: "until", schema: text, description: "Unix seconds or RFC 3339: questions with a claim stored then or earlier."},
		{in: inQuery, name: "status", schema: text, example: "Contested,Agreed",
			description: "Any of Unanimous, Agreed, Contested and Settled, separated by commas."},
		{in: inQuery, name: "min_similarity", schema: `{"type":"number","minimum":-1,"maximum":1}`,
			description: fmt.Sprintf("Least cosine of a match. Default: -1 for a vector, %g for the meaning of a text.", defaultTextSimilarity)},
		{in: inQuery, name: "limit", description: "Most hits on the page.",
			schema: fmt.Sprintf(`{"type":"integer","minimum":1,"maximum":%d,"default":%d}`, v1.MaxLimit, defaultSearchLimit)},
		cursorParam(),
	}...)
}

// searchPlan is a search that has been understood.
type searchPlan struct {
	query    search.Query
	statuses []string
	limit    int
	from     searchCursor
	demand   cluster.Consistency
	// embedded says that the vector is that of the text.
	embedded bool
	warnings []string
}

func (s *Server) planSearch(c *call, request v1.SearchRequest) *searchPlan {
	q := &c.query
	if err := checkSearch(request); err != nil {
		q.refuse(err)
	}
	p := &searchPlan{
		statuses: q.statuses(), limit: q.number("limit", defaultSearchLimit, 1, v1.MaxLimit),
		from: q.searchCursor(request), demand: q.consistency(),
	}
	p.query = search.Query{
		Text: strings.TrimSpace(request.Text), Vector: request.Vector, MinSimilarity: q.minSimilarity(request),
		Scope: c.subjectScope(), Filter: q.searchFilter(p.statuses),
	}
	// The service is asked before a view is opened, and only for a valid request.
	if index := s.search.Load(); q.err == nil && index.Embeds() && p.query.Text != "" && request.Vector == nil {
		var err error
		p.query.Vector, err = index.Embed(c.Request().Context(), p.query.Text)
		if p.embedded = err == nil; !p.embedded {
			p.warnings = append(p.warnings, "the embedding service failed, so only words were searched; the node's log says why")
		}
	}
	return p
}

func checkSearch(request v1.SearchRequest) error {
	if !utf8.ValidString(request.Text) || utf8.RuneCountInString(request.Text) > maxSearchText {
		return fault.Invalid("q", fmt.Sprintf("not UTF-8 of at most %d characters", maxSearchText), "search for a name or a short question")
	}
	if request.Vector != nil && (len(request.Vector) > assertion.MaxVectorLen || !search.HasDirection(request.Vector)) {
		return &fault.Error{Code: assertion.CodeVectorInvalid, Field: "vector", Detail: "empty, all zeros, or too long",
			Fix: fmt.Sprintf("send 1 to %d numbers that are not all zero", assertion.MaxVectorLen)}
	}
	return nil
}

func (q *query) searchFilter(statuses []string) search.Filter {
	claims := q.selection()
	f := search.Filter{
		Subject: claims.Subject, SubjectPrefix: claims.SubjectPrefix, Predicate: claims.Predicate,
		Source: claims.Source, Agent: claims.Agent, Class: claims.SourceClass, Since: q.instant("since"), Until: q.instant("until"),
	}
	if f.Since != nil && f.Until != nil && *f.Until < *f.Since {
		q.refuse(fault.Invalid("until", "before since", "swap the two"))
	}
	if !slices.Contains(statuses, string(lens.Unanimous)) {
		f.Settled = slices.Contains(statuses, statusSettled)
		f.Disputed = slices.ContainsFunc(statuses, func(status string) bool { return status != statusSettled })
	}
	return f
}

func (q *query) statuses() (statuses []string) {
	if !q.Has("status") {
		return nil
	}
	known := []string{string(lens.Unanimous), string(lens.Agreed), string(lens.Contested), statusSettled}
	for given := range strings.SplitSeq(q.Get("status"), ",") {
		i := slices.IndexFunc(known, func(status string) bool { return strings.EqualFold(status, strings.TrimSpace(given)) })
		if i < 0 {
			q.refuse(fault.Invalid("status", fmt.Sprintf("%.40q is no status", given), "use any of "+strings.Join(known, ",")))
			return nil
		}
		statuses = append(statuses, known[i])
	}
	return statuses
}

func (q *query) minSimilarity(request v1.SearchRequest) float64 {
	switch {
	case q.Has("min_similarity"):
		least, err := strconv.ParseFloat(q.Get("min_similarity"), 64)
		if inRange := -1 <= least && least <= 1; err != nil || !inRange {
			q.refuse(fault.Invalid("min_similarity", "not a number from -1 to 1", "give a cosine, such as 0.5"))
		}
		return least
	case request.Vector == nil:
		return defaultTextSimilarity
	}
	return -1
}
