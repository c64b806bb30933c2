package find

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

const (
	// maxConfirmed bounds the candidates that one request reads from the store.
	maxConfirmed = 1000
	spareRanks   = 20
	topValues    = 5
)

// StatusSettled selects the questions that have a decision, in SearchRequest.Statuses.
const StatusSettled = "Settled"

// SearchRequest asks for the questions that match a text, a vector or both.
type SearchRequest struct {
	Text          string
	Vector        []float32
	MinSimilarity float64
	// Filter may name a subject or prefix, a predicate, a source, a source class and an agent.
	Filter assertion.Filter
	// AgentName, unless it is empty, is a name that the signer of a claim has given itself.
	AgentName string
	// Since and Until bound the time at which a claim on the question was stored, or with Stated its timestamp.
	Since, Until *uint64
	Stated       bool
	// Statuses, if not nil, are the verdicts of which a question must have one.
	Statuses []string
	// ByValue ranks single values.
	ByValue bool
	// Consistency is how fresh the search index must be.
	Consistency cluster.Consistency
	Limit       int
	From        SearchCursor
	// Depth is the least number of candidates that the index is asked for.
	Depth int

	embedded bool // Vector is that of Text
	warnings []string
	// unready is why Embed has given up on the search index.
	unready error
}

// Embed adds the vector of its text to a request without one, if the node has an embedding
// service. Call it before the read, so that no view is open while the service answers.
func Embed(ctx context.Context, e *query.Engine, req *SearchRequest) {
	index := e.SearchIndex()
	if !index.Embeds() || req.Text == "" || req.Vector != nil {
		return
	}
	if demand.Gates(ctx, demand.Search) { // embeddings can only be awaited once the questions are indexed
		bounded, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		req.unready = e.With(bounded, query.Options{Consistency: req.Consistency}, query.Reader.NeedSearch)
		if req.unready != nil {
			return
		}
	}
	var err error
	req.Vector, err = index.Embed(ctx, search.Gist(req.Text))
	req.embedded = err == nil
	switch {
	case req.embedded && req.Consistency.Level != cluster.Local:
		index.AwaitEmbeddings(ctx)
	case errors.Is(err, search.ErrModelChanged):
		req.warnings = append(req.warnings, "the embedding model has changed and the questions will be embedded again, so only words were searched")
	case errors.Is(err, context.DeadlineExceeded):
		req.warnings = append(req.warnings, "the embedding service is slow or still loading its model, so only words were searched")
	case err != nil:
		req.warnings = append(req.warnings, "the embedding service failed, so only words were searched; the node's log says why")
	}
}

// indexQuery is what the search index is asked.
func (p *SearchRequest) indexQuery(scope string, agents []assertion.AgentID, outdated bool) search.Query {
	f := search.Filter{
		Subject: p.Filter.Subject, SubjectPrefix: p.Filter.SubjectPrefix, Predicate: p.Filter.Predicate,
		Source: p.Filter.Source, Agents: agents, Class: p.Filter.SourceClass, Since: p.Since, Until: p.Until, Stated: p.Stated,
	}
	if !slices.Contains(p.Statuses, string(lens.Unanimous)) {
		f.Settled = slices.Contains(p.Statuses, StatusSettled)
		f.Disputed = slices.ContainsFunc(p.Statuses, func(status string) bool { return status != StatusSettled })
	}
	q := search.Query{Text: p.Text, Vector: p.Vector, MinSimilarity: p.MinSimilarity, Scope: scope, Filter: f, ByValue: p.ByValue}
	q.Depth = p.From.rank + p.Limit + spareRanks // the store may not confirm them all
	if outdated || p.Statuses != nil || f.Narrows() {
		q.Depth += maxConfirmed
	}
	q.Depth = max(q.Depth, p.Depth)
	return q
}

