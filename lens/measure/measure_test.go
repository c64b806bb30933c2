package measure

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

func numbers(unit string) *assertion.Schema {
	return &assertion.Schema{Type: assertion.TypeNumber, Unit: unit}
}

// What texts say, by the readings' own spelling; "" is no reading.
func TestNumbers(t *testing.T) {
	comma := numbers("")
	comma.DecimalComma = true
	for _, test := range []struct {
		p     *assertion.Schema
		texts map[string]string
	}{
		{numbers(""), map[string]string{
			"44.2": "44.2", " 44.2 ": "44.2", "44,2": "44.2", "0,442": "0.442", "-5": "-5", "−5": "-5", "–5": "-5", "+5": "5", ".5": "0.5", "4４": "44",
			"1,234": "1234", "1.234": "1.2340", "1,234.5": "1234.5", "1.234,5": "1234.5", "1 234.5": "1234.5", "1'234": "1234", "1’234’567": "1.234567e+06",
			"12,345,678": "1.2345678e+07", "1 234,567": "1234.567", "0,123": "0.123", "1234,567": "1234.567",
			"1e3": "1000", "5E-3": "0.005", "4.5 × 10⁹": "4.5e+09", "4.5 x 10^-3": "0.0045", "10³": "1000", "1½": "1.5", "-0": "0",
			"40–48": "40 to 48", "40 - 48": "40 to 48", "40-48": "40 to 48", "-5 to -3": "-5 to -3", "Between 40 and 48": "40 to 48", "from 1,000 to 2,000": "1000 to 2000",
			"<0.1": "<0.1", "< 0": "<0", "≥ 5": ">=5", "more than 3": ">3", "up to 3": "<=3", "at least 1,000": ">=1000", "~44": "44", "about 44": "44",
			"": "", "+": "", "44 %": "", "12,34,567": "", "1,23": "1.23", "1.2.3": "", "1 23": "", "1,234,56": "", "48 to 40": "", "40 to": "", "from 40": "", "between 40": "", "between 40 to 48": "", "<40 to 48": "", "+NaN": "", "Infinity": "",
			"0x10": "", "1e999": "", "44.2.": "", "44 ± 2": "", "$44": "", "2024-03-05": "", "forty": "", "5'4": "", "1_000": "",
		}},
		{comma, map[string]string{"1,234": "1.2340", "1.234": "1234", "44.2": "44.2", "1,234.5": "1234.5", "1.234.567": "1.234567e+06"}},
		{numbers("%"), map[string]string{"44.2 %": "44.2", "44.2%": "44.2", "0.442": "0.442", "44.2 percent": "44.2", "5 ‰": "0.5", "40–48 %": "40 to 48", "40%-48%": "40 to 48", "<0.1 %": "<0.1", "44.2 mg": ""}},
		{numbers("mg"), map[string]string{"10 mg 5 mg": "", "10 mg 2": "", "10 mg 5 µg": "10.0050", "1 g": "1000", "44.2 µg": "0.0442", "5 mcg": "0.005", "5 MG": "5", "5 milligrams": "5", "1 oz": "28349.523125", "500 mg–1 g": "500 to 1000", "5mg-10mg": "5 to 10", "5 mL": "", "5 Mg": ""}},
		{numbers("kg"), map[string]string{"3 t": "3000", "3 Mt": "3e+09", "2 million tonnes": "2e+09", "3 KG": "3", "3 mt": "", "3 MT": "", "3 mts": "", "3 ct": "", "3 pt": "", "3 kt": ""}},
		{numbers("g/L"), map[string]string{"3 mg/ML": "3", "3 MG/ML": "3", "3 Mg/mL": "", "3 Mg/L": ""}},
		{numbers("m"), map[string]string{"3 MM": "0.003", "3 Mm": "", "3 Nm": "", "3 NM": "", "3 pm": "3e-12"}},
		{numbers("mSv"), map[string]string{"3 Sv": "3000", "3 microsieverts": "0.003"}},
		{numbers("uF"), map[string]string{"3 nF": "0.003", "3 F": "3e+06", "3 MF": ""}},
		{numbers("g"), map[string]string{"44.2 mg": "0.0442", "<100 mg": "<0.1", "0.1 kg": "100"}},
		{numbers("h"), map[string]string{"90 min": "1.5", "90 minutes": "1.5", "2 days": "48", "2 hrs": "2", "1 wk": "168", "3600 s": "1", "1 h 30 min": "1.5", "2h15m36s": "", "2h15min36s": "2.26", "1 h 90 min": "", "1 h 30": "", "1 h 30 min to 2 h": "1.5 to 2", "1-2 h": "1 to 2"}},
		{numbers("a"), map[string]string{"18 months": "1.5", "2 years": "2", "1 yr": "1"}},
		{numbers("km"), map[string]string{"26.2 miles": "42.1648128", "5 mi": "8.04672", "5 ft 4 in": "0.0016256", "1500 metres": "1.5"}},
		{numbers("km/h"), map[string]string{"60 mph": "96.56064", "10 m/s": "36", "60 miles per hour": "96.56064"}},
		{numbers("Cel"), map[string]string{"98.6 °F": "37", "32 °F": "0", "37 °C": "37", "37℃": "37", "310.15 K": "37", "37 C": "37", "98.6 F": "37"}},
		{numbers("[degF]"), map[string]string{"37 °C": "98.6", "36–38 °C": "96.8 to 100.4"}},
		{numbers("mm[Hg]"), map[string]string{"120 mmHg": "120", "120 mm Hg": "120", "15.99864 kPa": "120", "120/80": ""}},
		{numbers("mg/kg"), map[string]string{"5 µg/g": "5", "5 mg per kg": "5", "5 MG/KG": "5", "5 mg/L": ""}},
		{numbers("mmol/L"), map[string]string{"5.5 mM": "5.5", "5.5 mmol/l": "5.5", "5.5 millimoles per liter": "5.5", "5.5 mEq/L": ""}},
		{numbers("/L"), map[string]string{"4.5 × 10⁹/L": "4.5e+09", "4.5 10*9/L": "4.5e+09"}},
		{numbers("[IU]/mL"), map[string]string{"100 U/mL": "100", "100 units/mL": "100", "100 IU/mL": "100"}},
		{numbers("U/L"), map[string]string{"40 U/L": "40"}},
		{numbers("mL"), map[string]string{"5 ML": "", "5 cc": "5"}},
		{numbers("ML"), map[string]string{"5 ML": "5", "5000 kL": "5"}},
		{numbers("Hz"), map[string]string{"5 s-1": "5"}},
		{numbers("MBy"), map[string]string{"1 GB": "1000", "1 MiB": "1.048576", "8 Mbit": "1"}},
	} {
		r := NewReader(test.p)
		for text, want := range test.texts {
			got := r.Read(assertion.Text(text))
			if want == "" && r.Fits(assertion.Text(text)) || want != "" && (got.Type != assertion.TypeNumber || got.String() != want) {
				t.Errorf("unit %q: %q reads as %s %q, want %q", test.p.Unit, text, got.Type, got, want)
			}
		}
	}
	if r := NewReader(numbers("%")); r.Read(assertion.Text("44.2 %")) != r.Read(assertion.Number(44.2)) || r.Read(assertion.Boolean(true)).Type != "" {
		t.Error("numbers and texts are not read alike")
	}
}

