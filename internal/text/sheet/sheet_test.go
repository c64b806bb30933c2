package sheet

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"

	"github.com/stemedb/stemedb/api/v1"
)

func TestCells(t *testing.T) {
	for _, tc := range []struct {
		cell      any
		csv, json string
	}{
		{"=1+1", "'=1+1", `"=1+1"`},
		{"+49 30", "'+49 30", `"+49 30"`},
		{"-5", "-5", `"-5"`},
		{"+1.5e-3", "+1.5e-3", `"+1.5e-3"`},
		{"-1+2", "'-1+2", `"-1+2"`},
		{"-", "'-", `"-"`},
		{[]any{-1.5, "-2"}, "-1.5; -2", `[-1.5,"-2"]`},
		{[]any{-1.5, "=A1"}, "'-1.5; =A1", `[-1.5,"=A1"]`},
		{"\t@SUM(A1)", "'\t@SUM(A1)", `"\t@SUM(A1)"`},
		{`a-b, "c"`, `"a-b, ""c"""`, `"a-b, \"c\""`},
		{-25000000.5, "-25000000.5", "-25000000.5"},
		{nil, "", "null"},
		{time.Unix(60, 0).UTC(), "1970-01-01T00:01:00Z", `"1970-01-01T00:01:00Z"`},
	} {
		for format, want := range map[string]string{"csv": "n,v\n1," + tc.csv + "\n", "ndjson": `{"n":1,"v":` + tc.json + "}\n"} {
			var out bytes.Buffer
			w, err := New(&out, Format{Name: format}, Texts("n", "v"))
			if err := errors.Join(err, w.Row(1, tc.cell), w.Close()); err != nil || out.String() != want {
				t.Errorf("%s of %v is %q (%v), want %q", format, tc.cell, out.String(), err, want)
			}
		}
	}
}

func TestWorkbookKeepsTypesAndOverflowsToANewSheet(t *testing.T) {
	var out bytes.Buffer
	w, err := newWorkbook(&out, Texts("text", "number"))
	w.capacity = 3
	if err := errors.Join(err, w.Row("=1+1", -2.5), w.Row("007", 7.0), w.Row(" <b>& ", 1.0), w.Close()); err != nil {
		t.Fatal(err)
	}
	file, err := excelize.OpenReader(&out)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string][][]string{
		"Sheet1": {{"text", "number"}, {"=1+1", "-2.5"}, {"007", "7"}},
		"Sheet2": {{"text", "number"}, {" <b>& ", "1"}},
	} {
		if got, err := file.GetRows(name); err != nil || !cmp.Equal(got, want) {
			t.Errorf("%s holds %q (%v)", name, got, err)
		}
	}
	// A cell without a type is a number.
	for cell, want := range map[string]excelize.CellType{"A2": excelize.CellTypeInlineString, "B2": excelize.CellTypeUnset} {
		if got, err := file.GetCellType("Sheet1", cell); err != nil || got != want {
			t.Errorf("%s has type %v (%v)", cell, got, err)
		}
	}
}

func TestWorkbookRefusesWhatItWouldCut(t *testing.T) {
	w, err := New(io.Discard, Format{Name: "xlsx"}, Texts("subject", "value"))
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if err := w.Row("essay", strings.Repeat("x", 40_000)); err == nil || !strings.Contains(err.Error(), `value of "essay"`) {
		t.Errorf("got %v", err)
	}
}

func TestAnAbortedTableCannotBeRead(t *testing.T) {
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	for format, want := range map[string]string{"csv": "n\n1\n\"this table is incomplete", "ndjson": "{\"n\":1}\nthis table is incomplete", "parquet": "", "sql": "", "xlsx": ""} {
		var out bytes.Buffer
		w, err := New(&out, Format{Name: format}, Texts("n"))
		if err := errors.Join(err, w.Row(1.0)); err != nil {
			t.Fatal(err)
		}
		w.Abort()
		if left, err := os.ReadDir(temporary); out.String() != want || len(left) > 0 || err != nil {
			t.Errorf("%s wrote %q, and left %v (%v)", format, &out, left, err)
		}
	}
}

