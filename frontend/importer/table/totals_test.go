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

func TestDataAfterTheLastRowGetsAWarning(t *testing.T) {
	for rest, want := range map[string]string{
		"b,2\nTotal,3\n":              `warning: line 3: "b"`,
		"A remark\n\nb,call us\n":     `warning: line 5: "b"`,
		"":                            "",
		"Total,1\nPer head,2\n":       "",
		"Source:,a survey\n* new,\n":  "",
		"\nname,n\nb,2\n":             "",
		"Notes\n\"A long\nremark\"\n": "",
	} {
		table := mustOpen(t, "name,n\na,1\n"+rest, Options{LastRow: 2}, "name")
		same(t, "the rows", textsOf(mustReadRows(t, table)), []string{"a|1"})
		got, _, _ := strings.Cut(strings.Join(table.Notes(), "\n"), " looks like a row of data")
		same(t, rest, got, want)
	}
}