// SearchCursor is a position in the ranking of one search.
type SearchCursor struct {
	// Search is a hash of what was asked.
	Search uint32
	// rank counts the candidates before the position, and hits those of them that were shown.
	rank, hits int
}

const searchCursorFormat = "%x-%d-%d"

func (c SearchCursor) String() string {
	return fmt.Sprintf(searchCursorFormat, c.Search, c.rank, c.hits)
}

// Continue moves the cursor to the next_cursor of an earlier page of the same search.
func (c *SearchCursor) Continue(text string) error {
	asked := c.Search
	_, err := fmt.Sscanf(text, searchCursorFormat, &c.Search, &c.rank, &c.hits)
	if err != nil || c.String() != text || c.Search != asked || c.hits < 0 || c.rank < c.hits || c.rank > search.MaxDepth {
		return cluster.ErrBadCursor
	}
	return nil
}

// Search finds questions in the search index, and answers each from the view.
func Search(r query.Reader, p SearchRequest) (*v1.SearchResponse, error) {
	return WithMatches(r, p, func(m *Matches) error {
		if err := m.putNamedCellsFirst(); err != nil {
			return err
		}
		return m.FillPage()
	})
}

// WithMatches searches the index, and lets answer complete the response from the candidates.
func WithMatches(r query.Reader, p SearchRequest, answer func(*Matches) error) (_ *v1.SearchResponse, err error) {
	defer func() { err = searchFault(err) }()
	if p.unready != nil {
		return nil, p.unready
	}
	if err := r.NeedSearch(); err != nil {
		return nil, err
	}
	snapshot, err := searchSnapshotFor(r, p.Consistency)
	if err != nil {
		return nil, err
	}
	defer snapshot.Close()
	agents, err := p.agents(r)
	if err != nil {
		return nil, err
	}
	result, err := snapshot.Search(r.View, p.indexQuery(r.Scope, agents, snapshot.Outdated()))
	if err != nil {
		return nil, err
	}
	out := &v1.SearchResponse{Hits: []v1.SearchHit{}, Unmatched: result.Unmatched, Warnings: p.warnings, Index: r.Index(), SearchIndex: snapshot.Index()}
	warn := func(format string, args ...any) { out.Warnings = append(out.Warnings, fmt.Sprintf(format, args...)) }
	if out.SearchIndex < out.Index && p.Consistency.Level != cluster.Local {
		warn("the search index is %d log entries behind, so the newest claims may be missing", r.View.SkippedRanges().Entries(out.SearchIndex, out.Index))
	}
	if p.embedded && result.Unembedded > 0 {
		warn("questions that wait for their embedding are found by words only: %d", result.Unembedded)
	}
	if p.embedded && result.Refused > 0 {
		warn("questions whose text the embedding service refuses are found by words only: %d", result.Refused)
	}
	if !p.embedded && result.NoVectors {
		warn("no stored vector within the filters has %d components", len(p.Vector))
	}
	if result.TooLong {
		warn("the query is long, so only its first and last sentences and some of its other words were searched for")
	}
	if agents != nil && len(agents) == 0 {
		warn("no agent has the name %q", p.AgentName)
	}
	if p.ByValue && p.From.rank == 0 && (p.Vector == nil || p.Text != "") {
		hidden, err := quarantineWarnings(r, result)
		out.Warnings = append(out.Warnings, hidden...)
		if err != nil {
			return nil, err
		}
	}
	for _, q := range paging.First(result.Cut, 3) {
		warn("%q %q has more values than are searched", q.Subject, q.Predicate)
	}
	hits := hitReader{Reader: r, resolved: map[assertion.Question]*resolvedQuestion{}, listed: map[listedValue]bool{}}
	return out, answer(&Matches{Result: result, Response: out, request: &p, snapshot: snapshot, agents: agents, hits: hits})
}

