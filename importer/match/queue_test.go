package match

import (
	"fmt"
	"slices"
	"testing"
)

func TestWhatLowersTheChanceOfADoubt(t *testing.T) {
	for name, c := range map[string]struct {
		a, b     string
		strength float32
		want     float64
	}{
		"nothing":                {"Ann Lee|7", "Tom Lee|7", 0.4, 0.5},
		"a weak pair lacks one":  {"Ann Lee|7", "Tom Lee|", 0.4, 0.5 * unconfirmed},
		"a strong pair does":     {"Ann Lee|7", "Tom Lee|", 0.7, 0.5},
		"only pieces in common":  {"Bamberg|7", "Hamburg|900", 0.7, 0.5 * onlyPieces},
		"but a number that fits": {"Bamberg|7", "Hamburg|7", 0.7, 0.5},
	} {
		g := newGroups(matcherOf("name|size", "a|"+c.a, "b|"+c.b))
		if got := g.estimate(doubt{candidate: candidate{b: 1, chance: 0.5, strength: c.strength}}); !near(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
	for differing, want := range map[int]float64{10: 0.5 * unusual, 60: 0.5} {
		m := matcherOf("name", "a|Ann Lee", "b|Tom Lee")
		m.features = []feature{{0, oneWord}}
		m.tallies = map[[2]int32][]tally{{0, 1}: {{equal: 100 - differing, different: differing}}}
		if got := newGroups(m).estimate(doubt{candidate: candidate{b: 1, chance: 0.5}}); !near(got, want) {
			t.Errorf("if %d of 100 sure pairs differ in a word: got %v, want %v", differing, got, want)
		}
	}
}

func TestTiedPairsShareOneChanceAndTheLikeliestComeFirst(t *testing.T) {
	for partners, want := range map[int]string{
		2: "[0.50 0.45 0.45], 0 to come, 0 rivals, 0 ambiguous",
		4: "[0.50 0.22 0.22], 2 to come, 2 rivals, 0 ambiguous",
		5: "[0.50], 0 to come, 0 rivals, 6 ambiguous",
	} {
		rows := slices.Concat([]string{"a|Ann", "b|Ann", "a|Tom"}, slices.Repeat([]string{"b|Tom"}, partners))
		var candidates []candidate
		for i := range int32(partners) {
			candidates = append(candidates, candidate{a: 2, b: 3 + i, chance: 0.9, similarity: nearlyEqual, tied: true})
		}
		result := newGroups(matcherOf("name", rows...)).join(append(candidates, candidate{b: 1, chance: 0.5, similarity: 0.6}))
		var chances []float64
		for _, d := range result.Doubts {
			chances = append(chances, d.Chance)
		}
		if got := fmt.Sprintf("%.2f, %d to come, %d rivals, %d ambiguous", chances, result.MoreDoubts, len(result.Rivals), result.Ambiguous); got != want {
			t.Errorf("%d partners: got %s, want %s", partners, got, want)
		}
	}
}

func TestEqualRecordsThatChanceExplainsAreOnlyAskedAboutInASmallJob(t *testing.T) {
	for records, want := range map[int]int{smallJob: 1, smallJob + 1: 0} {
		m := matcherOf("name", slices.Repeat([]string{"x|Ann"}, records)...)
		if got := newGroups(m).join([]candidate{{b: 1, chance: 0.05, similarity: 1}}); len(got.Doubts) != want {
			t.Errorf("among %d records, %d pairs wait", records, len(got.Doubts))
		}
	}
}
