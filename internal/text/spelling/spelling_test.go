package spelling

import (
	"fmt"
	"slices"
	"strings"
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

func TestOneSlip(t *testing.T) {
	for names, want := range map[[2]string]bool{
		{"knid", "kind"}: true, {"kin", "kind"}: true, {"kinds", "kind"}: true, {"kond", "kind"}: true, {"KIND", "kind"}: true,
		{"Boxed Warning", "boxed_warning"}: true, {"pm25_lvel", "pm25_level"}: true, {"größe", "grüße"}: true,
		{"kind", "kind"}: false, {"kndi", "kind"}: false, {"dose1", "dose2"}: false, {"dose", "dose2"}: false,
		{"q12", "q21"}: false, {"dose_a", "dose_1"}: false,
	} {
		if OneSlip(names[0], names[1]) != want || OneSlip(names[1], names[0]) != want {
			t.Errorf("OneSlip of %q is not %t", names, want)
		}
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

func TestIdentifiersAreExact(t *testing.T) {
	for _, pair := range [][2]string{
		{"jo_king@example.org", "jo-king@example.org"}, {"Jo@example.org", "jo@example.org"}, {"@jo_king", "@jo-king"},
		{"Jo <jo_king@example.org>", "Jo <jo-king@example.org>"}, {"https://example.org/A_b", "https://example.org/a-b"},
		{"db-main.example.de", "db_main.example.de"}, {"/srv/App data", "/srv/app_data"}, {`C:\My Files`, `C:\my-files`},
		{"src/user_model", "src/user-model"}, {"Read Me.txt", "read_me.txt"}, {"order-1047", "order_1047"}, {"order aB3xK9", "order Ab3xk9"},
		{"3F2504E0-4F89-11D3-9A0C-0305E82C3301", "3f2504e0-4f89-11d3-9a0c-0305e82c3301"}, {"cus_NffrFeUfNV", "cus_nffrFeUfnv"}, {"user:jo_king", "user:jo-king"},
		{"order A-17", "order A_17"}, {"ticket aB3", "ticket Ab3"}, {"Bay 1-2", "Bay 1_2"}, {"user x7k", "user X7K"},
	} {
		a, b := pair[0], pair[1]
		if SameSubject(a, "") == SameSubject(b, "") || SameSubject("team/"+a, "team/") == SameSubject("team/"+b, "team/") || SameSource(a) == SameSource(b) || !HasIdentifier(a) {
			t.Errorf("%q and %q are taken for one name", a, b)
		}
	}
	for _, pair := range [][2]string{
		{"Mara Lind", "mara_lind"}, {"Vitamin B12", "vitamin b12"}, {"Boeing 747", "boeing 747"}, {"U.S. Navy", "u.s. navy"}, {"St. Kilda", "st. kilda"},
		{"McDonald", "mcdonald"}, {"Semaglutide:Obesity", "semaglutide:obesity"}, {"Order AB-1047", "order AB-1047"},
	} {
		a, b := pair[0], pair[1]
		if SameSubject(a, "") != SameSubject(b, "") || SameSubject("team/"+a, "team/") != SameSubject("team/"+b, "team/") || SameSource(a) != SameSource(b) {
			t.Errorf("%q and %q are taken for two names", a, b)
		}
	}
	if Same("jo@example.org/North Pier") != Same("jo@example.org/north_pier") {
		t.Error("a scope makes a name an address")
	}
	if Same("address_line_1") != Same("Address Line 1") || Same("to jo_king@example.org") == Same("to jo-king@example.org") {
		t.Error("predicates may have digits, and addresses in them are exact")
	}
}

func TestIdentifiersOfAName(t *testing.T) {
	for name, want := range map[string]string{"Jo King": "", "ann/jo_king": "", "Vitamin B12": "", "JoAnn-King@Example.org/Home": "joann-king@example.org",
		"Order AB-1047 of x7K": "ab-1047 x7K", "https://example.org/a_b": "https://example.org/a_b"} {
		if got := Identifiers(name); got != want {
			t.Errorf("%q: %q, want %q", name, got, want)
		}
	}
}

func TestBlocksKeepTheSpellingOfVersion03(t *testing.T) {
	for name, want := range map[string]string{"Jo_King@example.org": "jo king@example.org jo king@example.org", "Ann/Order-17": "Ann/order 17 ann/order 17",
		"CO": "CO co", "www.A_b.de": "www.A_b.de www.A_b.de"} {
		if subject, predicate := Blocked(name, name); subject+" "+predicate != want {
			t.Errorf("%q: %q and %q, want %q", name, subject, predicate, want)
		}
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

func TestInAMemoryTheFirstLetterOfAShortNameHasNoCase(t *testing.T) {
	same := func(a, b string) bool { return SameInMemory(a, "ann/") == SameInMemory(b, "ann/") }
	rapid.Check(t, func(t *rapid.T) {
		first := rapid.StringMatching(`[a-zéя]`).Draw(t, "first")
		rest := rapid.StringMatching(`[a-z]{1,4}`).Draw(t, "rest")
		small := first + rest
		capital := strings.ToUpper(first) + rest
		if !same("ann/"+small, "ann/"+capital) || same("ann/"+capital, "ann/"+strings.ToUpper(small)) || same("bob/"+small, "bob/"+capital) {
			t.Fatalf("%s and %s", small, capital)
		}
		if blocked, _ := Blocked("ann/"+capital, "p"); blocked != "ann/"+capital {
			t.Fatalf("an erasure hashes %s as %s", capital, blocked)
		}
	})
	if same("ann/aB3", "ann/AB3") {
		t.Error("two ids are one")
	}
}

func TestSortKey(t *testing.T) {
	ordered := strings.Fields("Ærø Ávila essen Évora Faro Huế Hull İzmir Łódź Lyon Zug Αθήνα Άρτα Βόλος Иркутск Йемен")
	for i := 1; i < len(ordered); i++ {
		if SortKey(ordered[i-1]) >= SortKey(ordered[i]) {
			t.Errorf("%s does not come before %s", ordered[i-1], ordered[i])
		}
	}
}