// agents returns the voices that a request asks for, or nil if any will do. Several keys may share a name.
func (p *SearchRequest) agents(r query.Reader) (voices []assertion.AgentID, err error) {
	if p.Filter.Agent != nil {
		return []assertion.AgentID{r.View.Keys().Voice(*p.Filter.Agent)}, nil
	}
	if p.AgentName == "" {
		return nil, nil
	}
	named := map[assertion.AgentID]bool{}
	_, err = r.View.Walk(query.Under(assertion.AgentSubjectPrefix, assertion.AgentNamePredicate), v1.MaxScannedClaims, func(c *assertion.Claim) bool {
		if agent, own := c.NamesItsSigner(); own && !named[agent] { // its newest name comes first
			named[agent] = true
			if strings.TrimSpace(c.Object.String()) == p.AgentName {
				voices = append(voices, agent)
			}
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	voices, err = paging.Keep(voices, len(voices), r.Inside.HasAgent)
	all := make([]assertion.AgentID, len(voices))
	for i, agent := range voices {
		all[i] = r.View.Keys().Voice(agent)
	}
	return all, err
}

// FillPage confirms candidates until the page is full. If the index could not decide the
// filters, it goes on in order to count. An outdated index adds nothing to that count.
func (m *Matches) FillPage() error {
	return m.FillPageFrom(func(rank int) (*search.Candidate, error) { return &m.Candidates[rank], nil })
}

// FillPageFrom is FillPage with the candidates in another order. If candidateAt leaves some out, it lowers
// Total, and returns nil after the last.
func (m *Matches) FillPageFrom(candidateAt func(rank int) (*search.Candidate, error)) error {
	p, result, out, hits := m.request, m.Result, m.Response, &m.hits
	exact := result.Exact && p.Statuses == nil
	end := min(len(result.Candidates), p.From.rank+maxConfirmed)
	at, next, budget := p.From, p.From, paging.NewBudget(p.Limit)
	for at.rank < end && (!budget.Full() || !exact) {
		candidate, err := candidateAt(at.rank)
		if err != nil {
			return err
		}
		if candidate == nil {
			break
		}
		hit, err := p.confirm(hits, result, *candidate)
		if err != nil {
			return err
		}
		at.rank++
		if hit != nil {
			at.hits++
		}
		if !budget.Full() {
			next = at
			if hit != nil {
				if err := hits.addPassage(hit); err != nil {
					return err
				}
				out.Hits = append(out.Hits, *hit)
				budget.Add(paging.JSONSize(hit))
			}
		}
	}
	if hits.moreValues {
		out.Warnings = append(out.Warnings, "too many questions match, so some have a hit for their best value only; add words or filters")
	}
	unchecked := max(result.Total-at.rank, 0)
	out.Total = at.hits
	if !m.snapshot.Outdated() {
		out.Total += unchecked
	}
	if at.hits+unchecked > next.hits && next.rank > p.From.rank && next.rank < search.MaxDepth {
		out.NextCursor = next.String()
	}
	out.Truncated = unchecked > 0 && (!exact || out.NextCursor == "")
	return nil
}

// confirm answers a candidate from the store; nil if it turns out not to match.
func (p *SearchRequest) confirm(r *hitReader, result *search.Result, c search.Candidate) (*v1.SearchHit, error) {
	if err := r.Ctx.Err(); err != nil {
		return nil, err
	}
	if err := r.Meter.Drop(); err != nil { // the claims of the last candidate
		return nil, err
	}

	confirmed, err := result.Confirm(c)
	if err != nil || confirmed == nil {
		return nil, err
	}
	hit, err := r.hit(c, confirmed)
	if err != nil || hit == nil {
		return nil, err
	}
	has := func(status string) bool { return status == hit.Status || status == StatusSettled && hit.Settled != nil }
	if p.Statuses != nil && !slices.ContainsFunc(p.Statuses, has) {
		return nil, nil
	}
	for _, reason := range confirmed.Reasons {
		hit.Matched = append(hit.Matched, v1.SearchMatch(reason))
	}
	return hit, nil
}
