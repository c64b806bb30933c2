package mapping

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAPlainImportFollowsTheSchema(t *testing.T) {
	integer, number := assertion.Schema{Type: assertion.TypeInteger}, assertion.Schema{Type: assertion.TypeNumber}
	for _, c := range []struct {
		schema           assertion.Schema
		keys, cell, want string
	}{
		{integer, "", "980", "a v=980"},
		{integer, "", "12.45", "is not of type integer"},
		{integer, "object_type: auto", "12.45", "is not of type integer"},
		{integer, "object_type: number", "12.45", "is not of type integer"},
		{integer, "object_type: text", "12.45", "is not of type integer"},
		{integer, "scale: 100", "12.45", "a v=1245"},
		{integer, "scale: 0.001", "7500", "is not of type integer"},
		{integer, "object_type: number", "1e16", "is not of type integer"},
		{integer, "object_type: auto", "-7.0", "a v=-7"},
		{number, "", "soon", "is not a number"},
		{number, "object_type: text", "soon", "is not of type number"},
		{number, "object_type: text", "10", "a v='10'"},
		{number, "", "unknown", "a v='unknown'"},
		{number, "split: ;", "1;soon", "is not a number"},
		{assertion.Schema{Type: assertion.TypeCode}, "object_type: auto", "3.10", "a v='3.10'"},
		{assertion.Schema{Allow: []string{"low", "high"}}, "", "medium", "is not among the allowed values"},
	} {
		keys := c.keys
		if strings.HasPrefix(keys, "scale") {
			keys = "columns: {v: {" + keys + "}}"
		}

		plan, err := plainImport(t, "separator: comma, "+keys, "s,v a,"+c.cell, &knownCluster{description: c.schema})
		if err != nil {
			t.Fatal(err)
		}
		if got := outcomes(t, plan); len(got) != 1 || !strings.Contains(got[0], c.want) {
			t.Errorf("%s as %s with %q: got %q, want %q", c.cell, c.schema.Type, c.keys, got, c.want)
		}
	}
}

func TestWhichCellsAreWholeLists(t *testing.T) {
	for _, c := range []struct{ keys, lines, want string }{
		{"", "s,v a,x", "x"},
		{"split: ;", "s,v a,x;y b,z", "x! y! z!"},
		{"", `{"s":"a","v":["x"]} {"s":"b","v":"y"}`, "x! y"},
		{"split: ;, columns: {v: {ordered: true}}", "s,v a,x;y", `["x", "y"]`},
		{"split: ;", "s,v a,x;y a,z a,w", "x! y! z w"},
		{"split: ;, rows_as_list: true", "s,v a,x;y a,z", "x! y! z!"},
		{"split: ;, timestamp_column: t, timestamp: ''", "s,v,t a,x;y,2020-01-01 a,z,2021-01-01", "x! y! z!"},
	} {
		plan, err := plainImport(t, c.keys, c.lines, &knownCluster{description: assertion.Schema{Values: assertion.ValuesMany}})
		if err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, row := range mappedRows(t, plan) {
			for _, u := range row.Claims {
				got = append(got, u.Value()+map[bool]string{true: "!"}[u.WholeList])
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s with %q: got %q, want %s", c.lines, c.keys, got, c.want)
		}
	}
}
