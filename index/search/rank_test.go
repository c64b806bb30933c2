package search

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/assertion"
)

func TestRankingEqualsSortingEverything(t *testing.T) {
	random := rand.New(rand.NewPCG(24, 1))
	r := newStore(t).start(Config{})
	for _, size := range []int{1000, 7, 1100, 30} {
		var entries []assertion.Entry
		for range size {
			entries = append(entries, claim(fmt.Sprint(random.Uint32()), "p", "same"))
		}
		r.write(entries...)
		r.current()
	}
	s := r.current()
	some := func() *roaring.Bitmap {
		docs, share := roaring.New(), 1.2*random.Float64()
		for doc := range s.all().Iterate {
			if random.Float64() < share*share*share {
				docs.Add(doc)
			}
		}
		return docs
	}
	for round := range 150 {
		m := matcher{snapshot: s, scope: s.all()}
		for range round % (fewWords + 4) {
			w := &word{docs: s.all()}
			for range 1 + random.IntN(3) {
				w.clauses = append(w.clauses, clause{some(), float64(1+random.IntN(4)) / 3})
			}
			m.words = append(m.words, w)
		}
		docs, limit, words := some(), 1+random.IntN(60), m.gains()
		var want []ranked
		for doc := range docs.Iterate {
			var score float32
			for _, gains := range words {
				if i := slices.IndexFunc(gains, func(g termScore) bool { return g.docs.Contains(doc) }); i >= 0 {
					score += gains[i].score
				}
			}
			want = append(want, ranked{doc: doc, score: float64(score), id: s.id(doc)})
		}
		slices.SortFunc(want, bestFirst)
		if got := m.rank(docs, limit); slices.CompareFunc(got, want[:min(limit, len(want))], bestFirst) != 0 {
			t.Fatalf("round %d: the best %d are not %v", round, limit, got)
		}
	}
}
