package search

import (
	"context"
	"slices"
	"time"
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

// loser is a document that lost a tie, as will all that come after it in its segment.
type loser struct {
	score float64
	base  uint32
	order []uint32
	place uint32
}

func (s *Snapshot) loser(r ranked) loser {
	p, local := s.locate(r.doc)
	if p.order == nil {
		return loser{}
	}
	return loser{r.score, p.base, p.order, p.order[local]}
}

func (l *loser) beats(doc uint32, score float64) bool {
	return score == l.score && doc >= l.base && int(doc-l.base) < len(l.order) && l.order[doc-l.base] > l.place
}
