package match

import (
	"fmt"
	"math"
	"testing"

	"pgregory.net/rapid"
)

func TestHowWellOneWordStandsForAnother(t *testing.T) {
	for pair, want := range map[[2]string]float64{
		{"corp", "corporation"}:              0.85,
		{"port", "newport"}:                  0.85,
		{"ort", "newport"}:                   0,
		{"inc", "incorporated"}:              0.7,
		{"j", "john"}:                        0.7,
		{"ltd", "limited"}:                   0.7,
		{"lmt", "limited"}:                   0,
		{"ldt", "limited"}:                   0,
		{"mtd", "limited"}:                   0,
		{"ab", "ac"}:                         0,
		{"ann", "ana"}:                       0.85,
		{"smith", "smyth"}:                   0.85,
		{"dunbar", "dinbor"}:                 0,
		{"dunbark", "dinbork"}:               0.85,
		{"dunbark", "dinbolk"}:               0,
		{"abcdefghijklmn", "abcdefghijklop"}: 0.85,
		{"abcdefghijklmn", "bacdefhgijklnm"}: 0,
		{"12", "123"}:                        0,
		{"1234", "1235"}:                     0,
		{"1234", "912345"}:                   0.85,
		{"12345", "12346"}:                   0.5,
		{"12345", "12367"}:                   0,
		{"a2345", "a2346"}:                   0,
		{"lloyd", "ll0yd"}:                   0,
	} {
		v := vocabulary{pieceIDs: map[string]uint32{}}
		a, b := v.newWord(pair[0]), v.newWord(pair[1])
		if got, back := alike(&a, &b, true), alike(&b, &a, true); got != want || back != want {
			t.Errorf("%v: got %v and %v, want %v", pair, got, back, want)
		}
		if want == 0.7 && alike(&a, &b, false) != 0 {
			t.Errorf("%v: an abbreviation counts in another column", pair)
		}
	}
}

// editDistance is the textbook's optimal string alignment.
func editDistance(a, b []rune) int {
	d := make([][]int, len(a)+1)
	for i := range d {
		d[i] = make([]int, len(b)+1)
		for j := range d[i] {
			if i == 0 || j == 0 {
				d[i][j] = i + j
				continue
			}
			d[i][j] = 1 + min(d[i-1][j], d[i][j-1], d[i-1][j-1])
			if a[i-1] == b[j-1] {
				d[i][j] = min(d[i][j], d[i-1][j-1])
			}
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				d[i][j] = min(d[i][j], d[i-2][j-2]+1)
			}
		}
	}
	return d[len(a)][len(b)]
}

func TestWithinEditsAgreesWithTheEditDistance(t *testing.T) {
	word := rapid.StringMatching("[abя]{0,5}")
	rapid.Check(t, func(t *rapid.T) {
		a, b := word.Draw(t, "a"), word.Draw(t, "b")
		for edits := range 4 {
			if distance := editDistance([]rune(a), []rune(b)); withinEdits(a, b, edits) != (distance <= edits) {
				t.Fatalf("the distance is %d, but within %d edits is %v", distance, edits, distance > edits)
			}
		}
	})
}

func TestATypingErrorIsOneSlipOutsideOfNumbers(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"Rme", "Rome"}: true, {"Ulm", "Elm"}: false, {"Öl", "Öle"}: false, {"Rome", "Ruma"}: false, {"Gate 12", "Gaet 12"}: true, {"Gate 12", "Gate 13"}: false, {"A1 2", "A12"}: false,
	} {
		if got := mistyped(pair[0], pair[1]); got != want {
			t.Errorf("%v: got %v", pair, got)
		}
	}
}

func TestDistancesOnTheGlobe(t *testing.T) {
	const degree = 6371 * math.Pi / 180
	for places, want := range map[[2]string]float64{
		{"10|20", "11|20"}: degree, {"0|179.5", "0|-179.5"}: degree, {"60|10", "60|-170"}: 60 * degree, {"0|10", "45|100"}: 90 * degree, {"30|10", "-30|-170"}: 180 * degree,
	} {
		m := matcherOf("lat|lon", "a|"+places[0], "b|"+places[1])
		if got := kilometres(m.row(0), m.row(1), 0); !near(got, want) {
			t.Errorf("%v: got %v km, want %v", places, got, want)
		}
	}
}

