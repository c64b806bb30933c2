package match

import (
	"slices"
	"testing"
)

func TestHowFarARowHasChanged(t *testing.T) {
	before := [][]string{{"Elena Marsh", "Krems"}}
	for _, c := range []struct {
		name, town string
		mayDiffer  bool
	}{
		{"Elena Marsh", "Krems", false},
		{"Elena Marsch", "Krems", false},
		{"Elena Marsh", "Ried", false},
		{"", "", false},
		{"Yusuf Brandt", "Krems", true},
		{"Yusuf Brandt", "Ried", true},
	} {
		e := CompareEditions([]string{"name", "town"}, before, [][]string{{"Boris Tennant", "Linz"}, {c.name, c.town}})
		if got := e.MayDiffer(0, 1); got != c.mayDiffer {
			t.Errorf("%+v: MayDiffer is %v at a similarity of %v", c, got, e.Similarity(0, 1))
		}
	}
}

func TestSimilarPairsTheRowsOfTwoEditions(t *testing.T) {
	got, err := Similar(t.Context(), []string{"name"}, rowsOf("Alderminster;Wroxeter;Newport"), rowsOf("Newport East;Zennor;Wroxeter Village;Newport West"))
	slices.SortFunc(got, func(a, b Pair) int { return slices.Compare(a[:], b[:]) })
	if want := []Pair{{1, 2}, {2, 0}, {2, 3}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v and %v, want %v", got, err, want)
	}
}