func TestDates(t *testing.T) {
	for order, texts := range map[string]map[string]string{
		"": {
			"2024": "2024", "2024-03": "2024-03", "2024-03-05": "2024-03-05", "20240305": "2024-03-05", "2024/3/5": "2024-03-05",
			"5 March 2024": "2024-03-05", "March 5, 2024": "2024-03-05", "5th Mar. 2024": "2024-03-05", "MARCH 2024": "2024-03", "03/2024": "2024-03", "5-Mar-2024": "2024-03-05",
			"25/03/2024": "2024-03-25", "03/25/2024": "2024-03-25", "03/03/2024": "2024-03-03", "29.02.2024": "2024-02-29",
			"2024-03-05T10:30:00Z": "2024-03-05T10:30:00Z", "2024-03-05T10:30:00.5+02:00": "2024-03-05T08:30:00Z", "2024-03-05 10:30": "2024-03-05T10:30:00Z",
			"2024-03-05T00:00:00Z": "2024-03-05", "2024-03-05T00:00:00+02:00": "2024-03-05",
			"+1756-01-27T00:00:00Z": "1756-01-27", "+1756-01-00T00:00:00Z": "1756-01", "+1756-00-00T00:00:00Z": "1756", "1920s": "1920s", "1700s": "1700s", "490s BC": "-490s",
			"-0753": "-0753", "753 BC": "-0753", "21 April 753 BCE": "-0753-04-21", "-0753-04-21T00:00:00Z": "-0753-04-21", "AD 79": "0079", "476": "0476", "4 September 476": "0476-09-04", "-10000": "-10000",
			"-0": "", "12": "", "1925s": "", "-5 March 2024": "", "1756-00-27": "", "-2024/03/05": "",
			"05/03/2024": "", "5/3/24": "", "1709632800": "", "2024-02-30": "", "2024-13": "", "2024-00": "", "20240001": "", "25/13/2024": "", "March": "", "5 March": "", "5 Marchy 2024": "", "0000": "",
			"2024-03-05T25:00:00Z": "", "": "", "5 6 7 2024": "", "March March 2024": "", "soon": "", "....-..-....": "",
		},
		assertion.DateOrderDMY: {"05/03/2024": "2024-03-05", "5.3.2024": "2024-03-05", "03/25/2024": "2024-03-25"},
		assertion.DateOrderMDY: {"05/03/2024": "2024-05-03", "25/03/2024": "2024-03-25"},
	} {
		r := NewReader(&assertion.Schema{Type: assertion.TypeDate, DateOrder: order})
		for text, want := range texts {
			got := r.Read(assertion.Text(text))
			if (got.Type == assertion.TypeDate) != (want != "") || want != "" && got.String() != want {
				t.Errorf("order %q: %q reads as %s %q, want %q", order, text, got.Type, got, want)
			}
		}
	}
	if got := NewReader(&assertion.Schema{Type: assertion.TypeDate}).Read(assertion.Number(2024)); got.String() != "2024" || got.Type == "" {
		t.Errorf("the number 2024 reads as %s %q", got.Type, got)
	}
}

