package match

import (
	"math"
	"slices"
	"strings"
	"testing"
)

// matcherOf reads rows such as "a|Paris|48.85", which begin with their source. The sources x and y have duplicates.
// What follows "=" must be equal.
func matcherOf(columns string, rows ...string) *matcher {
	in := Input{Columns: strings.Split(columns, "|"), Duplicates: map[string]bool{"x": true, "y": true}}
	for _, row := range rows {
		row, equal, _ := strings.Cut(row, "=")
		cells := strings.Split(row, "|")
		in.Records = append(in.Records, Record{Source: cells[0], Values: cells[1:], Equal: []string{equal}})
	}
	return newMatcher(in)
}

// row returns a record by its position in the input.
func (m *matcher) row(i int) *record { return &m.records[m.position[i]] }

// near allows for the rounding of 32 bits, and for processors that multiply and add in one step.
func near[T float32 | float64](got T, want float64) bool {
	return math.Abs(float64(got)-want) < 0.001 || math.IsNaN(float64(got)) && math.IsNaN(want)
}

func TestTheWordsOfAText(t *testing.T) {
	for text, want := range map[string]string{
		" Crème-Brûlée &amp; Co. ":      "creme brulee co",
		"Łódź, Þórshöfn, ΟΔΟΣ οδός":     "lodz thorshofn οδοσ οδοσ",
		"O'Brien d’Or ﬁve ½":            "obrien dor five 1 2",
		"PS-LX350 350/a v1.x a-b 7":     "pslx350 350a v1x a b 7",
		"7 a/b":                         "7 a b",
		"a-1":                           "a1",
		"1-a":                           "1a",
		"a+1":                           "a 1",
		"שָׁלוֹם مُحَمَّد ٠":            "שלום محمد ٠",
		"a\u0300b\u036fc\u0591d":        "abcd",
		"a\u0370":                       "a\u0371",
		"दिल्ली":                        "दिल्ली",
		"北京大学":                          "北京 京大 大学",
		"北 abc京 大学x":                    "北 abc 京 大学 x",
		"ガス":                            "カ\u3099 \u3099ス",
		"กขค":                           "กข ขค",
		"서울":                            "\u1109\u1165\u110b\u116e\u11af",
		strings.Repeat("é", 41):         strings.Repeat("e", 40),
		strings.Repeat("a ", 41):        strings.Repeat("a ", 39) + "a",
		strings.Repeat(" ", 999) + "ab": "a",
	} {
		if got := strings.Join(wordsOf(text), " "); got != want {
			t.Errorf("%.40q: got %q, want %q", text, got, want)
		}
	}
}

func TestWordsAreCutIntoPieces(t *testing.T) {
	m := matcherOf("name|other", "a|Ann Ann 北京|ann", "b|Anna 7|")
	pieces := make([]string, len(m.vocabulary.pieceIDs))
	for piece, id := range m.vocabulary.pieceIDs {
		pieces[id] = piece
	}
	for text, want := range map[string]struct {
		pieces string
		count  int
	}{"ann": {" an|ann|nn ", 2}, "anna": {" an|ann|nna|na ", 1}, "北京": {"北|京", 1}, "7": {" 7 ", 1}} {
		w := m.vocabulary.words[m.vocabulary.wordIDs[text]]
		var got []string
		for _, id := range w.pieces {
			got = append(got, pieces[id])
		}
		if strings.Join(got, "|") != want.pieces || w.count != want.count || w.digits != (text == "7") {
			t.Errorf("%s has the pieces %q, and is %+v", text, got, w)
		}
	}
}

func TestRareWordsAndNumbersWeighMore(t *testing.T) {
	m := matcherOf("name", "a|ltd qux 123", "a|ltd foo", "a|ltd bar")
	words := m.row(0).words
	// The rarity of a word is 1 + ln((records + 1) / (occurrences + 1)), and its weight goes with the square of that.
	if common, rare, digits := words[0].weight, words[1].weight, words[2].weight; !near(rare/common, math.Pow(1+math.Log(2), 2)) || !near(digits/rare, digitsWeight) {
		t.Errorf("the weights are %v, %v and %v", common, rare, digits)
	}
}

func TestALongValueCountsForMoreButNotInProportion(t *testing.T) {
	m := matcherOf("short|long|none", "a|abc|defghijklmno|", "a|pqr||")
	share := 1 / (1 + math.Pow(4, 0.3)) // of a value beside one that has four times as many pieces
	if cells := m.row(0).cells; !near(cells[0], share) || !near(cells[1], 1-share) || has(cells[2]) {
		t.Errorf("the shares are %v, want %v first", cells, share)
	}
	if !near(m.columns[0].weight, 1+share) || !near(m.columns[1].weight, 1-share) || m.columns[2].weight != 0 {
		t.Errorf("the columns are %+v", m.columns)
	}
}

func TestASourceCountsItsDistinctRecordsWithValues(t *testing.T) {
	m := matcherOf("name", "a|Ann", "a|Ann", "a|", "x|Ann", "x|Ann", "x|Ann=other", "x|Tom", "y|Tom", "y|Tom")
	if want := []source{{"a", false, 2}, {"x", true, 3}, {"y", true, 1}}; !slices.Equal(m.sources, want) {
		t.Errorf("got %+v", m.sources)
	}
}
