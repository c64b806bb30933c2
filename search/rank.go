package search

import (
	"bytes"
	"cmp"
	"iter"
	"math"
	"slices"
	"sync"

	"github.com/RoaringBitmap/roaring/v2"
)

// ranked is a document with its score.
type ranked struct {
	doc   uint32
	score float64
	id    []byte
}

// bestFirst breaks ties by the shorter name, of which a match covers more, and then
// alphabetically, so that every node gives the same order.
func bestFirst(a, b ranked) int {
	if order := cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(len(a.id), len(b.id))); order != 0 {
		return order
	}
	return bytes.Compare(a.id, b.id)
}

// top keeps the best of the documents that it is offered.
type top struct {
	snapshot *Snapshot
	limit    int
	kept     []ranked
	// bar is what a document has to beat.
	bar ranked
}

func newTop(s *Snapshot, limit int) *top {
	return &top{snapshot: s, limit: max(limit, 1), bar: ranked{score: math.Inf(-1)}}
}

func (t *top) admits(score float64) bool { return score >= t.bar.score }

// offer returns false if the document is certainly not among the best.
func (t *top) offer(doc uint32, score float64) bool {
	if !t.admits(score) {
		return false
	}
	r := ranked{doc, score, t.snapshot.id(doc)}
	if bestFirst(r, t.bar) >= 0 {
		return false
	}
	if t.kept = append(t.kept, r); len(t.kept)%t.limit == 0 {
		t.bar = t.sorted()[t.limit-1]
	}
	return true
}

func (t *top) sorted() []ranked {
	slices.SortFunc(t.kept, bestFirst)
	t.kept = t.kept[:min(len(t.kept), t.limit)]
	return t.kept
}

// accumulators are slices of zeros with a score for each document number.
var accumulators = sync.Pool{New: func() any { return new([]float32) }}

// rank returns the best of some documents. Each word adds its inverse document frequency
// times the weight of the best way in which the document matches it.
func (m *matcher) rank(docs *roaring.Bitmap, limit int) []ranked {
	pooled, size := accumulators.Get().(*[]float32), int(m.snapshot.size)
	if len(*pooled) < size {
		*pooled = make([]float32, size+size/8)
	}
	scores := *pooled
	for _, w := range m.words {
		slices.SortStableFunc(w.clauses, func(a, b clause) int { return cmp.Compare(b.weight, a.weight) })
		importance, left := m.importance(w), roaring.And(w.docs, docs)
		for _, c := range w.clauses {
			gain := float32(importance * c.weight)
			for run := range runsOf(roaring.And(c.docs, left)) {
				for _, doc := range run {
					scores[doc] += gain
				}
			}
			left.AndNot(c.docs)
		}
	}
	best := newTop(m.snapshot, limit)
	best.drain(docs, scores)
	accumulators.Put(pooled)
	return best.sorted()
}

// runsOf yields documents in ascending order, many at a time, which spares a call for each.
func runsOf(docs *roaring.Bitmap) iter.Seq[[]uint32] {
	return func(yield func([]uint32) bool) {
		run := make([]uint32, min(docs.GetCardinality(), 1024))
		for many := docs.ManyIterator(); ; {
			if n := many.NextMany(run); n == 0 || !yield(run[:n]) {
				return
			}
		}
	}
}

// importance is the inverse document frequency of BM25, raised by one so that matching
// another word counts even where that word is common.
func (m *matcher) importance(w *word) float64 {
	if w.stop {
		return stopWordImportance
	}
	all, some := float64(m.scope.GetCardinality()), float64(w.docs.GetCardinality())
	return 1 + math.Log(1+(all-some+0.5)/(some+0.5))
}

// fusionOffset is the customary k of reciprocal rank fusion.
const fusionOffset = 60

// fuse mixes rankings by reciprocal rank. Equal scores share their mean rank, so that the
// alphabet does not outweigh the other ranking.
func fuse(s *Snapshot, limit int, rankings ...[]ranked) []ranked {
	scores := map[uint32]float64{}
	for _, ranking := range rankings {
		for first, end := 0, 0; first < len(ranking); first = end {
			for end < len(ranking) && ranking[end].score == ranking[first].score {
				end++
			}
			rank := float64(first+1+end) / 2
			for _, r := range ranking[first:end] {
				scores[r.doc] += 1 / (fusionOffset + rank)
			}
		}
	}
	best := newTop(s, limit)
	for doc, score := range scores {
		best.offer(doc, score)
	}
	return best.sorted()
}
