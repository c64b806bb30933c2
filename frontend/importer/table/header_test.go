package table

import (
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"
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
