package search

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/RoaringBitmap/roaring/v2"
)

// A common word gives many documents the same score, and reading their names to break the
// tie would be most of a query's work. So the documents of large segments are sorted ahead
// of time. No result depends on whether that has happened yet.
const (
	largeSegment = 1000
	sortInterval = time.Second
)

// tieOrders has, by segment, the place of each document among equal scores.
type tieOrders map[uint64][]uint32

func (f *follower) keepSegmentsSorted(ctx context.Context) {
	sort := func(s *Snapshot) error { return s.sortSegments(ctx) }
	for f.open.inspect(sort) == nil {
		if sleep(ctx, sortInterval) != nil {
			return
		}
	}
}

func (s *Snapshot) sortSegments(ctx context.Context) error {
	orders := tieOrders{}
	for _, p := range s.parts {
		if err := ctx.Err(); err != nil {
			return err
		}
		if p.order == nil && p.FullSize() >= largeSegment {
			docs := make([]ranked, p.FullSize())
			for local := range uint32(len(docs)) {
				docs[local] = ranked{doc: local, id: s.id(p.base + local)}
			}
			slices.SortFunc(docs, bestFirst)
			p.order = make([]uint32, len(docs))
			for place, r := range docs {
				p.order[r.doc] = uint32(place)
			}
		}
		orders[p.Id()] = p.order
	}
	s.engine.orders.Store(&orders)
	return nil
}

// drain offers documents with their scores, which are not negative, and resets those to zero.
func (t *top) drain(docs *roaring.Bitmap, scores []float32) {
	lists := make([]shortlist, len(t.snapshot.parts))
	var unsorted []uint32
	at := 0
	for run := range runsOf(docs) {
		for len(run) > 0 {
			p := &t.snapshot.parts[at]
			inside, _ := slices.BinarySearch(run, p.base+uint32(p.FullSize()))
			if p.order == nil {
				unsorted = append(unsorted, run[:inside]...)
			} else {
				lists[at].consider(p, run[:inside], scores, t.limit)
			}
			if run = run[inside:]; len(run) > 0 {
				at++
			}
		}
	}
	for _, list := range lists {
		for _, c := range list.best(t.limit) {
			if !t.offer(c.doc, float64(c.score)) {
				break
			}
		}
	}
	for _, doc := range unsorted {
		t.offer(doc, float64(scores[doc]))
		scores[doc] = 0
	}
}

// shortlist keeps the best documents of one sorted segment, without reading their names.
type shortlist struct {
	kept []contender
	bar  uint64 // the merit that a document has to beat
}

type contender struct {
	// merit is the score and then the inverted place among ties, as one number.
	merit uint64
	doc   uint32
	score float32
}

func (l *shortlist) consider(p *part, docs []uint32, scores []float32, limit int) {
	for _, doc := range docs {
		score := scores[doc]
		scores[doc] = 0
		if merit := uint64(math.Float32bits(score))<<32 | uint64(^p.order[doc-p.base]); merit > l.bar {
			if l.kept = append(l.kept, contender{merit, doc, score}); len(l.kept) == 2*limit {
				l.bar = l.best(limit)[limit-1].merit
			}
		}
	}
}

func (l *shortlist) best(limit int) []contender {
	slices.SortFunc(l.kept, func(a, b contender) int { return cmp.Compare(b.merit, a.merit) })
	l.kept = l.kept[:min(len(l.kept), limit)]
	return l.kept
}
