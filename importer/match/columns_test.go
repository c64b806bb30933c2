package match

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
)

func TestWhatAColumnIsTakenFor(t *testing.T) {
	for _, c := range []struct {
		name, values string
		want         kind
	}{
		{"siteLat", "-90 90", latitude},
		{"lat", "90.5", quantity},
		{"lat", "-90.5", quantity},
		{"flat", "45.5", quantity},
		{"Y", "-89.5 89.5", latitude},
		{"y", "45", quantity},
		{"y", "90.5", quantity},
		{"Länge", "-180 360", longitude},
		{"lon", "360.5", quantity},
		{"x", "-179.5 179.5", longitude},
		{"x", "45", quantity},
		{"x", "180.5", quantity},
		{"house_no", "1 22", text},
		{"piano", "1 22", quantity},
		{"born", "1980-03-25 25/03/1980 19800325", date},
		{"built", "1700 2100", year},
		{"built", "1699 800", quantity},
		{"built", "1999.5", quantity},
		{"year", "-5000 800", year},
		{"year", "2101 800", quantity},
		{"size", "-1 2 3 4 many", quantity},
		{"size", "1 2 3 many", text},
		{"size", "", text},
		{"size", "3456 7890", text},
		{"size", "345 789", quantity},
		{"size", "34.5 78.9", quantity},
		{"size", "1 3456 4567 5678 6789", text},
		{"size", "3456 78901", quantity},
	} {
		if got := kindOf(c.name, strings.Fields(c.values)); got != c.want {
			t.Errorf("%s with %s is of the kind %d, want %d", c.name, c.values, got, c.want)
		}
	}
}

func TestSpellingsOfNumbersAndDates(t *testing.T) {
	for text, want := range map[string]float64{
		"$ 12.5": 12.5, "12,5 %": 12.5, ",5": 0.5, "1,250": 1250, "1,250.5": 1250.5, "1.250,5": 1250.5, "1,250,000": 1250000,
		"": math.NaN(), "many": math.NaN(), "inf": math.NaN(), "1e39": math.NaN(),
	} {
		if got := number(text); !near(got, want) {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
	if got := coordinate("48,125", 0); got != 48.125 {
		t.Errorf("a coordinate with a decimal comma is read as %v", got)
	}
	for text, want := range map[string]string{"2024-11-03": "20240311", "11/3/2024": "20240311", "March 25, 2024": "20240325", "soon": ""} {
		if got := plainDate(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestTheCellsOfARecord(t *testing.T) {
	none := math.NaN()
	for _, c := range []struct {
		columns, first string
		want           []float64
	}{
		{"place", "48.5, 2.5", []float64{48.5, 2.5}},
		{"place", "120.5, 48.5", []float64{48.5, 120.5}},
		{"place", "90.0, 48.5", []float64{90, 48.5}},
		{"place", "POINT(2.5 48.5)", []float64{48.5, 2.5}},
		{"place", "[2.5, 90.0]", []float64{90, 2.5}},
		{"place", "[48.5, -120.5]", []float64{48.5, -120.5}},
		{"place|size", "48.5, 2.5|7", []float64{7, 48.5, 2.5}},
		{"lon|size|lat", "2,25|1,5|48,25", []float64{1.5, 48.25, 2.25}},
		{"lat|lon|lat 2", "1.5|2.5|3.5", []float64{1.5, 2.5, 3.5}},
		{"lon", "2.5", []float64{2.5}},
		{"lat|lon", "0|2.5", []float64{0, 2.5}},
		{"lat|lon", "2.5|0", []float64{2.5, 0}},
		{"lat|lon", "0|0", []float64{none, none}},
		{"size|more", "0|0", []float64{0, 0}},
		{"name|more", "Unknown", []float64{none, none}},
	} {
		if got := matcherOf(c.columns, "a|"+c.first).row(0).cells; !slices.EqualFunc(got, c.want, near) {
			t.Errorf("%s as %s: got %v, want %v", c.first, c.columns, got, c.want)
		}
	}
	for _, odd := range []string{"95|2.5", "|2.5", "1.5|", "1.5|east"} {
		if got := matcherOf("lat|lon", "a|"+odd, "a|1|1", "a|2|2", "a|3|3", "a|4|4").row(0).cells; slices.ContainsFunc(got, has) {
			t.Errorf("%s is the place %v", odd, got)
		}
	}
	m := matcherOf("born|place", "a|long ago|nowhere", "a|2001-01-02|1.5 1.5", "a|2002-01-02|2.5 2.5", "a|2003-01-02|3.5 3.5", "a|2004-01-02|4.5 4.5")
	if got := m.row(0); len(got.words) != 2 || len(m.row(1).words) != 1 || has(got.cells[1]) {
		t.Errorf("odd values among dates and places give %+v", got)
	}
}

func TestASampleIsSpreadOverAllValues(t *testing.T) {
	for values, want := range map[int]int{499: 499, 500: 250, 1200: 400} {
		rows := []string{"a| N/A "}
		for i := range values {
			rows = append(rows, fmt.Sprintf("a|%04d", i))
		}
		if got := matcherOf("name", rows...).sample(0); len(got) != want || got[0] != "0000" || got[len(got)-1] < fmt.Sprintf("%04d", values-3) {
			t.Errorf("of %d values, %d from %s to %s are taken", values, len(got), got[0], got[len(got)-1])
		}
	}
}
