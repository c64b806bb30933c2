package search

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/assertion"
)

func TestRankingBySegmentEqualsSortingEverything(t *testing.T) {
	random := rand.New(rand.NewPCG(24, 1))
	r := newStore(t).start(Config{})
	for _, size := range []int{largeSegment, 7, largeSegment + 100, 30} {
		var entries []assertion.Entry
		for range size {
			entries = append(entries, claim(fmt.Sprint(random.Uint32()), "p", "same"))
		}
		r.write(entries...)
		check(t, r.current().sortSegments(t.Context()))
	}
	s := r.current()
	scores := make([]float32, s.size)
	for round := range 100 {
		docs, limit, share := roaring.New(), 1+random.IntN(60), random.Float64()
		var want []ranked
		for doc := range s.all().Iterate {
			if random.Float64() < share*share {
				docs.Add(doc)
				scores[doc] = float32(random.IntN(1 + round))
				want = append(want, ranked{doc, float64(scores[doc]), s.id(doc)})
			}
		}
		slices.SortFunc(want, bestFirst)
		best := newTop(s, limit)
		best.drain(docs, scores)
		if got := best.sorted(); slices.CompareFunc(got, want[:min(limit, len(want))], bestFirst) != 0 {
			t.Fatalf("round %d: the best %d are not %v", round, limit, got)
		}
		if slices.Max(scores) != 0 {
			t.Fatalf("round %d: scores are left over", round)
		}
	}
}
