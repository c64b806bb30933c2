package httpapi

import (
	"fmt"
	"hash/fnv"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/recall"
)

const (
	defaultSearchLimit = 20
	// maxSearchBody leaves room for a text of which JSON escapes every character.
	maxSearchBody = 6*v1.MaxSearchText + assertion.MaxJSONBytes
	// defaultTextSimilarity keeps a text from finding everything that has an embedding.
	defaultTextSimilarity = 0.2
)

func searchRoute() route {
	text := paramDoc{in: inQuery, name: "q", schema: fmt.Sprintf(`{"type":"string","maxLength":%d}`, v1.MaxSearchText), example: "semaglutide nausea",
		description: "A name, some words or a whole question; send a long message by POST. Without it, every question that passes the filters matches."}
	return completeSearchRoute(route{
		method: http.MethodGet, id: "search", summary: "Find questions by words", params: []paramDoc{text},
		description: "Searches names, aliases, descriptions, values and titles of sources, whatever their case, separators, accents and " +
			"word endings, and corrects typing errors. It searches the present state: `as_of` and `known_at` are refused.",
	}, func(c *call) (v1.SearchRequest, error) { return v1.SearchRequest{Text: c.query.Get("q")}, nil })
}

func searchByVectorRoute() route {
	return completeSearchRoute(route{
		method: http.MethodPost, id: "searchByVector", summary: "Find questions by a vector, by words, or by both",
		description: "Finds the questions whose vectors are nearest by cosine, among those of the same length. " +
			"With words too, the two scores are mixed. Stores nothing.",
		body: &bodyDoc{description: "What to look for.", media: []string{v1.MediaJSON}, schemas: []string{"SearchRequest"},
			example: `{"vector":[0.12,-0.4,0.9]}`},
		codes: append(bodyCodes(), assertion.CodeInvalidJSON, assertion.CodeVectorInvalid),
	}, func(c *call) (body v1.SearchRequest, err error) {
		err = strictBodyWithin(c, maxSearchBody, &body, listLimit{"vector", assertion.MaxVectorLen, assertion.CodeVectorInvalid})
		return body, err
	})
}

// completeSearchRoute completes a route of search, given how it reads what to look for.
func completeSearchRoute(r route, wanted func(*call) (v1.SearchRequest, error)) route {
	r.path, r.access, r.scope, r.endpoint, r.tag = "/v1/search", auth.Read, optionalPrefix, "search", tagAnswers
	r.weight, r.subjects, r.citesAll = smallWeight, namesSubject, ifChecked
	r.params = slices.Concat(r.params, searchParams())
	r.codes = slices.Concat(r.codes, []string{v1.CodeBadCursor, v1.CodeSearchDisabled, v1.CodeSearchUnavailable})
	r.answers = []answerDoc{{http.StatusOK, "The questions found, best first.", v1.MediaJSON, "SearchResponse"}}
	parse := func(c *call) searchRequest { return searchRequest{parseSearch(c, wanted), c.query.Get("by")} }
	return readRoute(parse, answerSearch, r)
}

// searchRequest is a search with its parameter by.
type searchRequest struct {
	find.SearchRequest
	by string
}

func answerSearch(r query.Reader, req searchRequest) (*v1.SearchResponse, error) {
	switch req.by {
	case "recall":
		return recall.Recall(r, req.SearchRequest)
	case "context":
		return recall.Context(r, req.SearchRequest)
	}
	return find.Search(r, req.SearchRequest)
}

func searchParams() []paramDoc {
	const text = `{"type":"string"}`
	ofClaims := slices.DeleteFunc(filterParams(), func(p paramDoc) bool {
		return !slices.Contains([]string{"source", "source_hash", "source_class", "agent_id"}, p.name)
	})
	return append(ofClaims, []paramDoc{
		{in: inQuery, name: "subject", schema: nameSchema, description: "Any name of one subject, or a prefix that ends in *."},
		{in: inQuery, name: "predicate", schema: nameSchema, description: "Any name of one predicate."},
		{in: inQuery, name: "by", schema: `{"type":"string","enum":["question","value","recall","context"],"default":"question"}`,
			description: "What is ranked. With value, each hit names the value that matched, and a question with many values has a hit for each one that matches. " +
				"recall is value for a memory: repeats of a passage fold into the newest, the assistant's passages come last, and a passage that names " +
				"an outdated value is marked. context gives lines for a prompt instead of hits, and takes no predicate, status or cursor."},
		{in: inQuery, name: "since", schema: text, description: "Unix seconds after `@`, RFC 3339, a date, a month or a year: questions with a claim stored then or later."},
		{in: inQuery, name: "until", schema: text, description: "Unix seconds after `@`, RFC 3339, a date, a month or a year: questions with a claim stored then or earlier."},
		{in: inQuery, name: "time", schema: `{"type":"string","enum":["stored","stated"],"default":"stored"}`,
			description: "What since and until bound. With stated, that is the claim's own timestamp, such as the time of a message."},
		{in: inQuery, name: "agent_name", schema: nameSchema, description: "Questions with a claim by any agent that has this name; instead of `agent_id`."},
		{in: inQuery, name: "status", schema: text, example: "Contested,Agreed",
			description: "Any of Unanimous, Agreed, Contested and Settled, separated by commas."},
		{in: inQuery, name: "min_similarity", schema: `{"type":"number","minimum":-1,"maximum":1}`,
			description: fmt.Sprintf("Least cosine of a match. Default: -1 for a vector, %g for the meaning of a text.", defaultTextSimilarity)},
		{in: inQuery, name: "limit", description: "Most hits on the page, or most facts in a context.",
			schema: fmt.Sprintf(`{"type":"integer","minimum":1,"maximum":%d,"default":%d}`, v1.MaxLimit, defaultSearchLimit)},
		cursorParam(),
	}...)
}

