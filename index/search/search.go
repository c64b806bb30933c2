package search

import (
	"slices"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/assertion"
)

// MaxDepth is how far down a ranking can be read.
const MaxDepth = 10_000

// spareRanks make room for the second names of questions, which take up ranks and are dropped.
const spareRanks = 100

// Query says what to look for. Without Text and Vector, all that passes the filter matches.
type Query struct {
	Text string
	// Vector finds questions with a vector of the same length and a cosine of at least
	// MinSimilarity. With Text too, the two rankings are mixed.
	Vector        []float32
	MinSimilarity float64
	// Scope is the prefix of the subjects that the reader may see.
	Scope string
	Filter
	// Depth is how many candidates are wanted, at most MaxDepth. There may be more.
	Depth int
}

// Candidate is a question that matched when it was indexed.
type Candidate struct {
	assertion.Question
	Score float64
	doc   uint32
}

// Result is the outcome of a search. It is valid while its view is open.
type Result struct {
	// Candidates are the best, in order. A question with several names is listed once.
	Candidates []Candidate
	// Total counts them together with those below the depth.
	Total int
	// Exact says that the index could evaluate the filter, so Total needs no confirmation.
	Exact bool
	// NoVectors says that nothing had a vector of the query's length. Unembedded counts the
	// questions that still wait for their embedding.
	NoVectors  bool
	Unembedded int

	query      Query
	reader     *factReader
	matcher    *matcher
	neighbours map[uint32]*neighbour
}

// Search ranks questions. Confirm each candidate before showing it.
func (s *Snapshot) Search(view View, q Query) (*Result, error) {
	r := &Result{query: q, reader: newFactReader(view), neighbours: map[uint32]*neighbour{}}
	if err := s.read(func() error { return r.find(s) }); err != nil {
		return nil, err
	}
	return r, nil
}

func (r *Result) find(s *Snapshot) error {
	q, depth := &r.query, min(r.query.Depth, MaxDepth)
	allowed := s.below(q.Scope)
	if err := q.narrowByNames(s, r.reader.view, allowed); err != nil {
		return err
	}
	fields := slices.DeleteFunc(slices.Clone(allFields), func(f *field) bool { return f.shared && q.Scope != "" })
	r.matcher = newMatcher(s, q.Text, allowed.Clone(), fields)
	r.Exact = q.narrowByClaims(s, allowed)

	hasText, hasVector := len(r.matcher.words) > 0, HasDirection(q.Vector)
	matches := allowed
	if hasText || hasVector {
		matches = roaring.And(r.matcher.matches(), allowed)
	}
	if hasVector || matches.Intersects(s.with(flagJoined)) {
		depth = min(4*depth+spareRanks, MaxDepth)
	}
	if !hasVector {
		r.list(s, r.matcher.rank(matches, depth), matches)
		return nil
	}
	r.Unembedded = int(s.with(flagUnembedded).AndCardinality(allowed))
	ranking, err := r.nearest(s, allowed)
	if err != nil {
		return err
	}
	if hasText { // always to the same depth, or the order would change from page to page
		ranking = fuse(s, depth, r.matcher.rank(matches, MaxDepth), ranking)
	}
	for doc := range r.neighbours {
		matches.Add(doc)
	}
	r.list(s, ranking, matches)
	return nil
}

// list turns a ranking into candidates, and keeps the best name of each question.
func (r *Result) list(s *Snapshot, ranking []ranked, matches *roaring.Bitmap) {
	r.Total = int(matches.GetCardinality())
	joined, listed := s.with(flagJoined), map[string]bool{}
	for _, hit := range ranking {
		if joined.Contains(hit.doc) {
			group := s.record(hit.doc).Group
			if listed[group] {
				r.Total--
				continue
			}
			listed[group] = true
		}
		r.Candidates = append(r.Candidates, Candidate{questionOf(string(hit.id)), hit.score, hit.doc})
	}
}
