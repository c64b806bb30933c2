package table

import (
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"
)

func TestLongValuesAreNotFoldedToFindTheHeader(t *testing.T) {
	header, row := newHeaderSet([]string{"id", "text"}), Row{Cells: []Cell{{Text: strings.Repeat("用户，", 100)}}}
	if n := testing.AllocsPerRun(10, func() { header.matches(row) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
	for name, spelling := range map[string]string{"각": norm.NFD.String("각"), "a": "Ａ" + strings.Repeat(" ＿-", 50), "㍿": "株式会社"} {
		if foldName(name) != foldName(spelling) || mostLetters([]string{name}).exceededBy(spelling) {
			t.Errorf("%+q is not taken for %q", spelling, name)
		}
	}
}

func TestEveryColumnHasANameThatFindsIt(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		headings := rapid.Permutation([]string{"", "", " ", "name", "Column_1", "column 2"}).Draw(r, "headings")
		header := strings.Join(headings, ",") + "\n"
		content := header + "0,1,2,3,4,5\n" + header
		for i, name := range mustOpen(t, content, Options{}, "name").Columns {
			table := mustOpen(t, content, Options{}, "name", name)
			if CleanName(name) == "" || table.wanted[1] != i || table.Unnamed(i) != (CleanName(headings[i]) == "") {
				r.Fatalf("%q: column %d has the name %q", headings, i, name)
			}
			same(t, "the headings", table.Headings(), headings)
			same(t, "the rows", textsOf(mustReadRows(t, table)), []string{"0|1|2|3|4|5"})
		}
	})
}
