package measure

import (
	"fmt"
	"maps"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func texts(all ...string) (values []assertion.ObjectValue) {
	for _, text := range all {
		values = append(values, assertion.Text(text))
	}
	return values
}

func TestEqualWithoutDescription(t *testing.T) {
	rows := [][]string{
		{"28 days", "4 weeks", "4 Weeks", "672 h", "4 wks"}, {"18 months", "1.5 years"}, {"1 month"}, {"30 days"}, {"1 h 30 min", "90 minutes"},
		{"250 mg", "250 MG", "250mg", "250MG", "0.25 g", "250,000 mcg", "２５０ mg"}, {"250 Mg"}, {"250 mL", "250 ML", "¼ l"}, {"250"}, {"250 %", "250 percent"},
		{"2 mg/mL", "2 MG/ML", "2 g per litre"}, {"10-20 mg", "10 mg to 0.02 g", "between 10 and 20 mg"}, {"10-20"}, {"<3 kg", "under 3000 g"},
		{"3 mW"}, {"3 MW", "3000 kW", "3000 KW"}, {"3 mw"}, {"3 mW peak", " 3  mW  PEAK "}, {"3 MW peak"}, {"3 mM"}, {"3 mm", "3 MM"}, {"3 mA"}, {"3 MA"}, {"3 mΩ"}, {"3 MΩ"},
		{"16 Gb"}, {"16 GB", "16 gb", "16000 MB"}, {"2 GB"}, {"16 Gb RAM"}, {"16 GB RAM", "16 gb ram"}, {"16 Mbps"}, {"16 MBps"}, {"2 Gy"}, {"2 Sv", "2000 mSv"},
		{"7 MT", "7 mt"}, {"7 kg"}, {"7 t", "7 tonnes"}, {"7 m", "700 cm"}, {"7 M"}, {"7 million"}, {"0 °C", "32 °F", "273.15 K"},
		{"80 000 EUR", "80k EUR", "€80,000", "EUR 80K", "80000 euros", "80k€", "0.08 million eur", "80.000,00 €"}, {"80.000 EUR"}, {"80 EUR"},
		{"80k USD", "US$80,000", "$80k USD"}, {"$80k", "80,000 dollars"}, {"-$5", "$-5"}, {"$1.250bn", "$1250m"}, {"$10-$20", "10 to 20 $"}, {"10k-20k EUR", "€10-20k"},
		{"€0.30/kWh", "300 EUR per MWh"}, {"$3 per 1M tokens", "$3.00/1M tokens"}, {"$3"}, {"1234567890123456 EUR"}, {"1234567890123457 EUR"},
		{"2023-11-25", "25 November 2023", "Nov 25, 2023", "11/25/2023", "25.11.2023", "+2023-11-25T00:00:00Z"}, {"20231125"}, {"2023.11.25"}, {"2023-11-05"}, {"05/11/2023"}, {"11/05/2023"},
		{"2023-11-25T10:00:00.1Z"}, {"2023-11-25T10:00:00.2Z"}, {"2023-11"}, {"November 2023"},
		{"1.1"}, {"1.10"}, {"007"}, {"7"}, {"09L"}, {"9L"}, {"4K", "4k"}, {"6G"}, {"6G1", "6g1"}, {"24IN"}, {"2 ft", "2FT"}, {"3D", "3d"}, {"PHP 8.1"}, {"PHP 8.10"}, {"120/80"}, {"3/2"}, {"1980s"}, {"33 min"}, {"5 pm", "5 PM"},
	}
	checkRows(t, NewReader(nil), rows)
	checkRows(t, NewLiteralReader(nil), rows)
}

func TestRangesKeepToTheirDimension(t *testing.T) {
	r := NewReader(nil)
	for text, want := range map[string]bool{"15 g": true, "0.02 kg": true, "21 g": false, "15 m": false, "15 EUR": false, "15": false} {
		wide, precise := r.Read(assertion.Text("10-20 g")), r.Read(assertion.Text(text))
		if wide.Contains(precise) != want || wide.Overlaps(precise) != want {
			t.Errorf("10-20 g and %s: want %t", text, want)
		}
	}
}

func TestConversions(t *testing.T) {
	for _, test := range []struct {
		p      *assertion.Schema
		values []assertion.ObjectValue
		want   map[int]int
	}{
		{nil, texts("4808 m", "15,774 ft", "15,800 ft"), map[int]int{1: 0}},
		{nil, texts("26 °C", "tall", "79 °F"), map[int]int{2: 0}},
		{nil, texts("5 ft 4 in", "163 cm"), map[int]int{1: 0}},
		{nil, texts("1 year", "363 days", "365 days"), map[int]int{2: 0}},
		{nil, texts("2 nmi", "3700 m"), map[int]int{1: 0}},
		{nil, texts("1 mi", "1.61 km", "1609 m"), map[int]int{1: 0}}, // the last two contradict each other
		{nil, texts("1 kg", "1004 g", "2 lb"), nil},
		{nil, texts("1 mi", "5281 ft"), nil},
		{nil, texts("100 kg", "222 lb"), nil},
		{nil, texts("20 weeks", "141 days"), nil},
		{nil, texts("100 EUR", "100 USD", "100 m", "100 s"), nil},
		{numbers("m"), append(texts("15,774 ft"), assertion.Number(4808)), map[int]int{1: 0}},
		{numbers("Cel"), texts("26", "79 °F", "26.1"), map[int]int{1: 0}},
	} {
		r, got := NewReader(test.p), map[int]int{}
		r.Conversions(test.values, func(from, to int) {
			got[from] = to
			if low, high := r.Reach(r.Read(test.values[to])); r.Read(test.values[from]).Low < low || r.Read(test.values[from]).Low > high {
				t.Errorf("%v is beyond the reach of %v", test.values[from], test.values[to])
			}
		})
		if !maps.Equal(got, test.want) {
			t.Errorf("%v: joined %v, want %v", test.values, got, test.want)
		}
		NewLegacyReader(test.p).Conversions(test.values, func(int, int) { t.Errorf("%v: joined by the old rules", test.values) })
	}
}

func TestConversionsAmongManyValues(t *testing.T) {
	var values []assertion.ObjectValue
	for metres := 1000; metres < 3000; metres++ {
		values = append(values, texts(fmt.Sprint(metres, " m"), fmt.Sprintf("%.0f ft", float64(metres)/0.3048))...)
	}
	joined := 0
	NewReader(nil).Conversions(values, func(from, to int) {
		if from == to+1 {
			joined++
		}
	})
	if joined != len(values)/2 {
		t.Errorf("%d of %d pairs are joined", joined, len(values)/2)
	}
}

func TestPlainValuesAllocateNothing(t *testing.T) {
	values := append(texts("approved", "44.2"), assertion.Number(1), assertion.Number(2.5))
	for _, p := range []*assertion.Schema{nil, numbers("mg")} {
		r := NewReader(p)
		if n := testing.AllocsPerRun(10, func() { r.Conversions(values, func(int, int) {}) }); n > 0 {
			t.Errorf("%+v: %v allocations", p, n)
		}
	}
}

func TestUsualSpellingsAreUnits(t *testing.T) {
	for word, u := range usualWords {
		if u.factor == 0 {
			t.Errorf("%s stands for no unit", word)
		}
	}
}