func parseSearch(c *call, wanted func(*call) (v1.SearchRequest, error)) (req find.SearchRequest) {
	q := &c.query
	request, err := wanted(c)
	if err != nil {
		q.err = err // a bad body is reported before a bad parameter
		return req
	}
	q.refuse(checkSearch(request))
	req = find.SearchRequest{
		Text: strings.TrimSpace(request.Text), Vector: request.Vector,
		Statuses: q.statuses(), Limit: q.number("limit", defaultSearchLimit, 1, v1.MaxLimit), From: q.searchCursor(request),
		Consistency: q.consistency(), MinSimilarity: q.minSimilarity(request),
		Filter: q.selection(), Until: q.answerTime("until"),
		ByValue: slices.Contains([]string{"value", "recall", "context"}, q.Get("by")),
		Stated:  q.Get("time") == "stated", AgentName: strings.TrimSpace(q.Get("agent_name")),
	}
	if q.Has("since") {
		req.Since = new(q.start("since"))
	}
	if q.Has("time") && !req.Stated && q.Get("time") != "stored" {
		q.refuse(fault.Invalid("time", fmt.Sprintf("%.40q is no kind of time", q.Get("time")), "use stored or stated"))
	}
	if q.Has("agent_name") && (req.AgentName == "" || req.Filter.Agent != nil) {
		q.refuse(fault.Invalid("agent_name", "empty, or given together with agent_id", "name the agent by its name or by its id"))
	}
	if q.Has("by") && !req.ByValue && q.Get("by") != "question" {
		q.refuse(fault.Invalid("by", fmt.Sprintf("%.40q cannot be ranked", q.Get("by")), "use question, value, recall or context"))
	}
	for _, name := range []string{"predicate", "status", "cursor"} {
		if q.Get("by") == "context" && q.Has(name) {
			q.refuse(fault.Invalid(name, "given together with by=context", "leave it out, or use by=recall"))
		}
	}
	if req.Since != nil && req.Until != nil && *req.Until < *req.Since {
		q.refuse(fault.Invalid("until", "before since", "swap the two"))
	}

	// Only a request that is valid and has had its turn reaches the embedding service.
	if q.err == nil && c.server.engine.SearchIndex().Embeds() {
		q.refuse(c.AwaitTurn(c.Request().Context()))
	}
	if q.err == nil {
		find.Embed(c.Request().Context(), c.server.engine, &req)
	}
	return req
}

// searchCursor reads the cursor, which must come from a search with the same parameters.
func (q *queryString) searchCursor(request v1.SearchRequest) find.SearchCursor {
	asked := fnv.New32a()
	fmt.Fprintln(asked, request.Text, request.Vector)
	// Not since and until: a client may compute them from its clock for each page.
	for _, name := range []string{"subject", "predicate", "source", "source_hash", "source_class", "agent_id", "status", "min_similarity", "by"} {
		fmt.Fprintln(asked, q.Get(name))
	}
	fmt.Fprint(asked, q.Get("time"), q.Get("agent_name"))
	from := find.SearchCursor{Search: asked.Sum32()}
	if q.Has("cursor") {
		q.refuse(from.Continue(q.Get("cursor")))
	}
	return from
}

func checkSearch(request v1.SearchRequest) error {
	if !utf8.ValidString(request.Text) || utf8.RuneCountInString(request.Text) > v1.MaxSearchText {
		return fault.Invalid("q", fmt.Sprintf("not UTF-8 of at most %d characters", v1.MaxSearchText), "search for a part of it")
	}
	if request.Vector != nil && !search.HasDirection(request.Vector) {
		return &fault.Error{Code: assertion.CodeVectorInvalid, Field: "vector", Detail: "empty, or all zeros",
			Fix: fmt.Sprintf("send 1 to %d numbers that are not all zero", assertion.MaxVectorLen)}
	}
	return nil
}

func (q *queryString) statuses() (statuses []string) {
	if !q.Has("status") {
		return nil
	}
	known := []string{string(lens.Unanimous), string(lens.Agreed), string(lens.Contested), find.StatusSettled}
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

func (q *queryString) minSimilarity(request v1.SearchRequest) float64 {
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
