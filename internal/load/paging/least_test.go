package paging

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestLeastEqualsTheStartOfASortedList(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		items := rapid.SliceOfN(rapid.IntRange(0, 30), 0, 100).Draw(t, "items")
		n := rapid.IntRange(0, 12).Draw(t, "n")
		before := slices.Clone(items)
		want := First(slices.Sorted(slices.Values(items)), n)
		if got := Least(items, n, cmp.Compare[int]); !slices.Equal(got, want) {
			t.Fatalf("the least are %v, want %v", got, want)
		}
		if !slices.Equal(items, before) {
			t.Fatalf("the items have become %v", items)
		}
	})
}

func TestLeastComparesMostItemsOnce(t *testing.T) {
	items := rand.New(rand.NewPCG(1, 2)).Perm(100_000)
	compared := 0
	Least(items, 100, func(a, b int) int {
		compared++
		return cmp.Compare(a, b)
	})
	if compared > 2*len(items) {
		t.Errorf("%d items took %d comparisons", len(items), compared)
	}
}
