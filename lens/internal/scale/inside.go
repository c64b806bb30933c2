package scale

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// Span is a range and its rank. It is a single number if both ends are equal.
type Span struct {
	Low, High float64
	Rank      int
}

// JoinInside calls each with the ranks of every range that contains other spans, and of the strongest of those. It sorts spans.
func JoinInside(spans []Span, each func(from, to int)) {
	// Inside are the spans that begin no earlier and end no later: met before, with a
	// place in highs that is not above.
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Or(cmp.Compare(b.Low, a.Low), cmp.Compare(a.High, b.High)) })
	highs := make([]float64, len(spans))
	for i := range spans {
		highs[i] = spans[i].High
	}
	slices.Sort(highs)
	best := newLeast(len(highs))
	for _, s := range spans {
		idx := sort.Search(len(highs), func(i int) bool { return highs[i] > s.High })
		if inside := best.below(idx); inside < math.MaxInt && s.Low != s.High {
			each(s.Rank, inside)
		}
		best.note(idx-1, s.Rank)
	}
}

// least finds the least of the numbers that were noted at places below one: a Fenwick
// tree.
type least []int

func newLeast(n int) least {
	l := make(least, n+1)
	for i := range l {
		l[i] = math.MaxInt
	}
	return l
}

func (l least) note(idx, n int) {
	for i := idx + 1; i < len(l); i += i & -i {
		l[i] = min(l[i], n)
	}
}

func (l least) below(idx int) int {
	found := math.MaxInt
	for i := idx; i > 0; i -= i & -i {
		found = min(found, l[i])
	}
	return found
}
