package sheet

import (
	"bytes"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"
)

func TestCells(t *testing.T) {
	for _, tc := range []struct {
		cell      any
		csv, json string
	}{
		{"=1+1", "'=1+1", `"=1+1"`},
		{"+49 30", "'+49 30", `"+49 30"`},
		{"-5", "'-5", `"-5"`},
		{"\t@SUM(A1)", "'\t@SUM(A1)", `"\t@SUM(A1)"`},
		{`a-b, "c"`, `"a-b, ""c"""`, `"a-b, \"c\""`},
		{-25000000.5, "-25000000.5", "-25000000.5"},
		{nil, "", "null"},
		{time.Unix(60, 0).UTC(), "1970-01-01T00:01:00Z", `"1970-01-01T00:01:00Z"`},
	} {
		for format, want := range map[string]string{"csv": "n,v\n1," + tc.csv + "\n", "ndjson": `{"n":1,"v":` + tc.json + "}\n"} {
			var out bytes.Buffer
			w, err := New(&out, format, "n", "v")
			if err := errors.Join(err, w.Row(1, tc.cell), w.Close()); err != nil || out.String() != want {
				t.Errorf("%s of %v is %q (%v), want %q", format, tc.cell, out.String(), err, want)
			}
		}
	}
}

func TestWorkbookKeepsTypesAndOverflowsToANewSheet(t *testing.T) {
	var out bytes.Buffer
	w, err := newWorkbook(&out, []string{"text", "number"})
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
	w, err := New(io.Discard, "xlsx", "subject", "value")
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
	for format, want := range map[string]string{"csv": "n\n1\n\"this table is incomplete", "ndjson": "{\"n\":1}\nthis table is incomplete", "parquet": "", "xlsx": ""} {
		var out bytes.Buffer
		w, err := New(&out, format, "n")
		if err := errors.Join(err, w.Row(1.0)); err != nil {
			t.Fatal(err)
		}
		w.Abort()
		if left, err := os.ReadDir(temporary); out.String() != want || len(left) > 0 || err != nil {
			t.Errorf("%s wrote %q, and left %v (%v)", format, &out, left, err)
		}
	}
}
