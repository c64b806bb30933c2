package table

import (
	"strings"
	"testing"
)

// rejected refuses every row of a table.
func rejected(t *testing.T, table *Table, reason string, omitted ...int) string {
	t.Helper()
	var out strings.Builder
	w := table.NewRejectWriter(&out)
	for _, row := range mustReadRows(t, table) {
		if err := w.Write(row, "a", reason, omitted); err != nil {
			t.Fatal(err)
		}
	}
	return out.String()
}

func TestRejectsKeepTheFormOfTheirTable(t *testing.T) {
	const header = "\ufeffrefused_line,refused_column,refused_reason,a,b\n"
	const why = `{"refused_line":1,"refused_column":"a","refused_reason":"bad",`
	for _, c := range []struct {
		content string
		omitted []int
		format  Format
		want    string
	}{
		{"a,b\n1,2\n3\n4,5,6\n", nil, CSV, header + "2,a,bad,1,2\n3,a,bad,3,\n4,a,bad,4,5,6\n"},
		{"a,b\n1,2\n3\n", []int{1}, CSV, header + "2,a,bad,1,\n3,a,bad,3,\n"},
		{"a,b\n1,\"open\n", nil, CSV, header + "2,a,bad,1,\"open\n"},
		{"a,b\n@x,\"open\n", nil, CSV, header + `2,a,bad,"=""@x""","""open"` + "\n"},
		{"a,b\n+1e5, -x\n", nil, CSV, header + `2,a,bad,+1e5,"="" -x"""` + "\n"},
		{"a\tb\n1,5\t2\n", nil, TSV, strings.ReplaceAll(header, ",", "\t") + "2\ta\tbad\t1,5\t2\n"},
		{workbookOf(sheetOf("a|b", "1|x")), nil, CSV, header + "2,a,bad,1,x\n"},
		{"{\"b\": [1,\n2], \"c\": 3, \"a\": 1.50}", nil, NDJSON, why + `"b":[1, 2],"c":3,"a":1.50}` + "\n"},
		{`{"a":1,"b":2}`, []int{1}, NDJSON, why + `"a":1,"b":null}` + "\n"},
		{`[{"a":1},{"b":2}]`, nil, NDJSON, why + `"a":1,"b":null}` + "\n" + why + `"b":2,"a":null}` + "\n"},
		{"[{\"a\":1,\"b\":2},\n{a\n}]", nil, NDJSON, why + `"a":1,"b":2}` + "\n// line 2: bad\n{a }\n"},
	} {
		table := mustOpen(t, c.content, Options{}, "a", "b")
		same(t, c.content, table.RejectFormat(), c.format)
		same(t, c.content, rejected(t, table, "bad", c.omitted...), c.want)
	}
	folder := mustOpenFile(t, folderOf(t, "1.tsv", "a\tb\n1\t2\n"), Options{}, "a")
	same(t, "a folder", folder.RejectFormat(), CSV)
	same(t, "a folder", rejected(t, folder, "bad"), "\ufeffrefused_line,refused_column,refused_reason,$file,a,b\n2,a,bad,1.tsv,1,2\n")
}

func TestRejectsThatAreRefusedAgainGetNewReasons(t *testing.T) {
	for content, want := range map[string]string{
		"a,b,c,d\n\n1,2,3,4\n5,\"open\n": "\ufeffrefused_line,refused_column,refused_reason,a,b,c,d\n2,a,new,1,2,3,4\n4,a,old,5,\"open\n",
		"\n" + `{"a":1}`:                 `{"refused_line":1,"refused_column":"a","refused_reason":"new","a":1}` + "\n",
	} {
		first := rejected(t, mustOpen(t, content, Options{}, "a"), "old")
		same(t, content, rejected(t, mustOpen(t, first, Options{}, "a"), "new"), want)
	}
}
