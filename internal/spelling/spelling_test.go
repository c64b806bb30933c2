package spelling

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestDegreesOfLikeness(t *testing.T) {
	for _, test := range []struct {
		a, b                      string
		key, loose, typo, similar bool
	}{
		{"nausea_rate", " Nausea Rate", true, true, false, true},
		{"nausea_rate", "nauseaRate", true, true, false, true},
		{"ΟΔΟΣ", "οδος", true, true, false, true},
		{"Zürich", "zurich", false, true, false, true},
		{"type A-", "type A", false, true, false, true},
		{"item_1_11", "item_11_1", false, false, false, true},
		{"C++", "C#", false, false, false, false},
		{"Semaglutide", "Semagltuide", false, false, true, true},
		{"CVE-2024-100001", "CVE-2024-100002", false, false, false, true},
		{"Vitamin A", "Vitamin B", false, false, false, true},
		{"rate of nausea", "nausea_rate", false, false, false, true},
		{"nausea", "nausea_rate", false, false, false, true},
		{"tenant/cat", "tenant/dog", false, false, false, false},
	} {
		got := [...]bool{Key(test.a) == Key(test.b), Loose(test.a) == Loose(test.b), Typo(test.a, test.b), Similarity(test.a, test.b) > 0}
		if want := [...]bool{test.key, test.loose, test.typo, test.similar}; got != want {
			t.Errorf("%q and %q: key, loose, typo, similar = %v, want %v", test.a, test.b, got, want)
		}
	}
}

func seekIn(sorted []string, seeks *int) Seek {
	return func(from []byte) []byte {
		*seeks++
		if i, _ := slices.BinarySearch(sorted, string(from)); i < len(sorted) {
			return []byte(sorted[i])
		}
		return nil
	}
}

func TestVariantsEqualAFullScan(t *testing.T) {
	name := rapid.StringOfN(rapid.RuneFrom([]rune("aAäb12 _-σΣ")), 1, 5, -1)
	rapid.Check(t, func(t *rapid.T) {
		stored := slices.Compact(slices.Sorted(slices.Values(rapid.SliceOfN(name, 50, 150).Draw(t, "stored"))))
		for _, asked := range append(rapid.SliceOf(name).Draw(t, "asked"), stored...) {
			want := slices.DeleteFunc(slices.Clone(stored), func(other string) bool {
				return other == asked || Loose(other) != Loose(asked) || Loose(asked) == ""
			})
			if got := Variants(asked, len(stored), seekIn(stored, new(int))); !slices.Equal(got, want) {
				t.Fatalf("variants of %q: %q, want %q", asked, got, want)
			}
		}
	})
}

func TestVariantsTakeFewSeeks(t *testing.T) {
	var stored []string
	for i := range 100_000 {
		stored = append(stored, fmt.Sprintf("product-%06d", i))
	}
	seeks := 0
	got := Variants("Product 054321", 5, seekIn(stored, &seeks))
	if !slices.Equal(got, []string{"product-054321"}) || seeks > 4 {
		t.Errorf("found %q in %d seeks", got, seeks)
	}
}

func TestWhatToolsTreatAsOneSource(t *testing.T) {
	for _, tc := range []struct {
		a, b string
		same bool
	}{
		{"Pilot Book", "pilot_book", true},
		{"Pilot Book", "PilotBook", false},
		{"10.4321/a(b)", "https://dx.doi.org/10.4321/A%28B%29", true},
		{"DOI: 10.4321/a", "doi.org/10.4321/a", true},
		{"10.4321/a-b", "10.4321/a_b", false},
		{"10.4321/a", "https://example.org/10.4321/a", false},
		{"example.org/Page", "example.org/page", false},
		{"www.a-b.de", "www.a_b.de", false},
	} {
		if got := SameSource(tc.a) == SameSource(tc.b); got != tc.same {
			t.Errorf("%q and %q: same is %v", tc.a, tc.b, got)
		}
	}
}
