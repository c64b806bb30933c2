package match

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestRisingIsTheIsotonicRegression(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		values := rapid.SliceOfN(rapid.Float64Range(0, 1), 1, 8).Draw(t, "values")
		weights := rapid.SliceOfN(rapid.Float64Range(0.1, 10), len(values), len(values)).Draw(t, "weights")
		for i, got := range rising(slices.Clone(values), weights) {
			want := 0.0 // the greatest, over all starts up to i, of the least mean up to an end from i on
			for start := range i + 1 {
				least, sum, weight := math.Inf(1), 0.0, 0.0
				for end := start; end < len(values); end++ {
					sum, weight = sum+values[end]*weights[end], weight+weights[end]
					if end >= i {
						least = min(least, sum/weight)
					}
				}
				want = max(want, least)
			}
			if !near(got, want) {
				t.Fatalf("value %d becomes %v, want %v", i, got, want)
			}
		}
	})
}

func TestTheCrowdAroundARecord(t *testing.T) {
	m := matcherOf("name", "a|1", "b|2", "x|3", "a|4")
	for i, score := range []float32{0.9, 0.8, 0.6, 0.2} {
		m.records[0].neighbours = append(m.records[0].neighbours, neighbour{int32(1 + 10*i), 1, score})
	}
	for i, score := range []float32{0.7, 0.5, 0.4, 0.3} {
		m.records[0].neighbours = append(m.records[0].neighbours, neighbour{int32(2 + 10*i), 2, score})
	}
	if without, with, alone := m.crowd(0, 1), m.crowd(0, 2), m.crowd(0, 3); !near(without, (0.8+0.6)/2) || !near(with, 0.3) || alone != 0 {
		t.Errorf("got %v in a source without duplicates, %v in one with them, and %v in one without neighbours", without, with, alone)
	}
	m.records[3].neighbours = []neighbour{{1, 1, 0.5}, {2, 2, 0.5}, {12, 2, 0.4}, {22, 2, 0.2}}
	if usual := m.usual(); len(usual) != 2 || !near(usual[[2]int32{0, 1}], 0.6/2) || !near(usual[[2]int32{0, 2}], (0.4+0.2)/2) {
		t.Errorf("the third nearest are usually at %v", usual)
	}
}

func TestEachRecordKeepsItsStrongestPairAndThoseThatTie(t *testing.T) {
	// The records 0 to 2 are of the source a, 3 to 5 of b, and 6 and 7 of x, which has duplicates.
	for pairs, want := range map[string]string{
		"0 3 0.9, 0 4 0.88, 1 3 0.88, 1 4 0.5": "0+3 1+4",
		"0 3 0.9, 0 4 0.895":                   "0?3 0?4 lost",
		"1 4 0.95, 0 3 0.9, 2 3 0.895":         "1+4 0?3 2?3 lost",
		"0 3 0.9, 1 4 0.9, 0 4 0.9":            "0+3 1+4",
		"0 3 0.9, 0 4 0.9, 1 4 0.895":          "0?3 0?4 lost 1?4",
		"0 3 0.9, 1 3 0.9, 1 4 0.895":          "0?3 1?3 lost 1?4",
		"0 3 0.9, 0 4 0.9, 1 4 0.88":           "0?3 0?4 lost 1+4",
		"0 6 0.9, 0 7 0.9, 1 6 0.5":            "0+6 0+7",
	} {
		m := matcherOf("name", "a|a", "a|b", "a|c", "b|d", "b|e", "b|f", "x|g", "x|h")
		var given []candidate
		for pair := range strings.SplitSeq(pairs, ", ") {
			var c candidate
			fmt.Sscan(pair, &c.a, &c.b, &c.strength)
			given = append(given, c)
		}
		var got []string
		for _, c := range m.pairUp(given) {
			got = append(got, fmt.Sprint(c.a, map[bool]string{false: "+", true: "?"}[c.tied], c.b, map[bool]string{true: " lost"}[c.rival]))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", pairs, got, want)
		}
	}
}

