package mapping

import (
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/stemedb/stemedb/importer/table"
)

func TestTheRowOfARefusedCellHasOnlyWhatThatCellNeeds(t *testing.T) {
	plan := mustPlan(t, mappingWith(t, "value_columns: [s, u, v, w, x], columns: {v: {object_type: number}}, skip: [{column: w, if: z}], fields: {v: {from: [gone, a]}}"),
		"s,u,a,w,x,note\nk,1,bad,2,3,4\n,1,5,2,3,4\n")
	var out strings.Builder
	write := plan.RefusalWriter(&out)
	for _, row := range mappedRows(t, plan) {
		if len(row.Claims) > 0 {
			row.RefuseClaim(&row.Claims[1], "the node refuses it")
		}
		for _, r := range row.Refusals {
			r.Reason = "why"
			if err := write(r); err != nil {
				t.Fatal(err)
			}
		}
	}
	same(t, "the format", plan.RefusalFormat(), table.CSV)
	same(t, "the file", out.String(), "\ufeffrefused_line,refused_column,refused_reason,s,u,a,w,x,note\n"+
		"2,v,why,k,,bad,2,,4\n2,u,why,k,1,,2,,4\n3,s,why,,1,5,2,3,4\n")
}

func TestTheMappingForRefusalsPinsWhatWasInferred(t *testing.T) {
	m := mappingWith(t, "value_columns: [n, t, mixed, empty, ref], object_type: auto, timestamp_column: at, separator: ;, header_row: 1, "+
		"columns: {ref: {object_type: reference}, t: {split: /}}")
	got := mustPlan(t, m, "s;at;n;t;mixed;empty;ref\na;13/01/2020;1,5;x;1;;b\nb;13/01/2020;NA;y;x;;c\n").RefusalMapping()
	same(t, "the columns", got.Columns, map[string]ColumnOptions{
		"n":   {ObjectType: "number", DecimalMark: ",", Missing: []string{table.SQLNull, "NA"}},
		"t":   {ObjectType: "text", DecimalMark: ".", Split: "/"},
		"ref": {ObjectType: "reference"},
	})
	if got.DateFormat != table.DayFirst || got.File.Separator != ";" || got.File.HeaderRow != 0 || len(m.Columns) != 2 {
		t.Errorf("got %+v, and the given mapping has the columns %v", got, m.Columns)
	}
}

func TestListsOfParquetAreJSONAmongTheRefusals(t *testing.T) {
	type record struct {
		S string   `parquet:"s"`
		V []string `parquet:"v,list"`
		W *string  `parquet:"w"`
	}
	var content strings.Builder
	if err := parquet.Write(&content, []record{{S: "a"}}); err != nil {
		t.Fatal(err)
	}
	m := mappingWith(t, "value_columns: [v, w]")
	same(t, "Parquet", mustPlan(t, m, content.String()).RefusalMapping().Columns, map[string]ColumnOptions{"v": {Split: table.SplitJSON}})
	same(t, "JSON", mustPlan(t, m, `{"s":"a","v":[],"w":null}`).RefusalMapping().Columns, nil)
}
