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
	// ByValue ranks the values of a question one by one where each is a result of its own.
	ByValue bool
}

// Candidate is a question that matched when it was indexed.
type Candidate struct {
	assertion.Question
	Score float64
	doc   uint32
	value *string
}

// Result is the outcome of a search. It is valid while its view is open.
type Result struct {
	// Candidates are the best, in order. A question or value with several names is listed once.
	Candidates []Candidate
	// Total counts them together with those below the depth.
	Total int
	// Exact says that the index could evaluate the filter, so Total needs no confirmation.
	Exact bool
	// NoVectors says that nothing had a vector of the query's length. Unembedded counts the
	// questions that still wait for their embedding, and Refused those whose text the service refused.
	NoVectors           bool
	Unembedded, Refused int
	// Unmatched are the words that match nothing within the scope and the filter. A search by value ignores
	// the filters on claims for this, and lists none if it has found something with a vector. TooLong says that
	// the text has more words than count.
	Unmatched []string
	TooLong   bool
	// Cut are the questions of a search by value that have more values than are searched.
	Cut []assertion.Question

	query      Query
	reader     *factReader
	matcher    *matcher
	neighbours map[uint32]*neighbour
	// divided are the questions whose values were ranked one by one.
	divided map[uint32]*facts
	// behind says that the snapshot may lack a change that the view has, or is from before an erasure.
	behind bool
}

// Search ranks questions. Confirm each candidate before showing it.
func (s *Snapshot) Search(view View, q Query) (*Result, error) {
	r := &Result{query: q, reader: newFactReader(view), neighbours: map[uint32]*neighbour{}, divided: map[uint32]*facts{}}
	r.behind = s.outdated || s.index < view.Applied().Index
	if err := s.read(func() error { return r.find(s) }); err != nil {
		return nil, err
	}
	if s.outdated {
		r.Exact, r.Unmatched = false, nil
	}
	return r, nil
}

func (r *Result) find(s *Snapshot) error {
	q, depth := &r.query, min(r.query.Depth, MaxDepth)
	allowed := s.below(q.Scope)
	if err := q.narrowByNames(s, r.reader.view, allowed); err != nil {
		return err
	}
	if q.ByValue && q.Subject == "" { // "what is my name?" does not ask for these
		allowed.AndNot(s.with(flagAgentName))
	}
	fields := slices.DeleteFunc(slices.Clone(allFields), func(f *field) bool { return f.shared && q.Scope != "" })
	r.matcher = newMatcher(s, q.Text, allowed.Clone(), fields)
	known := allowed
	if q.ByValue { // its reader would take a word that a filter has excluded for one that was never said
		known = allowed.Clone()
	}
	r.Exact = q.narrowByClaims(s, allowed)
	r.Unmatched, r.TooLong = r.matcher.unmatchedIn(known), r.matcher.tooLong

	hasText, hasVector := len(r.matcher.words) > 0, HasDirection(q.Vector)
	matches := allowed
	if hasText || hasVector {
		matches = roaring.And(r.matcher.matches(), allowed)
	}
	if hasVector || matches.Intersects(s.with(flagJoined)) {
		depth = min(4*depth+spareRanks, MaxDepth)
	}
	if !hasVector {
		ranking, err := r.rankByWords(s, matches, depth)
		r.list(s, ranking, matches)
		return err
	}
	r.Unembedded = int(s.unembedded().AndCardinality(allowed))
	r.Refused = int(s.with(flagRefused).AndCardinality(allowed))
	byVector, err := r.nearest(s, allowed)
	if err != nil {
		return err
	}
	ranking := similar(byVector, q.MinSimilarity)
	if hasText { // always to the same depth, or the order would change from page to page
		byWords, err := r.rankByWords(s, matches, MaxDepth)
		if err != nil {
			return err
		}
		ranking = r.matcher.fuse(depth, byWords, byVector, q.MinSimilarity)
	}
	for doc := range r.neighbours {
		matches.Add(doc)
	}
	r.list(s, ranking, matches)
	if q.ByValue && len(r.Candidates) > 0 {
		r.Unmatched = nil // their meaning may have matched
	}
	return nil
}

func (r *Result) rankByWords(s *Snapshot, docs *roaring.Bitmap, limit int) ([]ranked, error) {
	if r.query.ByValue && len(r.matcher.words) > 0 {
		return r.rankValues(s, docs, limit)
	}
	return r.matcher.rank(docs, limit), nil
}

// list turns a ranking into candidates, and keeps the best name of each question.
func (r *Result) list(s *Snapshot, ranking []ranked, matches *roaring.Bitmap) {
	r.Total += int(matches.GetCardinality())
	joined, listed := s.with(flagJoined), map[string]bool{}
	for _, hit := range ranking {
		if joined.Contains(hit.doc) {
			group := s.record(hit.doc).Group
			if hit.value != nil {
				group += "\x00" + foldText(*hit.value)
			}
			if listed[group] {
				r.Total--
				continue
			}
			listed[group] = true
		}
		r.Candidates = append(r.Candidates, Candidate{questionOf(string(hit.id)), hit.score, hit.doc, hit.value})
	}
}
