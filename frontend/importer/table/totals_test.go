package table

import (
	"strings"
	"testing"
)

func TestALastRowOfTotalsGetsAWarning(t *testing.T) {
	for content, want := range map[string]string{
		"name,n\na,1\nTOTAL,1\n":                        `warning: line 3: "TOTAL"`,
		"no,name,n\n1,a,1\n2,Total,1\n":                 `warning: line 3: "Total"`,
		"name,n\na,1\nTotal (all),1\n":                  `warning: line 3: "Total (all)"`,
		"name,n\na,1\nTotal,1\nSource: a survey,\n":     `warning: line 3: "Total"`,
		`[{"name": "a"}, {"n": 1, "name": "Total"}]`:    `warning: line 1: "Total"`,
		"name,n\nTotal,1\na,1\n":                        "",
		"name,n\na,1\nTotal Energies,1\n":               "",
		"name,function\naverage,mean\naddition,sum\n\n": "",
	} {
		table := mustOpen(t, content, Options{}, "name")
		mustReadRows(t, table)
		got, _, _ := strings.Cut(strings.Join(table.Notes(), "\n"), " looks like a row of totals")
		same(t, content, got, want)
	}
}
