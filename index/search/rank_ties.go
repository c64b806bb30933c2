package search

import (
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

// tieOrders has, by segment, the documents in the order that breaks ties.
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
				p.order[place] = r.doc
			}
		}
		orders[p.Id()] = p.order
	}
	s.engine.orders.Store(&orders)
	return nil
}

// offerTied offers documents of one score. Of a sorted segment it reads only the names that win.
func (t *top) offerTied(docs *roaring.Bitmap, score float64) {
	var dense []uint64
	for tied := docs.Iterator(); tied.HasNext(); {
		p, _ := t.snapshot.locate(tied.PeekNext())
		end := p.base + uint32(p.FullSize())
		if p.order == nil || docs.Rank(end-1)-docs.Rank(tied.PeekNext()) < 2*uint64(t.limit) {
			for tied.HasNext() && tied.PeekNext() < end {
				t.offer(tied.Next(), score)
			}
			continue
		}
		if dense == nil {
			dense = make([]uint64, t.snapshot.size/64+1)
			docs.WriteDenseTo(dense)
		}
		wanted := t.limit
		for _, local := range p.order {
			if doc := p.base + local; dense[doc/64]>>(doc%64)&1 == 1 {
				if wanted--; !t.offer(doc, score) || wanted == 0 {
					break
				}
			}
		}
		tied.AdvanceIfNeeded(end)
	}
}
