package scale

import (
	"cmp"
	"slices"
)

// Point is a number and its rank.
type Point struct {
	At   float64
	Rank int
}

// JoinNear lets the strongest point take in all that are near to it, then the strongest that is left, and so
// on. It calls each with the ranks of every point that is taken in, and of the one that takes it. It sorts scale.
func JoinNear(scale []Point, near func(a, b float64) bool, each func(from, to int)) {
	slices.SortFunc(scale, func(a, b Point) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Rank, b.Rank)) })
	byRank := make([]int, len(scale))
	for i := range byRank {
		byRank[i] = i
	}
	slices.SortFunc(byRank, func(a, b int) int { return cmp.Compare(scale[a].Rank, scale[b].Rank) })
	// Where to look next from a point that is taken, so that none is passed twice.
	right, left := newSkips(len(scale)+1), newSkips(len(scale)+1)
	for _, centre := range byRank {
		if right.taken(centre) {
			continue
		}
		take := func(i int) {
			right.skip(i, i+1)
			left.skip(i+1, i) // left is shifted by one: 0 is before the first point
		}
		take(centre)
		for i := right.next(centre); i < len(scale) && near(scale[centre].At, scale[i].At); i = right.next(i) {
			take(i)
			each(scale[i].Rank, scale[centre].Rank)
		}
		for i := left.next(centre + 1); i > 0 && near(scale[centre].At, scale[i-1].At); i = left.next(i) {
			take(i - 1)
			each(scale[i-1].Rank, scale[centre].Rank)
		}
	}
}

// skips finds the next place that is free.
type skips []int

func newSkips(n int) skips {
	s := make(skips, n)
	for i := range s {
		s[i] = i
	}
	return s
}

func (s skips) taken(i int) bool { return s[i] != i }
func (s skips) skip(i, to int)   { s[i] = to }

func (s skips) next(i int) int {
	end := i
	for s[end] != end {
		end = s[end]
	}
	for s[i] != i { // shorter from now on
		i, s[i] = s[i], end
	}
	return end
}