// write returns a whole table, and the notes of its writer.
func write(t *testing.T, f Format, columns []v1.TableColumn, rows ...[]any) (string, []string) {
	t.Helper()
	var out strings.Builder
	w, err := New(&out, f, columns)
	for _, row := range rows {
		err = errors.Join(err, w.Row(row...))
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.String(), Notes(w)
}

func TestCSVSaysWhatItChanges(t *testing.T) {
	columns := []v1.TableColumn{{Predicate: "@id"}, {Predicate: "uses", List: true}, {Predicate: "mass", Type: "number"}}
	rows := [][]any{{"+1-555", []any{"a; b", "c"}, -2.5e30}, {"x; y", "d;e", -1e-200}, {"z", []any{"f", "g"}, nil}, {"", []any{}, nil}}
	for exact, want := range map[bool][2]string{
		false: {"'@id,uses,mass\n" + `'+1-555,"""a; b""; c",-2.5e+30` + "\n" + `x; y,"""d;e""",-1e-200` + "\nz,f; g,\n,,\n", "runs them: 2;"},
		true:  {"@id,uses,mass\n" + `+1-555,"[""a; b"",""c""]",-2.5e+30` + "\n" + `x; y,"[""d;e""]",-1e-200` + "\nz,f; g,\n,,\n", "stay apart: 2"},
	} {
		if got, notes := write(t, Format{Name: "csv", ExactCSV: exact}, columns, rows...); got != want[0] || !strings.Contains(fmt.Sprint(notes), want[1]) {
			t.Errorf("exact %t: got %q with the notes %q, want %q", exact, got, notes, want)
		}
	}
	if _, notes := write(t, Format{Name: "csv"}, Texts("lon"), []any{"-77.03"}); notes != nil {
		t.Errorf("an unchanged table has the notes %q", notes)
	}
}

func TestSQLKeepsTypesAndTexts(t *testing.T) {
	columns := []v1.TableColumn{{Predicate: `a"b`}, {Predicate: `A"B`, Type: "integer"}, {Predicate: "x"}, {Predicate: "on"}, {Predicate: "day"}, {Predicate: "uses"}}
	got, _ := write(t, Format{Name: "sql", Table: "my towns"}, columns,
		[]any{"'); DROP TABLE x; --", 1e15, 1e300, true, "2024-03-05", []any{"it's", "<b>"}},
		[]any{7.0, nil, nil, nil, nil, "one"}, []any{"\r\n.q", nil, nil, nil, nil, nil})
	want := `BEGIN;
DROP TABLE IF EXISTS "my towns";
CREATE TABLE "my towns" ("a""b" TEXT, "A""B_" INTEGER, "x" REAL, "on" BOOLEAN, "day" DATE, "uses" TEXT);
INSERT INTO "my towns" VALUES ('''); DROP TABLE x; --', 1000000000000000, 1e+300, true, '2024-03-05', '["it''s","<b>"]');
INSERT INTO "my towns" VALUES ('7', NULL, NULL, NULL, NULL, '["one"]');
INSERT INTO "my towns" VALUES (CAST(X'0D0A2E71' AS TEXT), NULL, NULL, NULL, NULL, NULL);
COMMIT;
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestWorkbookHasDates(t *testing.T) {
	out, _ := write(t, Format{Name: "xlsx"}, []v1.TableColumn{{Predicate: "2024-01-01", Type: "date"}, {Predicate: "any"}, {Predicate: "code", Type: "text"}},
		[]any{"1970-01-02", "1900-03-01", "2024-03-05"}, []any{"1815-06-18", "soon", nil}, []any{"when it is ready", nil, nil})
	file, err := excelize.OpenReader(strings.NewReader(out))
	if err != nil {
		t.Fatal(err)
	}
	for raw, want := range map[bool]string{
		true:  "[[2024-01-01 any code] [25570 61 2024-03-05] [1815-06-18 soon] [when it is ready]]",
		false: "[[2024-01-01 any code] [1970-01-02 1900-03-01 2024-03-05] [1815-06-18 soon] [when it is ready]]",
	} {
		if got, err := file.GetRows("Sheet1", excelize.Options{RawCellValue: raw}); err != nil || fmt.Sprint(got) != want {
			t.Errorf("got %v (%v), want %s", got, err, want)
		}
	}
}

func TestOnlyFormatsWithTypesKeepToTheSchema(t *testing.T) {
	schema := []v1.TableColumn{{Predicate: "depth", Type: "number"}, {Predicate: "built", Type: "date"}, {Predicate: "unused", Type: "text"}}
	var layout Layout
	row := &v1.TableRow{Subject: "a", Cells: map[string]v1.TableCell{
		"depth": {Value: "deep", Typed: &v1.TypedValue{Misfit: true}}, "built": {Value: "5 March 2024", Typed: &v1.TypedValue{Value: "2024-03-05"}},
	}}
	for format, want := range map[string]string{"ndjson": "[a deep 5 March 2024]", "csv": "[a deep 5 March 2024]", "parquet": "[a <nil> 2024-03-05 <nil>]", "xlsx": "[a deep 2024-03-05 <nil>]"} {
		layout.Begin(&v1.TableHeader{Columns: schema[:2], Schema: schema}, Format{Name: format})
		if got := fmt.Sprint(layout.Cells(row, Format{Name: format})); got != want {
			t.Errorf("%s has %s, want %s", format, got, want)
		}
		if loss := layout.Check(row, Format{Name: format}); (loss != nil) != (format == "parquet") {
			t.Errorf("%s: %v", format, loss)
		}
	}
}