func TestOtherTypes(t *testing.T) {
	for _, test := range []struct {
		kind assertion.ValueType
		v    assertion.ObjectValue
		want Reading
	}{
		{assertion.TypeBoolean, assertion.Text("Yes"), Reading{Type: assertion.TypeBoolean, Text: "true"}},
		{assertion.TypeBoolean, assertion.Boolean(false), Reading{Type: assertion.TypeBoolean, Text: "false"}},
		{assertion.TypeBoolean, assertion.Text("Perhaps"), Reading{Text: "perhaps"}},
		{assertion.TypeBoolean, assertion.Number(1), Reading{Type: assertion.TypeBoolean, Text: "true"}},
		{assertion.TypeBoolean, assertion.Number(2), Reading{Text: "2"}},
		{assertion.TypeCode, assertion.Text("A01 b"), Reading{Type: assertion.TypeCode, Text: "A01 b"}},
		{assertion.TypeText, assertion.Text("A  b"), Reading{Type: assertion.TypeText, Text: "a b"}},
		{assertion.TypeEntity, assertion.Reference("Semaglutide"), Reading{Type: assertion.TypeEntity, Text: "semaglutide"}},
		{"", assertion.Text("44.20"), Reading{Text: "44.20"}},
	} {
		if got := NewReader(&assertion.Schema{Type: test.kind}).Read(test.v); got != test.want {
			t.Errorf("%s %s: %+v, want %+v", test.kind, test.v, got, test.want)
		}
	}
	removed := &assertion.Schema{Type: assertion.TypeNumber, Removed: true}
	for _, p := range []*assertion.Schema{nil, removed} {
		if got := NewReader(p).Read(assertion.Text("1,0")); got != (Reading{Text: "1,0"}) {
			t.Errorf("%+v without a description", got)
		}
	}
}

func TestContains(t *testing.T) {
	number, date := NewReader(numbers("%")), NewReader(&assertion.Schema{Type: assertion.TypeDate})
	for _, test := range []struct {
		r             *Reader
		wide, precise string
		want          bool
	}{
		{number, "40–48 %", "44.2", true}, {number, "40–48", "48", true}, {number, "40–48", "49", false}, {number, "<0.1", "0.1", false}, {number, "≤0.1", "0.1", true},
		{number, ">3", "4–5", true}, {number, ">3", "2–5", false}, {number, "44", "44", false}, {number, "44", "40–48", false}, {number, "40–48", "forty", false},
		{date, "2024", "2024-03", true}, {date, "2024-03", "5 March 2024", true}, {date, "2024-03-05", "2024-03-05T10:30:00Z", true}, {date, "2024-03", "2024-04-01", false},
		{date, "2024", "2024", false}, {date, "soon", "2024", false},
	} {
		if got := test.r.Read(assertion.Text(test.wide)).Contains(test.r.Read(assertion.Text(test.precise))); got != test.want {
			t.Errorf("%q contains %q: %t", test.wide, test.precise, got)
		}
	}
}

func TestKnowsUnit(t *testing.T) {
	for _, code := range []string{"%", "1", "mg", "ug", "mg/kg/d", "mmol/L", "mm[Hg]", "[degF]", "Cel", "kg.m/s2", "kg.m.s-2", "/min", "10*9/L", "mL/min/{1.73_m2}", "{tablet}", "m[IU]/L", "GBy", "a", "har", "dB"} {
		if !KnowsUnit(code) {
			t.Errorf("%s is unknown", code)
		}
	}
	for _, code := range []string{"", "hours", "mmHg", "°C", "EUR", "mg/", "mg//kg", "mg kg", "Cel/s", "Cel2", "kCel", "kmin", "m99", "m2147483648", "0", "-1", "{a}b", "{a", "[", "Ym30.Ym30", strings.Repeat("m.", 100) + "m"} {
		if KnowsUnit(code) {
			t.Errorf("%q is known", code)
		}
	}
}

