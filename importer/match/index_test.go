package match

import (
	"cmp"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
)

// madeUpRows returns records of the sources a and b whose names have two or three of some common words.
func madeUpRows(n int) (rows []string) {
	random, words := rand.New(rand.NewPCG(1, 2)), []string{"north", "south", "mill", "ford", "bridge", "church", "market", "green", "hall", "upper", "lower", "stone"}
	for i := range n {
		row := []string{"a|", "b|"}[i%2]
		for _, at := range random.Perm(len(words))[:2+random.IntN(2)] {
			row += words[at] + " "
		}
		rows = append(rows, row)
	}
	return rows
}

func searchOf(m *matcher) *search {
	return &search{matcher: m, index: m.newIndex(), votes: make([]float32, len(m.records)), best: make([][]neighbour, len(m.sources))}
}

func TestTheIndexListsTheRecordsOfEachKeyInOrder(t *testing.T) {
	m := matcherOf("name", append(madeUpRows(30), "a|", "x|mill", "x|mill")...)
	want, entries := map[uint32][]int32{}, 0
	for i := range m.records {
		for _, key := range m.keys(nil, &m.records[i]) {
			want[key], entries = append(want[key], int32(i)), entries+1
		}
	}
	x := m.newIndex()
	for key, records := range want {
		if !slices.Equal(x.of(key), records) || len(x.records) != entries {
			t.Fatalf("the key %d has %v, want %v", key, x.of(key), records)
		}
	}
	if len(m.keys(nil, m.row(30)))+len(m.keys(nil, m.row(32))) > 0 {
		t.Error("an empty or a repeated record has keys")
	}
}

func TestWhatTwoRecordsShareInTheIndexBesidesPieces(t *testing.T) {
	for _, c := range []struct {
		columns, a, b string
		want          int
	}{
		{"name", "ab", "cd", 0},
		{"name", "ab", "ab", 2},                            // the word, and the whole
		{"name", "ab cd", "cd ab", 4},                      // also the pair of words
		{"name", "ab cd ef", "cd ab gh", 3},                // but not the whole
		{"name", "a b c d e f", "a b c d e f", 6 + 10 + 1}, // only five words are paired
		{"name", "ab=x", "ab=x", 3},                        // also the word with what must be equal
		{"name", "ab=x", "ab=y", 1},
		{"name|size", "ab|7", "ab|7", 4},
		{"name|size", "ab|7", "cd|7", 1},
		{"name|size", "ab|7", "ab|8", 1},
		{"name|size", "ab|", "ab|", 2},
		{"size|depth", "7|8", "8|7", 0},
		{"name|lat|lon", "ab|40.1|10.1", "ab|40.1|10.1", 5 + 3}, // five grids, of which the coarsest goes with the word
		{"lat|lon", "40.0002|10.0002", "40.0003|10.0003", 5 + 1},
		{"lat|lon", "40.0002|10.0002", "40.0022|10.0002", 4 + 1},
		{"lat|lon", "40.0002|10.0002", "40.0002|10.0042", 3 + 1},
		{"lat|lon", "40.0002|10.0002", "40.1|10.1", 1 + 1},
		{"lat|lon", "40.25|10.25", "39.77|9.77", 1 + 1},
		{"lat|lon", "40.25|10.25", "40.27|10.25", 1},
		{"lat|lon", "40.1|10.1", "-40.1|10.1", 0},
		{"lat|lon", "40.1|10.1", "10.1|40.1", 0},
	} {
		m := matcherOf(c.columns, "a|"+c.a, "b|"+c.b)
		other := m.keys(nil, m.row(1))
		shared := slices.DeleteFunc(m.keys(nil, m.row(0)), func(key uint32) bool { return int(key) < len(m.spread) || !slices.Contains(other, key) })
		if len(shared) != c.want {
			t.Errorf("%s and %s share %d keys, want %d", c.a, c.b, len(shared), c.want)
		}
	}
}

func TestPlacesOnEitherSideOfARoundCoordinateShareACell(t *testing.T) {
	for _, places := range [][2]string{{"39.9999|10.1234", "40.0001|10.1234"}, {"40.1234|9.9999", "40.1234|10.0001"}} {
		m := matcherOf("lat|lon", "a|"+places[0], "b|"+places[1])
		a, b := m.keys(nil, m.row(0)), m.keys(nil, m.row(1))
		if a[0] == b[0] || !slices.Equal(a[1:], b[1:]) {
			t.Errorf("%v have the keys %v and %v, of which only those of the finest grid should differ", places, a, b)
		}
	}
}

