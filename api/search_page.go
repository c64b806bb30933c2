package api

import (
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/lens"
)

const (
	// maxConfirmed bounds the candidates that one request reads from the store.
	maxConfirmed = 1000
	spareRanks   = 20
	topValues    = 5
)

// searchCursor is a place in the ranking of one search.
type searchCursor struct {
	search uint32 // a hash of what was asked
	// rank counts the candidates before the place, hits those of them that were shown.
	rank, hits int
}

const searchCursorFormat = "%x-%d-%d"

func (c searchCursor) String() string {
	return fmt.Sprintf(searchCursorFormat, c.search, c.rank, c.hits)
}

func (q *query) searchCursor(request v1.SearchRequest) (c searchCursor) {
	asked := fnv.New32a()
	fmt.Fprintln(asked, request.Text, request.Vector)
	// Not since and until: a client may compute them from its clock for each page.
	for _, name := range []string{"subject", "predicate", "source", "source_hash", "source_class", "agent_id", "status", "min_similarity"} {
		fmt.Fprintln(asked, q.Get(name))
	}
	if !q.Has("cursor") {
		return searchCursor{search: asked.Sum32()}
	}
	_, err := fmt.Sscanf(q.Get("cursor"), searchCursorFormat, &c.search, &c.rank, &c.hits)
	if err != nil || c.String() != q.Get("cursor") || c.search != asked.Sum32() || c.hits < 0 || c.rank < c.hits || c.rank > search.MaxDepth {
		q.refuse(cluster.ErrBadCursor)
	}
	return c
}

func (p *searchPlan) run(r reader) (_ any, err error) {
	defer func() { err = searchFault(err) }()
	snapshot, err := r.searchSnapshotFor(p.demand)
	if err != nil {
		return nil, err
	}
	defer snapshot.Close()
	p.query.Depth = p.from.rank + p.limit + spareRanks // the store may not confirm them all
	if p.statuses != nil || p.query.Filter != (search.Filter{}) {
		p.query.Depth += maxConfirmed
	}
	result, err := snapshot.Search(r.view, p.query)
	if err != nil {
		return nil, err
	}
	out := &v1.SearchResponse{Hits: []v1.SearchHit{}, Warnings: p.warnings, Index: r.index(), SearchIndex: snapshot.Index()}
	warn := func(format string, args ...any) { out.Warnings = append(out.Warnings, fmt.Sprintf(format, args...)) }
	if out.SearchIndex < out.Index && p.demand.Level != cluster.Local {
		warn("the search index is %d log entries behind, so the newest claims may be missing", out.Index-out.SearchIndex)
	}
	if p.embedded && result.Unembedded > 0 {
		warn("questions that wait for their embedding are found by words only: %d", result.Unembedded)
	}
	if !p.embedded && result.NoVectors {
		warn("no stored vector within the filters has %d components", len(p.query.Vector))
	}
	return out, p.fill(r, result, out)
}

// fill confirms candidates until the page is full. If the index could not decide the
// filters, it goes on in order to count.
func (p *searchPlan) fill(r reader, result *search.Result, out *v1.SearchResponse) error {
	exact := result.Exact && p.statuses == nil
	end := min(len(result.Candidates), p.from.rank+maxConfirmed)
	at, next, budget := p.from, p.from, paging.NewBudget(p.limit)
	for at.rank < end && (!budget.Full() || !exact) {
		hit, err := p.confirm(r, result, result.Candidates[at.rank])
		if err != nil {
			return err
		}
		if at.rank++; hit != nil {
			at.hits++
		}
		if !budget.Full() {
			if next = at; hit != nil {
				out.Hits = append(out.Hits, *hit)
				budget.Add(jsonSize(hit))
			}
		}
	}
	unchecked := max(result.Total-at.rank, 0)
	out.Total = at.hits + unchecked
	if out.Total > next.hits && next.rank > p.from.rank && next.rank < search.MaxDepth {
		out.NextCursor = next.String()
	}
	out.Truncated = unchecked > 0 && (!exact || out.NextCursor == "")
	return nil
}

// confirm answers a candidate from the store; nil if it turns out not to match.
func (p *searchPlan) confirm(r reader, result *search.Result, c search.Candidate) (*v1.SearchHit, error) {
	if err := r.ctx.Err(); err != nil {
		return nil, err
	}
	confirmed, err := result.Confirm(c)
	if err != nil || confirmed == nil {
		return nil, err
	}
	hit, err := r.searchHit(c, confirmed.Claims)
	if err != nil {
		return nil, err
	}
	has := func(status string) bool { return status == hit.Status || status == statusSettled && hit.Settled != nil }
	if p.statuses != nil && !slices.ContainsFunc(p.statuses, has) {
		return nil, nil
	}
	for _, reason := range confirmed.Reasons {
		hit.Matched = append(hit.Matched, v1.SearchMatch(reason))
	}
	return hit, nil
}

func (r reader) searchHit(c search.Candidate, claims []*assertion.Claim) (*v1.SearchHit, error) {
	a := ask{filter: assertion.Filter{Subject: c.Subject, Predicate: c.Predicate}, aliases: true, scan: scannedForBrief}
	if len(claims) == 1 { // spares reading the sums; with more claims, shares could differ from theirs in the last digit
		a.claims = claims
	}
	in, err := r.input(a, lens.NeedsTally)
	if err != nil {
		return nil, err
	}
	answer := lens.Skeptic(in)
	hit := &v1.SearchHit{
		Subject: c.Subject, Predicate: c.Predicate, Score: c.Score, Top: []v1.SearchValue{}, Matched: []v1.SearchMatch{},
		Status: string(answer.Conflict.Status), ConflictScore: answer.Conflict.Score, Aged: answer.Conflict.Aged,
		Many: answer.Explanation.Many, Values: answer.Explanation.Values, Voices: answer.Explanation.Voices,
	}
	if in.Rules.Description != nil {
		hit.Unit = in.Rules.Description.Unit
	}
	for _, value := range answer.Values[:min(len(answer.Values), topValues)] {
		hit.Top = append(hit.Top, v1.SearchValue{Object: value.Object, Share: value.Share, Voices: value.Voices, Holds: value.Holds})
		if value.Holds && hit.Leading == nil {
			hit.Leading, hit.Share = &value.Object, value.Share
		}
	}
	// Of all values, since any of them may be quoted as the reason for the hit.
	found, err := r.findings(a, in)
	if err != nil {
		return nil, err
	}
	for i := 0; len(found) > 0 && i < len(answer.Values); i++ {
		for _, finding := range found.of(answer.Values[i].Object) {
			if !slices.Contains(hit.Findings, finding) {
				hit.Findings = append(hit.Findings, finding)
			}
		}
	}
	hit.Settled, err = r.decision(a, in)
	return hit, err
}
