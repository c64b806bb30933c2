package client

import (
	"context"
	"net/http"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// maxTextInURL is up to how many bytes of text a search is sent as a GET.
const maxTextInURL = 1000

// Search says which questions to look for. Without Text and Vector it lists those that
// pass the filters.
type Search struct {
	// Text is a name, some words or a whole message.
	Text string
	// Vector is compared by cosine with the stored vectors of the same length.
	Vector []float32
	// MinSimilarity is the least cosine that counts as a match; nil is the server's default.
	MinSimilarity *float64
	// Subject is exact, or a prefix if it ends in *.
	Subject, Predicate string
	// Source, Agent, SourceClass, Since and Until keep the questions with a claim that
	// meets them all. Since and Until bound when it was stored, in unix seconds, inclusive.
	Source       *assertion.Hash
	Agent        *assertion.AgentID
	SourceClass  *assertion.SourceClass
	Since, Until *uint64
	// Stated makes Since and Until bound the claim's own timestamp instead.
	Stated bool
	// Status keeps the questions with any of Unanimous, Agreed, Contested and Settled.
	Status []string
	// ByValue ranks single values: each hit names the value that matched, and a question with many
	// values has a hit for each one that matches.
	ByValue bool
	// Recall is ByValue for a memory: repeats of a passage fold into the newest, the assistant's passages
	// come last, and a passage that names an outdated value is marked.
	Recall bool
	// Context asks for the lines of a prompt instead of hits, with up to Limit facts. It cannot be
	// combined with Predicate, Status or Cursor.
	Context bool
	// Limit is 1 to 1000; 0 is the server's default of 20.
	Limit  int
	Cursor string
	Consistency
}

// Search returns one page of the questions that match, best first, each with its answer.
func (c *Client) Search(ctx context.Context, s Search) (*v1.SearchResponse, error) {
	params := c.values(Query{
		Subject: s.Subject, Predicate: s.Predicate, Source: s.Source, Agent: s.Agent, SourceClass: s.SourceClass,
		Limit: s.Limit, Cursor: s.Cursor, Consistency: s.Consistency,
	})
	for name, at := range map[string]*uint64{"since": s.Since, "until": s.Until} {
		if at != nil {
			params.Set(name, unixtime.Parameter(*at))
		}
	}
	switch {
	case s.Context:
		params.Set("by", "context")
	case s.Recall:
		params.Set("by", "recall")
	case s.ByValue:
		params.Set("by", "value")
	}
	if s.Stated {
		params.Set("time", "stated")
	}
	if len(s.Status) > 0 {
		params.Set("status", strings.Join(s.Status, ","))
	}
	if s.MinSimilarity != nil {
		params.Set("min_similarity", strconv.FormatFloat(*s.MinSimilarity, 'g', -1, 64))
	}
	if len(s.Vector) == 0 && len(s.Text) <= maxTextInURL {
		if s.Text != "" {
			params.Set("q", s.Text)
		}
		return get[v1.SearchResponse](ctx, c, "/v1/search", params)
	}
	return exchange[v1.SearchResponse](ctx, c, call{method: http.MethodPost, path: "/v1/search", query: params, onlyReads: true}, v1.SearchRequest{Text: s.Text, Vector: s.Vector})
}
