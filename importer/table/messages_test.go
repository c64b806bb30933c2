package table

import (
	"slices"
	"strings"
	"testing"
)

func TestTextFromAFileIsQuotedAndCut(t *testing.T) {
	sixty := strings.Repeat("é", 60)
	for _, c := range []struct{ text, quoted, name string }{
		{"depth", `"depth"`, "depth"},
		{"water depth", `"water depth"`, "water depth"},
		{"", `""`, `""`},
		{"a,b", `"a,b"`, `"a,b"`},
		{"a\nb", `"a\nb"`, `"a\nb"`},
		{sixty, `"` + sixty + `"`, sixty},
		{sixty + "x", `"` + sixty + `"…`, `"` + sixty + `"…`},
	} {
		same(t, c.text, []string{Quote(c.text), Name(c.text)}, []string{c.quoted, c.name})
	}
}

func TestAListInAMessageHasThirtyNames(t *testing.T) {
	thirty := strings.Repeat("n, ", 29) + "n"
	for n, want := range map[int]string{0: "", 1: "n", 30: thirty, 32: thirty + ", and 2 more"} {
		same(t, "the list", List(slices.Repeat([]string{"n"}, n)), want)
	}
	same(t, "counts", []string{Count(0, "row"), Count(1, "row"), Count(2, "row")}, []string{"0 rows", "1 row", "2 rows"})
}
