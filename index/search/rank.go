package search

import (
	"cmp"
	"math"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/index/search/segments"
)

// ranked is a document with its score.
type ranked struct {
	doc   uint32
	score float64
	id    []byte
	// value is the text of the one value that it stands for, if any.
	value *string
}

// bestFirst breaks ties by the shorter name, of which a match covers more, and then
// alphabetically, so that every node gives the same order.
func bestFirst(a, b ranked) int {
	if order := cmp.Compare(b.score, a.score); order != 0 {
		return order
	}
	return segments.CompareIDs(a.id, b.id)
}

// topK keeps the best of the documents that it is offered.
type topK struct {
	snapshot *Snapshot
	limit    int
	kept     []ranked
	// bar is what a document has to beat.
	bar ranked
}

func newTopK(s *Snapshot, limit int) *topK {
	return &topK{snapshot: s, limit: max(limit, 1), bar: ranked{score: math.Inf(-1)}}
}

func (t *topK) admits(score float64) bool { return score >= t.bar.score }

// offer returns false if the document is certainly not among the best.
func (t *topK) offer(doc uint32, score float64) bool {
	if !t.admits(score) {
		return false
	}
	r := ranked{doc: doc, score: score, id: t.snapshot.id(doc)}
	if bestFirst(r, t.bar) >= 0 {
		return false
	}
	t.kept = append(t.kept, r)
	if len(t.kept)%t.limit == 0 {
		t.bar = t.sorted()[t.limit-1]
	}
	return true
}

// offerTied offers documents of one score. A common word gives very many the same one, but a segment
// numbers its documents in the order that breaks ties, so only the names of its first ones are read.
func (t *topK) offerTied(docs *roaring.Bitmap, score float64) {
	for tied := docs.Iterator(); tied.HasNext(); {
		p, _ := t.snapshot.locate(tied.PeekNext())
		end := p.base + p.Len()
		for wanted := t.limit; wanted > 0 && tied.HasNext() && tied.PeekNext() < end; wanted-- {
			if !t.offer(tied.Next(), score) {
				break
			}
		}
		tied.AdvanceIfNeeded(end)
	}
}

func (t *topK) sorted() []ranked {
	slices.SortFunc(t.kept, bestFirst)
	t.kept = t.kept[:min(len(t.kept), t.limit)]
	return t.kept
}

// fewWords is up to how many matching words documents are ranked in sets. The number of
// sets can double with each word.
const fewWords = 8

// termScore is what matching a word in one way adds to a score.
type termScore struct {
	docs  *roaring.Bitmap
	score float32
}

// rank returns the best of some documents. Each word adds its inverse document frequency
// times the weight of the best way in which the document matches it.
func (m *matcher) rank(docs *roaring.Bitmap, limit int) []ranked {
	best := newTopK(m.snapshot, limit)
	if words := m.gains(); len(words) <= fewWords {
		best.split(docs, words, 0)
	} else {
		best.accumulate(docs, words)
	}
	return best.sorted()
}

// gains has those of each word that matches anything. Both are sorted, the highest first.
func (m *matcher) gains() (words [][]termScore) {
	highestFirst := func(a, b termScore) int { return cmp.Compare(b.score, a.score) }
	for _, w := range m.words {
		if len(w.clauses) == 0 {
			continue
		}
		importance, gains := m.importance(w), make([]termScore, len(w.clauses))
		for i, c := range w.clauses {
			gains[i] = termScore{c.docs, float32(importance * c.weight)}
		}
		slices.SortFunc(gains, highestFirst)
		words = append(words, gains)
	}
	slices.SortStableFunc(words, func(a, b []termScore) int { return highestFirst(a[0], b[0]) })
	return words
}

// split divides documents that have one score so far by how they match the next word, and
// drops each set that the remaining words cannot lift among the best.
func (t *topK) split(docs *roaring.Bitmap, words [][]termScore, score float32) {
	if !t.admits(highest(score, words)) {
		return
	}
	if len(words) == 0 {
		t.offerTied(docs, float64(score))
		return
	}
	for _, g := range words[0] {
		if !t.admits(highest(score+g.score, words[1:])) {
			return
		}
		switch docs.AndCardinality(g.docs) {
		case 0:
		case docs.GetCardinality():
			t.split(docs, words[1:], score+g.score)
			return
		default:
			t.split(roaring.And(docs, g.docs), words[1:], score+g.score)
			docs = roaring.AndNot(docs, g.docs)
		}
	}
	t.split(docs, words[1:], score)
}

// highest is the most that some words can make of a score.
func highest(score float32, words [][]termScore) float64 {
	for _, gains := range words {
		score += gains[0].score
	}
	return float64(score)
}

// accumulate scores every document, at a cost that is linear in the words.
func (t *topK) accumulate(docs *roaring.Bitmap, words [][]termScore) {
	scores := make([]float32, t.snapshot.size)
	for _, gains := range words {
		left := docs.Clone()
		for _, g := range gains {
			for doc := range roaring.And(g.docs, left).Iterate {
				scores[doc] += g.score
			}
			left.AndNot(g.docs)
		}
	}
	cutoff, tied := nthHighest(docs, scores, t.limit), roaring.New()
	for doc := range docs.Iterate {
		if score := scores[doc]; score > cutoff {
			t.offer(doc, float64(score))
		} else if score == cutoff {
			tied.Add(doc)
		}
	}
	t.offerTied(tied, float64(cutoff))
}

// nthHighest is the nth highest score of some documents, 0 if there are fewer.
func nthHighest(docs *roaring.Bitmap, scores []float32, n int) float32 {
	kept := make([]float32, n, 2*n) // the first n are sorted
	for doc := range docs.Iterate {
		if scores[doc] > kept[0] {
			kept = append(kept, scores[doc])
			if len(kept) == 2*n {
				slices.Sort(kept)
				kept = slices.Delete(kept, 0, n)
			}
		}
	}
	slices.Sort(kept)
	return kept[len(kept)-n]
}

// rarity is BM25's inverse document frequency of a word in so many documents, raised by one so that
// matching another word counts even where that word is common.
func (m *matcher) rarity(docs float64) float64 {
	all := float64(m.scope.GetCardinality()) + float64(m.moreDocs)
	return 1 + math.Log(1+(all-docs+0.5)/(docs+0.5))
}

// importance is what a word adds to a score at the weight 1.
func (m *matcher) importance(w *word) float64 {
	if w.stop {
		return stopWordImportance
	}
	importance := m.rarity(float64(w.docs.GetCardinality()) + float64(w.moreDocs))
	if w.fragment {
		return fragmentImportance * importance
	}
	return importance
}
