package table

import (
	"context"
	"errors"
	"strings"
	"testing"
)

func TestWhyACellDoesNotFitItsColumn(t *testing.T) {
	dated := &Description{Type: "date", Fits: func(text string) bool { return text == "May" }}
	measured := &Description{Type: "number", Fits: func(text string) bool { return strings.HasPrefix(text, "1") }}
	failed := Cell{Text: "#N/A", Kind: StringCell, Problem: "it holds an error"}
	for _, c := range []struct {
		column Column
		cell   Cell
		want   Value
		err    string
	}{
		{Column{Type: Text}, untyped(" a \x00\x00"), Value{Type: Text, Text: "a"}, ""},
		{Column{Type: Text}, untyped(SQLNull), Value{}, ""},
		{Column{Type: Text}, stringCell(SQLNull), Value{Type: Text, Text: SQLNull}, ""},
		{Column{Type: Text, Missing: []string{}}, untyped(SQLNull), Value{Type: Text, Text: SQLNull}, ""},
		{Column{Type: Text}, booleanCell("true"), Value{Type: Text, Text: "true"}, ""},
		{Column{Type: Text}, failed, Value{}, "it holds an error"},
		{Column{Type: Text, Missing: []string{"#N/A"}}, failed, Value{}, ""},
		{Column{Type: Text, Missing: []string{""}}, badCell("it is broken"), Value{}, "it is broken"},
		{Column{Type: Boolean}, untyped("No"), Value{Type: Boolean}, ""},
		{Column{Type: Boolean}, untyped("tRUE"), Value{Type: Boolean, Boolean: true}, ""},
		{Column{Type: Boolean}, untyped("maybe"), Value{}, `"maybe" is not a boolean: write true or false`},
		{Column{Type: Number}, stringCell("7"), Value{Type: Number, Number: 7}, ""},
		{Column{Type: Number}, untyped("NULL"), Value{}, `"NULL" is not a number: if it means no value, add --missing "NULL"`},
		{Column{Type: Number}, untyped("deep"), Value{}, `"deep" is not a number such as 1234.5`},
		{Column{Type: Number, DecimalMark: ","}, untyped("1.5"), Value{}, `"1.5" is not a number such as 1234,5`},
		{Column{Type: Number}, untyped("0.30000000000000005"), Value{Type: Number, Number: 0.30000000000000004}, ""},
		{Column{Type: Number}, untyped("3e-324"), Value{}, `"3e-324" would lose digits as a number: read the column as text`},
		{Column{Type: Number}, untyped("1.5e-999"), Value{}, `"1.5e-999" would lose digits as a number: read the column as text`},
		{Column{Type: Number}, untyped("9007199254740992.5"), Value{}, `"9007199254740992.5" would lose digits as a number: read the column as text`},
		{Column{Type: Text, Described: dated}, untyped("May"), Value{Type: Text, Text: "May"}, ""},
		{Column{Type: Text, Described: dated}, untyped("soon"), Value{}, `"soon" does not fit the described type date`},
		{Column{Type: Number, Described: measured}, untyped("deep"), Value{}, `"deep" is not a number such as 1234.5`},
		{Column{Type: Number, Described: measured}, untyped("1,5"), Value{Type: Text, Text: "1,5"}, ""},
		{Column{Type: Number, Described: measured, markGiven: true}, untyped("1,5"), Value{}, `"1,5" is not a number such as 1234.5`},
		{Column{Type: Number, Described: measured, markGiven: true}, untyped("1 kg"), Value{Type: Text, Text: "1 kg"}, ""},
		{Column{Type: Text, Described: measured, markGiven: true}, untyped("1,5"), Value{Type: Text, Text: "1,5"}, ""},
	} {
		got, err := c.column.Read(c.cell)
		same(t, c.cell.Text, got, c.want)
		same(t, c.cell.Text, message(err), c.err)
	}
}

