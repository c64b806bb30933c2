package search

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

var vectorCount = flag.Int("vectors", 5000, "vectors of TestRecall")

func TestNearestByCosineAmongOneLength(t *testing.T) {
	r := newStore(t, claim("east", "p", "v", 5, 0), claim("north", "p", "v", 0, 1), claim("west", "p", "v", -1, 0),
		claim("space", "p", "v", 1, 0, 0), claim("nowhere", "p", "v", 0, 0), claim("plain", "p", "v")).start(Config{})
	vector := []float32{4, 3}
	r.mustFind(Query{Vector: vector, MinSimilarity: -1}, "east/p", "north/p", "west/p")
	r.mustFind(Query{Vector: vector, MinSimilarity: -1, Scope: "w"}, "west/p")
	r.mustFind(Query{Vector: vector, Text: "north plain"}, "north/p", "plain/p", "east/p")
	if hits, total := r.hits(r.current(), Query{Vector: vector, MinSimilarity: 0.7}); total != 1 || *hits[0].reasons[0].Similarity != 0.8 {
		t.Errorf("%d: %+v", total, hits)
	}
}

// TestRecall prints how many of the ten nearest vectors a search finds. Vectors without any
// structure are the worst case for one-bit codes.
func TestRecall(t *testing.T) {
	suite.NoRace(t, suite.MuchData)
	const length, queries = 384, 20
	for name, least := range map[string]float64{"clustered": 0.95, "unstructured": 0.7} {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 2))
			draw := func() []float32 {
				centre, vector := rand.New(rand.NewPCG(random.Uint64N(50), 0)), make([]float32, length)
				for i := range vector {
					vector[i] = float32(random.NormFloat64())
					if name == "clustered" {
						vector[i] += float32(centre.NormFloat64())
					}
				}
				return vector
			}
			vectors, entries := make([][]float32, *vectorCount), make([]assertion.Entry, *vectorCount)
			for i := range vectors {
				vectors[i] = draw()
				entries[i] = claim(fmt.Sprint(i), "p", "v", vectors[i]...)
			}
			r := newStore(t, entries...).start(Config{})
			r.names(Query{Vector: draw()}) // waits for the index, and loads the codes
			found, took := 0, time.Duration(0)
			for range queries {
				query, began := draw(), time.Now()
				got := r.names(Query{Vector: query})
				took += time.Since(began)
				exact := make([]ranked, len(vectors))
				for i, vector := range vectors {
					exact[i] = ranked{doc: uint32(i), score: cosine(query, vector)}
				}
				slices.SortFunc(exact, func(a, b ranked) int { return cmp.Compare(b.score, a.score) })
				for _, want := range exact[:10] {
					if slices.Contains(got, fmt.Sprint(want.doc, "/p")) {
						found++
					}
				}
			}
			recall := float64(found) / (10 * queries)
			t.Logf("recall@10 among %d vectors: %.3f, %v a search", len(vectors), recall, took/queries)
			if recall < least {
				t.Errorf("want at least %.2f", least)
			}
		})
	}
}
