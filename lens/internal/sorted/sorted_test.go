package sorted

import (
	"cmp"
	"slices"
	"testing"
)

func TestMergedKeepsTheOrderAndItsInputs(t *testing.T) {
	many := append(make([]int, 0, 9), 2, 4, 6)
	got := Merged(many, []int{1, 4, 7}, cmp.Compare[int])
	if !slices.Equal(got, []int{1, 2, 4, 4, 6, 7}) || !slices.Equal(many, []int{2, 4, 6}) {
		t.Errorf("got %v, and left %v", got, many)
	}
}

func TestLeadingEndsAtTheFirstThatDiffers(t *testing.T) {
	for want, list := range [][]int{nil, {1, 2, 1}, {3, 3, 4}, {5, 5, 5}} {
		if got := Leading(list, func(a, b *int) bool { return *a == *b }); len(got) != want {
			t.Errorf("%v begins with %v", list, got)
		}
	}
}