func TestRemarksExplainWhatWasInferred(t *testing.T) {
	auto := Column{Name: "a", Type: Auto}
	for _, c := range []struct {
		cells  string
		column Column
		want   string
	}{
		{"1|2", auto, `[1 2] []`},
		{"x|y", auto, `['x' 'y'] [text because "x" in line 2 is not a number (0 of 2 cells are)]`},
		{"1|x|2", auto, `[1 'x' 2] [partly text because "x" in line 3 is not a number (2 of 3 cells are)]`},
		{"true|x", auto, `[true 'x'] [partly text because "true" in line 2 is not a number (0 of 2 cells are)]`},
		{"1|12345678901234567890", auto, `[1 '12345678901234567890'] [partly text because "12345678901234567890" in line 3 would lose digits as a number]`},
		{"1.5", auto, `[1.5] [decimal mark "."]`},
		{"1,5", auto, `[1.5] [decimal mark ","]`},
		{"1.250", auto, `[1.25] [decimal mark "."]`},
		{"1.250|2.5", auto, `[1.25 2.5] [decimal mark "." "1.250" in line 2 drops its last zero (for versions use --object-type a=text)]`},
		{"1.10|2.25", auto, `[1.1 2.25] [decimal mark "."]`},
		{"1.1|2.25", auto, `[1.1 2.25] [decimal mark "."]`},
		{"1.10|2.5", Column{Type: Number}, `[1.1 2.5] [decimal mark "."]`},
		{"1.5|2,5", auto, `[1.5 '2,5'] [partly text because "2,5" in line 3 is not a number (1 of 2 cells are) decimal mark "."]`},
		{"1.5", Column{Type: Text}, `['1.5'] []`},
		{"7|007", Column{Type: Number}, `[7 7] ["007" in line 3 drops its leading zero or plus sign]`},
		{"7|007", auto, `[7 '007'] [partly text because "007" in line 3 would lose its leading zero or plus sign]`},
		{"1.50|A1", auto, `[1.5 'A1'] [partly text because "A1" in line 3 is not a number (1 of 2 cells are) decimal mark "."]`},
		{"1.50|A1|B2|3.25", auto, `[1.5 'A1' 'B2' 3.25] [partly text because "A1" in line 3 is not a number (2 of 4 cells are) decimal mark "."]`},
		{"1.50|A1|B2", auto, `['1.50' 'A1' 'B2'] [partly text because "A1" in line 3 is not a number (1 of 3 cells are)]`},
		{`1|\N|\N`, auto, `[1 _ _] [2 cells marked as missing ("\\N" in line 3)]`},
		{"1|NA|-|NA", auto, `[1 _ _ _] [3 cells taken as missing (NA, -)]`},
		{"NA", auto, `['NA'] [1 cell kept as text may mean missing (NA): see --missing]`},
		{"1|x|NA", auto, `[1 'x' _] [partly text because "x" in line 3 is not a number (1 of 2 cells are) 1 cell taken as missing (NA)]`},
		{"1|NA", Column{Type: Number}, `[1 !] []`},
		{"1", Column{Type: Number, Described: &Description{Type: "integer"}}, `[1] [described as integer]`},
		{"1", Column{Type: Number, Described: &Description{}}, `[1] []`},
		{"3.10|3.1|2.10|2.1", auto, `['3.10' '3.1' '2.10' '2.1'] [text because "2.10" and "2.1" would become the same number]`},
		{"3.1|3.10", Column{Type: Number}, `[3.1 3.1] [decimal mark "."]`},
		{"1e3|1e3|x|x", auto, `[1000 1000 'x' 'x'] [partly text because "x" in line 4 is not a number (2 of 4 cells are)]`},
	} {
		same(t, c.cells, inferred(t, "a\tb\n"+strings.ReplaceAll(c.cells, "|", "\n"), c.column), c.want)
	}
}

func TestTypedCellsKeepTheirTypes(t *testing.T) {
	for content, want := range map[string]string{
		`[{"a":"x"},{"a":"7"},{"a":7}]`: `['x' '7' 7] ["7" in line 1 is a string in the file and stays text]`,
		`[{"a":1.10},{"a":1.1e0}]`:      `[1.1 1.1] []`,
		`[{"a":1.250},{"a":[1]}]`:       `[1.25 !] []`,
		`[{"a":true},{"a":"x"}]`:        `[true 'x'] []`,
	} {
		same(t, content, inferred(t, content, Column{Type: Auto}), want)
	}
}