func TestAShortlistHasTheRecordsThatShareTheMostRareKeys(t *testing.T) {
	m := matcherOf("name", madeUpRows(80)...)
	s := searchOf(m)
	for i := range m.records {
		votes := make([]float32, len(m.records))
		for _, key := range m.keys(nil, &m.records[i]) {
			for _, other := range s.index.of(key) {
				votes[other] += float32(bits.Len(uint(len(m.records)/len(s.index.of(key)))) + 1)
			}
		}
		distance := func(n neighbour) int { return max(int(n.record)-i, i-int(n.record)) }
		order := func(a, b neighbour) int { return cmp.Or(cmp.Compare(b.score, a.score), distance(a)-distance(b)) }
		for source, got := range s.shortlist(i) {
			var want []neighbour
			for other, score := range votes {
				if other != i && score > 0 && int(m.sourceOf[other]) == source {
					want = append(want, neighbour{int32(other), int32(source), score})
				}
			}
			slices.SortFunc(want, order)
			if !slices.EqualFunc(got, want[:min(len(want), shortlisted)], func(a, b neighbour) bool { return order(a, b) == 0 }) {
				t.Fatalf("record %d has the shortlist %v, want the first of %v", i, got, want)
			}
		}
	}
}

func TestOfVeryManyEqualRecordsOnlyThoseNearbyAreRead(t *testing.T) {
	const records, budget = 1000, 2 * entriesRead
	s := searchOf(matcherOf("name", slices.Repeat([]string{"a|Acme"}, records)...))
	for i, first := range map[int]int32{0: 0, 500: 500 - budget/2, records - 1: records - budget} {
		list := s.shortlist(i)[0]
		if len(s.found) != budget || s.found[0] != first || len(list) != shortlisted || max(int(list[0].record)-i, i-int(list[0].record)) != 1 {
			t.Errorf("for record %d, %d from %d on are read, and the shortlist is %v", i, len(s.found), s.found[0], list)
		}
	}
}

func TestNeighboursAreTheMostSimilarOfEachSourceThatMayBeEqual(t *testing.T) {
	m := matcherOf("name", "a|Elkton Glass Museum=us", "b|Elkton Glass Museum=uk", "b|Glass", "b|Elkton Glass Museum Shop=US", "b|Elkton Glass Museum",
		"b|Elkton Toy Museum", "b|Museum of Something Else", "a|Elkton", "a|Rye", "x|Rye", "x|Rye")
	if err := m.findNeighbours(t.Context()); err != nil {
		t.Fatal(err)
	}
	for row, want := range map[int][]int32{0: {7, 4, 3, 2, 5}, 8: {9}, 10: {9}} {
		var got []int32
		for _, n := range m.row(row).neighbours {
			got = append(got, m.records[n.record].at)
			if !near(n.score, m.compare(m.row(row), &m.records[n.record])) {
				t.Errorf("row %d has the neighbour %+v", row, n)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("row %d has the neighbours %v, want %v", row, got, want)
		}
	}
}

func TestNearnessIsLearnedFromNamesakes(t *testing.T) {
	const usual, kmPerDegree = 10, 111.195
	for _, c := range []struct {
		sources   string
		pairs     int
		km, want  float64
		otherName string
	}{
		{"ab", 5, 2, 8, ""},
		{"ab", 4, 2, usual, ""},
		{"ab", 5, 0.005, 0.05, ""},
		{"ab", 5, 0, usual, ""},
		{"ab", 5, 99, 396, ""},
		{"ab", 5, 101, usual, ""},
		{"aa", 5, 2, usual, ""},
		{"xx", 5, 2, 8, ""},
		{"ab", 5, 2, usual, " and something else"},
	} {
		var rows []string
		for i, name := range []string{"Ayr", "Bude", "Cowes", "Deal", "Ely"}[:c.pairs] {
			rows = append(rows, fmt.Sprintf("%c|%s|0|%d", c.sources[0], name, i+1), fmt.Sprintf("%c|%s|%f|%d", c.sources[1], name+c.otherName, c.km/kmPerDegree, i+1))
		}
		m := matcherOf("name|lat|lon", rows...)
		if err := m.findNeighbours(t.Context()); err != nil || !near(m.nearKm, c.want) {
			t.Errorf("%+v: got %v km and %v", c, m.nearKm, err)
		}
	}
}