func TestHowFarNumbersAgree(t *testing.T) {
	north := func(km float64) string { return fmt.Sprint(km/6371*180/math.Pi, "|1") }
	for _, c := range []struct {
		columns, a, b string
		want, weight  float64
	}{
		{"lat|lon", north(0), north(0), 1, 0.5},
		{"lat|lon", north(0), north(5), 0.95, 0.5},
		{"lat|lon", north(0), north(10), 0.9, 0.5},
		{"lat|lon", north(0), north(10 * math.Sqrt(farApart)), -0.3, 0.5},
		{"lat|lon", north(0), north(10 * farApart), -1.5, 0.5},
		{"lat|lon", north(0), north(5000), -1.5, 0.5},
		{"year", "1990", "1990", 1, 0.15},
		{"year", "1990", "1991", -0.5, 0.15},
		{"year", "1995", "1990", -2, 0.15},
		{"size", "0", "0", 1, 0.1},
		{"size", "99", "101", 0.7, 0.1},
		{"size", "-99", "-101", 0.7, 0.1},
		{"size", "1", "100", -0.5, 0.1},
	} {
		m := matcherOf(c.columns, "a|"+c.a, "b|"+c.b)
		if got, weight := m.agreement(m.row(0), m.row(1), 0); !near(got, c.want) || weight != c.weight {
			t.Errorf("%+v: got %v with the weight %v", c, got, weight)
		}
	}
}

// People see these similarities, and the thresholds for joining and asking were chosen for them.
func TestTheSimilarityOfTwoRecordsAndItsReasons(t *testing.T) {
	for _, c := range []struct {
		columns, a, b string
		want          float64
		reasons       string
	}{
		{"name", "Ann Lee", "LEE, Ann", 1, "name is the same"},
		{"name", "Ann Lee", "Tom Cox", 0, "name differs"},
		{"name", "Jonathan Smith", "Jonathon Smith", 0.7642, "name is similar"},
		{"name", "Elkton Museum", "Elkton Toy Museum", 0.8346, "name is similar"},
		{"name", "Leeds University", "York University", 0.4331, "name is partly the same"},
		{"name", "Inn Alpha Beta Gamma", "Inn Delta Kappa Sigma", 0.1564, "name differs"},
		{"first|last", "Ann|Lee", "Lee|Ann", 1, "first differs, last differs"},
		{"name|town", "Ann Lee|Ayr", "Ann Lee|", 0.9175, "name is the same, town is missing"},
		{"town|name", "Ayr|Ann Lee", "|Ann Lee", 0.9175, "town is missing, name is the same"},
		{"name|town", "Ann Lee|Ayr", "Ann Lea|", 0.6466, "name is similar, town is missing"},
		{"name|town", "Ann Lee|Ayr", "Ann Lee|Rye", 0.5009, "name is the same, town differs"},
		{"name|town", "Ann Lee|", "|Ann Lee", 0.6968, "name is missing, town is missing"},
		{"name|born", "Ann|1980-03-25", "Ann|25/3/1980", 1, "name is the same, born is the same"},
		{"name|born", "Ann|1980-03-25", "Ann|1980-03-26", 0.6897, "name is the same, born is partly the same"},
		{"name|year", "Dune|1984", "Dune|1985", (1 - 0.15*0.5) / 1.15, "name is the same, year differs"},
		{"name|year", "Dune|1984", "Dune|", (1 + 0.015) / 1.03, "name is the same, year is missing"},
		{"name|size", "Ayr|99", "Ayr|101", (1 + 0.1*0.7) / 1.1, "name is the same, size is similar"},
		{"name|size", "Ayr|96", "Ayr|104", (1 + 0.1*0.4) / 1.1, "name is the same, size differs"},
		{"name|lat|lon", "Ayr|10|10", "Ayr|20|10", (1 - 0.5*1.5) / 1.5, "name is the same, the places are 1111.9 km apart"},
		{"lat|lon", "10|10", "20|10", 0, "the places are 1111.9 km apart"},
		{"size", "7", "7", 1, "size is the same"},
	} {
		m := matcherOf(c.columns, "a|"+c.a, "b|"+c.b)
		a, b := m.row(0), m.row(1)
		if got, back := m.compare(a, b), m.compare(b, a); !near(got, c.want) || !near(back, c.want) || m.describe(a, b) != c.reasons || m.describe(b, a) != c.reasons {
			t.Errorf("%s and %s: got %v and %v, because %s; want %v, because %s", c.a, c.b, got, back, m.describe(a, b), c.want, c.reasons)
		}
	}
}

func TestARecordIsVaguerIfAnotherAddsSomethingThatMatters(t *testing.T) {
	for other, want := range map[string]bool{"Elkton Toy Museum": true, "Elkton Museum": false, "Elkton Museum Museums": false, "Elktown Toy Museum": false} {
		m := matcherOf("name", "a|Elkton Museum", "b|"+other)
		if m.vaguer(m.row(0), m.row(1)) != want || m.vaguer(m.row(1), m.row(0)) {
			t.Errorf("beside %s, want %v", other, want)
		}
	}
}