func TestTheDecimalMarkOfAColumn(t *testing.T) {
	for content, want := range map[string]string{
		"a;b\n1,250;x":                "",
		"a;b\n1.250;0,5":              ",",
		"a;b\n1.250;0.5":              ".",
		"a;b\n1,250;0.5":              "",
		"a;b\n1,250;0,5\n2;x":         "",
		"a\tb\n1.250\t1,5\n2\tx":      ".",
		"a\tb\n1.250\n1,5":            ",",
		"a\tb\n1,250\n2,250\n1,5":     ",",
		"a\tb\n1,250\n2,250\n1.5":     ".",
		"a;b\n1,250\n2,250\n1.5":      "",
		"a;b\n1,250\n2,250\n1.5\n2.5": ".",
		"a\tb\n1.250\n1,5\n2.5":       "",
		"a\tb\n1,5\n2.5":              ".",
		"a\tb\n1,5\n2,5\n2.5":         ",",
	} {
		a, b := Column{Name: "a", Type: Number}, Column{Type: Auto}
		err := mustOpen(t, content, Options{}, "a").InferColumns(t.Context(), func(row Row, to func(*Column, Cell)) {
			to(&a, row.Cell(0))
			to(&b, row.Cell(1))
		})
		if want != "" {
			same(t, content, a.DecimalMark+message(err), want)
			continue
		}
		same(t, content, message(err), `column a: "`+content[4:9]+`" in line 2 is ambiguous, its mark may separate decimals or thousands: `+
			"choose --decimal-mark point or --decimal-mark comma")
	}
}

func TestColumnsThatDisagreeOnTheMarkDoNotSettleAThird(t *testing.T) {
	columns := []Column{{Type: Auto}, {Type: Auto}, {Type: Auto}}
	err := mustOpen(t, "a;b;c\n1,250;0.5;0,5", Options{}).InferColumns(t.Context(), func(row Row, to func(*Column, Cell)) {
		for i := range columns {
			to(&columns[i], row.Cell(i))
		}
	})
	if !strings.Contains(message(err), `"1,250" in line 2 is ambiguous`) {
		t.Errorf("got %v", err)
	}
}

func TestAMixedColumnCanBeKeptAsText(t *testing.T) {
	for _, c := range []struct {
		missing []string
		want    Value
	}{{nil, Value{Type: Text, Text: "NA"}}, {[]string{"NA"}, Value{}}} {
		column := Column{Type: Auto, Missing: c.missing}
		err := mustOpen(t, "a\n1\n2\nx\nNA", Options{}).InferColumns(t.Context(), func(row Row, to func(*Column, Cell)) { to(&column, row.Cell(0)) })
		if err != nil || !column.Mixed() {
			t.Fatalf("got %+v and %v", column, err)
		}
		column.KeepText()
		digit, _ := column.Read(untyped("1"))
		mark, _ := column.Read(untyped("NA"))
		same(t, "the values", []Value{digit, mark}, []Value{{Type: Text, Text: "1"}, c.want})
	}
}

func TestInferenceReadsATableTwiceOnlyForMixedSpellings(t *testing.T) {
	for content, want := range map[string]int{"a\n1.5\n2.25": 2, "a\n1.50\n2.25": 2, "a\n1.50\n2.5": 4, "a\n1e3\n2": 4} {
		column, visits := Column{Type: Auto}, 0
		err := mustOpen(t, content, Options{}).InferColumns(t.Context(), func(row Row, to func(*Column, Cell)) {
			visits++
			to(&column, row.Cell(0))
		})
		if err != nil || visits != want {
			t.Errorf("%q: %d rows are read, want %d (%v)", content, visits, want, err)
		}
	}
}

func TestInferenceEndsWithItsContextInEitherPass(t *testing.T) {
	for _, last := range []int{1, 3} {
		ctx, cancel := context.WithCancel(t.Context())
		column, visits := Column{Type: Auto}, 0
		err := mustOpen(t, "a\n1e3\n2", Options{}).InferColumns(ctx, func(row Row, to func(*Column, Cell)) {
			to(&column, row.Cell(0))
			visits++
			if visits == last {
				cancel()
			}
		})
		cancel()
		if !errors.Is(err, context.Canceled) || visits != last {
			t.Errorf("cancelled after %d rows, it reads %d and gives %v", last, visits, err)
		}
	}
}
