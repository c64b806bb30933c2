package search

import (
	"cmp"
	"context"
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

// offerTied offers documents of one score. Of a sorted segment it reads only the names that win.
func (t *top) offerTied(docs *roaring.Bitmap, score float64) {
	parts := t.snapshot.parts
	first := slices.Repeat([]least[uint64]{{limit: t.limit}}, len(parts)) // of place and number
	var unsorted []uint32
	buffer, at := make([]uint32, min(docs.GetCardinality(), 1024)), 0
	many := docs.ManyIterator()
	for run := buffer[:many.NextMany(buffer)]; len(run) > 0; {
		p, list := &parts[at], &first[at]
		inside, _ := slices.BinarySearch(run, p.base+uint32(p.FullSize()))
		if p.order == nil {
			unsorted = append(unsorted, run[:inside]...)
		} else {
			for _, doc := range run[:inside] {
				list.add(uint64(p.order[doc-p.base])<<32 | uint64(doc))
			}
		}
		if run = run[inside:]; len(run) > 0 {
			at++
		} else {
			run = buffer[:many.NextMany(buffer)]
		}
	}
	for _, list := range first {
		for _, placed := range list.sorted() {
			if !t.offer(uint32(placed), score) {
				break
			}
		}
	}
	for _, doc := range unsorted {
		t.offer(doc, score)
	}
}

// least keeps the smallest of many values.
type least[T cmp.Ordered] struct {
	limit int
	kept  []T // once there are limit of them, those are sorted
}

func (l *least[T]) add(value T) {
	if len(l.kept) < l.limit || value < l.kept[l.limit-1] {
		if l.kept = append(l.kept, value); len(l.kept)%l.limit == 0 {
			l.sorted()
		}
	}
}

func (l *least[T]) sorted() []T {
	slices.Sort(l.kept)
	l.kept = l.kept[:min(len(l.kept), l.limit)]
	return l.kept
}