// Whatever stands in the tables is a unit.
func TestTablesOfUnits(t *testing.T) {
	for _, row := range unitTable {
		if !KnowsUnit(row.code) {
			t.Errorf("%s is defined by %s, which the rows above do not define", row.code, row.of)
		}
	}
	for word, code := range symbols {
		if !KnowsUnit(code) {
			t.Errorf("%s stands for %s", word, code)
		}
	}
	for word, code := range metricNames {
		if !KnowsUnit(code) {
			t.Errorf("%s stands for %s", word, code)
		}
	}
}

// A quantity reads as the same number in whatever unit it is written.
func TestQuantitiesInEveryUnit(t *testing.T) {
	grams := []struct {
		unit  string
		power int
	}{{"kg", 3}, {"g", 0}, {"mg", -3}, {" milligrams", -3}, {" µg", -6}, {" MCG", -6}, {" ng", -9}}
	rapid.Check(t, func(t *rapid.T) {
		digits := rapid.Int64Range(-1e12, 1e12).Draw(t, "digits")
		written, stated := rapid.SampledFrom(grams).Draw(t, "written"), rapid.SampledFrom(grams[:4:4]).Draw(t, "stated")
		want, err := strconv.ParseFloat(fmt.Sprintf("%de%d", digits, written.power-stated.power), 64)
		if err != nil {
			t.Fatal(err)
		}
		r := NewReader(numbers(strings.Replace(stated.unit, " milligrams", "mg", 1)))
		if got := r.Read(assertion.Text(fmt.Sprint(digits, written.unit))); got.Type == "" || got.Low != want || got.High != want {
			t.Fatalf("%d%s reads as %s %s, want %v", digits, written.unit, got, stated.unit, want)
		}
	})
}

var described = []*assertion.Schema{
	nil, numbers(""), numbers("%"), numbers("mg/kg"), numbers("Cel"), {Type: assertion.TypeNumber, Unit: "h", DecimalComma: true},
	{Type: assertion.TypeDate}, {Type: assertion.TypeDate, DateOrder: assertion.DateOrderDMY}, {Type: assertion.TypeBoolean}, {Type: assertion.TypeCode}, {Type: assertion.TypeText},
}

// checkReading holds the reading of any text to what every reading promises.
func checkReading(t rapid.TB, v assertion.ObjectValue) {
	t.Helper()
	fold := Fold(v)
	if again := Fold(assertion.Text(fold)); again != fold {
		t.Fatalf("%q folds to %q, and that to %q", v, fold, again)
	}
	for _, p := range described {
		r := NewReader(p)
		got := r.Read(v)
		if got != r.Read(v) || got.Low > got.High || math.IsInf(got.Low, 1) || math.IsInf(got.High, -1) {
			t.Fatalf("%+v: %q reads as %+v", p, v, got)
		}
		if r.Unknown(v) {
			continue
		}
		if got.Type == "" {
			if got != (Reading{Text: got.Text}) || foldText(got.Text) != fold && got.Text != r.plainly(fold) {
				t.Fatalf("%+v: %q has no reading but %+v", p, v, got)
			}
		} else if again := r.Read(assertion.Text(got.String())); again != got && got.Unit == "" {
			t.Fatalf("%+v: %q reads as %+v, and its spelling %q as %+v", p, v, got, got, again)
		}
	}
}

func TestReadingsReadBack(t *testing.T) {
	parts := rapid.SampledFrom([]string{"1", "44.2", "1,234", "0", "12", "2024", "05", "-", "–", " ", " ", "/", ".", ",", "<", "≥ ", " to ", "%", " mg", "/kg", "°C", "h", "March ", "T10:00:00Z", "e", "10^", "²", "½", "'", "between ", " and ", "é", "ﬁ"})
	rapid.Check(t, func(t *rapid.T) {
		checkReading(t, assertion.Text(strings.Join(rapid.SliceOfN(parts, 0, 8).Draw(t, "parts"), "")))
		checkReading(t, assertion.Number(rapid.Float64Range(-math.MaxFloat64, math.MaxFloat64).Draw(t, "number")))
	})
}

func FuzzRead(f *testing.F) {
	for _, text := range []string{"44.2 %", "40–48 mg/kg", "< 5e-324", "between 1,234 and 1.234,5", "5 March 2024", "2024-03-05T10:00:00+02:00", "Straße ﬁ 10² ＡΑ\u0345"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { checkReading(t, assertion.Text(text)) })
}