func TestTheStrengthOfAPairIsItsSimilarityAboveTheCrowd(t *testing.T) {
	for sources, crowd := range map[string]float64{"ab": (0.6 + 0.4) / 2 / 2, "ax": 0.2 / 2, "xy": 0.4 / 5} {
		rows := []string{sources[:1] + "|a"}
		for _, name := range "bcde" {
			rows = append(rows, sources[1:]+"|"+string(name))
		}
		for _, name := range "fghi" {
			rows = append(rows, sources[:1]+"|"+string(name))
		}
		m := matcherOf("name", rows...)
		m.records[0].neighbours = []neighbour{{1, 1, 0.9}, {2, 1, 0.6}, {3, 1, 0.4}, {4, 1, 0.2}}
		m.records[1].neighbours = []neighbour{{0, 0, 0.9}}
		m.records[5].neighbours = []neighbour{{4, 1, weakest}}
		all := m.candidates(newGroups(m))
		if first := all[0]; first.a != 0 || first.b != 1 || first.similarity != 0.9 || !near(first.strength, (0.9-crowd/2)/(1-crowd/2)) ||
			slices.ContainsFunc(all[1:], func(c candidate) bool { return c.b == 1 || c.a == 5 }) {
			t.Errorf("%s: got %+v", sources, all)
		}
	}
}

// pairsAt makes up some pairs for each level of strength.
func pairsAt(counts map[int]int) (pairs []candidate) {
	for level, n := range counts {
		pairs = append(pairs, slices.Repeat([]candidate{{strength: (float32(level) + 0.5) / levels}}, n)...)
	}
	return pairs
}

// Between two sources of about a hundred records, a weak pair is believed if strangers are never that alike, or if
// few records are still free. Even a strong pair is not believed if strangers are often as alike.
func TestAPairIsLikelyIfChanceDoesNotExplainItsStrength(t *testing.T) {
	some := map[int]int{90: 20, 60: 10, 35: 10}
	for name, c := range map[string]struct {
		duplicates       [2]bool
		found, strangers map[int]int
		within, across   float32 // how similar third nearest records usually are
		want             [3]float64
	}{
		"nothing is known":              {want: [3]float64{0.0414, 0.6055, 0.9911}},
		"no source shows its strangers": {duplicates: [2]bool{true, true}, found: some, want: [3]float64{0.0414, 0.6055, 0.9911}},
		"strangers are never alike":     {found: some, want: [3]float64{0.7964, 0.9162, 0.9991}},
		"they are at weak levels":       {found: some, strangers: map[int]int{58: 1, 33: 8}, want: [3]float64{0.1848, 0.8302, 0.9991}},
		"but most records are taken":    {found: map[int]int{90: 80, 60: 10, 35: 5}, strangers: map[int]int{58: 1, 33: 8}, want: [3]float64{0.5799, 0.9121, 0.9998}},
		"they are at every level":       {found: some, strangers: map[int]int{90: 4, 60: 3, 35: 5}, want: [3]float64{0.0094, 0.4263, 0.5759}},
		"one source has duplicates":     {duplicates: [2]bool{false, true}, found: some, strangers: map[int]int{90: 4, 60: 3, 35: 5}, want: [3]float64{0.0058, 0.1321, 0.4823}},
		"they share a style":            {found: some, strangers: map[int]int{90: 4, 60: 3, 35: 5}, within: 0.39, across: 0.29, want: [3]float64{0.7964, 0.8670, 0.8670}},
	} {
		m := &matcher{sources: []source{{size: 100, duplicates: c.duplicates[0]}, {size: 120, duplicates: c.duplicates[1]}}}
		lost := candidate{strength: 0.35, rival: true}
		between := map[[2]int32][]candidate{{0, 1}: append(pairsAt(c.found), lost), {0, 0}: pairsAt(c.strangers), {1, 1}: pairsAt(c.strangers)}
		usual := map[[2]int32]float32{{0, 0}: c.within, {1, 1}: c.within, {0, 1}: c.across, {1, 0}: c.across}
		chances := m.chances(between, usual, [2]int32{0, 1})
		if got := []float64{chances[35], chances[60], chances[90]}; !slices.EqualFunc(got, c.want[:], near) || !slices.IsSorted(chances) {
			t.Errorf("%s: the levels 35, 60 and 90 have the chances %.4f, want %v", name, got, c.want)
		}
	}
}
