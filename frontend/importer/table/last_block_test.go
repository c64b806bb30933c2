package table

import (
	"strings"
	"testing"
)

func TestAFewRowsAfterTheLastEmptyLineGetAWarning(t *testing.T) {
	for rows, want := range map[string]string{
		"a,1\nb,2\n\nPrinted on,Monday\n":                  `warning: line 5: "Printed on"`,
		"a,1\n,\nBy,us\nPage,1\n\n":                        `warning: line 4: "By"`,
		"a,1\nb,2\n\nc,3\nd,4\n\n,Draft\n":                 `warning: line 8: "Draft"`,
		"\na,1\nb,2\n\n":                                   "",
		"a,1\n\nb,2\n\nc,3\n":                              "",
		"a,\"1\n\n2\"\nb,2\n":                              "",
		"a,1\n\nname,n\nb,2\n":                             "",
		"a,1\n\n" + strings.Repeat("b,2\n", maxNoteRows+1): "",
	} {
		table := mustOpen(t, "name,n\n"+rows, Options{}, "name")
		mustReadRows(t, table)
		got, _, _ := strings.Cut(strings.Join(table.Warnings(), "\n"), " follows an empty line")
		same(t, rows, got, want)
	}
}
