package scale_test

import (
	"maps"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/lens/internal/scale"
)

func TestJoinNearAgreesWithComparingAllPairs(t *testing.T) {
	near := func(a, b float64) bool { return math.Abs(a-b) <= 2 }
	rapid.Check(t, func(t *rapid.T) {
		var points []scale.Point
		for rank, at := range rapid.SliceOfN(rapid.IntRange(-15, 15), 0, 20).Draw(t, "numbers") {
			points = append(points, scale.Point{At: float64(at), Rank: rank})
		}
		got, want := map[int]int{}, map[int]int{}
		for i, centre := range points {
			for _, p := range points[i+1:] {
				_, gone := want[centre.Rank]
				if _, taken := want[p.Rank]; !gone && !taken && near(centre.At, p.At) {
					want[p.Rank] = centre.Rank
				}
			}
		}
		scale.JoinNear(points, near, func(from, to int) { got[from] = to })
		if !maps.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}

func TestJoinInsideAgreesWithComparingAllPairs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var spans []scale.Span
		for rank, n := range rapid.SliceOfNDistinct(rapid.IntRange(0, 59), 0, 20, rapid.ID).Draw(t, "spans") {
			spans = append(spans, scale.Span{Low: float64(n / 5), High: float64(n/5 + n%5), Rank: rank})
		}
		got, want := map[int]int{}, map[int]int{}
		for _, s := range spans {
			if inside := slices.IndexFunc(spans, func(o scale.Span) bool { return o != s && s.Low <= o.Low && o.High <= s.High }); inside >= 0 {
				want[s.Rank] = inside
			}
		}
		scale.JoinInside(spans, func(from, to int) { got[from] = to })
		if !maps.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}
