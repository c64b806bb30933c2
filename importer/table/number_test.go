package table

import (
	"math"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestWhatTheSpellingOfANumberReveals(t *testing.T) {
	for text, want := range map[string]number{
		"0":                      {},
		"0.5":                    {value: 0.5, decimals: 1},
		"-12":                    {value: -12},
		"1.50":                   {value: 1.5, decimals: 2, trailingZero: true},
		"-0":                     {decorated: true},
		"−3":                     {value: -3, decorated: true},
		"+3":                     {value: 3, decorated: true, prefixed: true},
		"09":                     {value: 9, prefixed: true},
		".5":                     {value: 0.5, decimals: 1, decorated: true},
		"5.":                     {value: 5, decorated: true},
		"2E-2":                   {value: 0.02, decorated: true},
		"1,000":                  {value: 1000, decorated: true},
		"12\u202f345\u202f678.9": {value: 12345678.9, decimals: 1, decorated: true},
		"12,34,567":              {value: 1234567, decorated: true},
		"9007199254740991":       {value: 1<<53 - 1},
		"9007199254740992":       {value: 1 << 53, rounded: true},
		"-9007199254740993":      {value: -(1 << 53), rounded: true},
		"999999999999999000000":  {value: 999999999999999000000},
		"0.30000000000000004":    {value: 0.30000000000000004, decimals: 17},
		"0.30000000000000005":    {value: 0.30000000000000004, decimals: 17, rounded: true},
		"5e-324":                 {value: 5e-324, decorated: true},
		"3e-324":                 {value: 5e-324, decorated: true, rounded: true},
	} {
		if got, ok := parseNumber(text, "."); !ok || got != want {
			t.Errorf("%q: got %+v and %v, want %+v", text, got, ok, want)
		}
	}
}

func TestWhatIsNoNumber(t *testing.T) {
	longest := "0." + strings.Repeat("0", maxNumberBytes-2)
	if _, ok := parseNumber(longest, "."); !ok {
		t.Errorf("a number of %d bytes is refused", len(longest))
	}
	for _, text := range []string{"", "-", ".", "e5", "1e", "1e1_0", "1e400", "+-1", "1.2.3", "1.5x", "1:5", "1/5", ",000", "x,000", "1,00", "1,0000", "1,00x",
		"0,123", "1234,567", "1_000", "1_000,000", "12 34 567", longest + "0"} {
		if got, ok := parseNumber(text, "."); ok {
			t.Errorf("%.30q is read as %+v", text, got)
		}
	}
	for text, want := range map[string]bool{"192.168.100.200": false, "192.168.100.300": true} {
		if _, ok := parseNumber(text, ","); ok != want {
			t.Errorf("%s is a number: %v", text, ok)
		}
	}
}

func TestBinaryNumbersAreWrittenShortly(t *testing.T) {
	for value, want := range map[float64]Cell{
		0:            numberCell("0"),
		1e-9:         numberCell("0.000000001"),
		-9e-10:       numberCell("-9e-10"),
		1<<53 - 1:    numberCell("9007199254740991"),
		1 << 53:      numberCell("9.007199254740992e+15"),
		math.NaN():   untyped(""),
		math.Inf(-1): {Text: "-Inf", Kind: Untyped, Problem: "it is not a finite number"},
	} {
		same(t, want.Text, floatCell(value, 64), want)
	}
}

func TestABinaryNumberIsReadBackExactly(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		value := rapid.Float64Range(-1e15, 1e15).Draw(r, "value")
		column := Column{Type: Number, DecimalMark: ","}
		if got, err := column.Read(floatCell(value, 64)); err != nil || got != (Value{Type: Number, Number: value}) {
			r.Fatalf("got %+v and %v", got, err)
		}
	})
}
