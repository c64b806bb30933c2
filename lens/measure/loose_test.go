package measure

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

func TestLooseTextIgnoresAccentsAndPunctuation(t *testing.T) {
	same := [][]string{
		{"São Paulo-Guarulhos", "Sao Paulo Guarulhos", "SAO PAULO – GUARULHOS", "São Paulo/Guarulhos."},
		{"St. John's", "St Johns", "St John’s"}, {"U.S.A.", "USA"}, {"e-mail", "email", "E mail"}, {"Hawaiʻi", "Hawaii"},
		{"Łódź", "Lodz"}, {"Tromsø", "Tromso"}, {"İzmir", "Izmir"}, {"Ağrı", "Agri"}, {"Đà Nẵng", "Da Nang"}, {"Straße", "Strasse"},
		{"Αθήνα", "ΑΘΗΝΑ"}, {"Орёл", "Орел"}, {"Москва́", "Москва"}, {"東京・羽田", "東京 羽田"},
		{"Pier A-3", "Pier A3", "Pier A 3", "Pier A - 3", "Pier A (3)", "Pier A #3"}, {"Dock No.5", "Dock No 5", "Dock No. 5"},
		{"gates 1–5", "Gates 1 - 5"}, {"level -3", "Level −3"}, {"grade .5", "grade 0.5"}, {"the 1990's", "the 1990s"}, {"Nord-", "Nord"},
		{"40 x 25 mm", "40x25mm", "40 × 25 mm"}, {"Tel. (020) 7946 0018", "tel 020-79460018"}, {"(+44) 20 7946", "+44207946"},
	}
	different := [][]string{
		{"1.5", "15", "1,5", "1-5", "1 5", "1/5", "1:5"}, {"-3", "3", ".3", "-.3"}, {"- 3", "3"}, {"level -3", "level 3"}, {"(-3)", "(3)"},
		{"v1.10", "v11.0", "v110"}, {"loss -$3", "loss $3"}, {"about 1e-5", "about 1e5"}, {"up 5%", "up 5"}, {"rod 5'", `rod 5"`, "rod 5"},
		{"01-2345", "012-345"}, {"100-20000", "1002-0000"}, {"+4412345", "4412345"}, {"0.5-1234567", "0.51-234567"}, {"1.05 123456", "1.051 23456"},
		{"C", "C#", "C++"}, {"AB-", "AB+", "AB"}, {"a<b", "a>b", "a=b", "a≠b"}, {"?", "-", "..."}, {"x²", "x2"}, {"١.٥", "١٥"},
		{"мой", "мои"}, {"ѓ", "г"}, {"かき", "かぎ"}, {"ハン", "パン"}, {"कल", "काल", "कुल"}, {"ป่า", "ป้า", "ปา"}, {"한", "하"}, {"ビル", "ビール"},
	}
	for _, kind := range []assertion.ValueType{"", assertion.TypeText, assertion.TypeEntity} {
		reader := NewReader(&assertion.Schema{Type: kind, LooseText: true})
		for want, groups := range map[bool][][]string{true: same, false: different} {
			for _, group := range groups {
				for i, a := range group {
					for _, b := range group[:i] {
						if x, y := reader.Read(assertion.Text(a)), reader.Read(assertion.Text(b)); (x == y) != want {
							t.Errorf("type %q: %q reads as %q, and %q as %q", kind, a, x, b, y)
						}
					}
				}
			}
		}
		if a, b := reader.Read(assertion.Number(-1.5)), reader.Read(assertion.Text("-1.5")); a != b {
			t.Errorf("type %q: a number reads as %q, and its text as %q", kind, a, b)
		}
	}
}

func TestOnlyADescriptionMakesTextLoose(t *testing.T) {
	for name, reader := range map[string]*Reader{
		"not asked for":            NewReader(&assertion.Schema{Type: assertion.TypeText}),
		"removed":                  NewReader(&assertion.Schema{LooseText: true, Removed: true}),
		"the rules of version 0.2": NewLegacyReader(&assertion.Schema{LooseText: true}),
	} {
		if reader.Read(assertion.Text("Malmö")) == reader.Read(assertion.Text("Malmo")) {
			t.Errorf("%s: accents are ignored", name)
		}
	}
}

func TestLooseTextIgnoresTheGapsInALongNumber(t *testing.T) {
	loose := &assertion.Schema{LooseText: true}
	rapid.Check(t, func(t *rapid.T) {
		plain := rapid.StringMatching(`(\+\d|0)\d{8,14}`).Draw(t, "number")
		spaced := plain[:2] + " "
		for _, digit := range plain[2:] {
			spaced += rapid.SampledFrom([]string{"", "", " ", "-", "–", " (", ") "}).Draw(t, "gap") + string(digit)
		}
		for reader, want := range map[*Reader]bool{NewReader(loose): true, NewVersion5Reader(loose): false, NewReader(nil): false} {
			if got := reader.Read(assertion.Text(spaced)); (got == reader.Read(assertion.Text(plain))) != want {
				t.Fatalf("%+v reads %q as %q", reader, spaced, got)
			}
		}
	})
}

func TestALooseCodeLosesOnlyItsGaps(t *testing.T) {
	checkRows(t, NewReader(&assertion.Schema{Type: assertion.TypeCode, LooseText: true}), [][]string{
		{"QX12 3400 77", "QX12340077", "QX12-3400\u00a0(77)", "[QX12]–3400 - 77"}, {"qx12340077"},
		{"A+"}, {"A-", "A -", "(A-)"}, {"A"}, {"-3"}, {"3"}, {"1.5"}, {"15", "1-5"}, {"1/5"}, {"é"}, {"e"}, {"-"}, {"()"}, {"NULL"},
	})
}
