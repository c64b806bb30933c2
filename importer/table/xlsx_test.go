package table

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// sheetOf writes rows whose cells are separated by "|". A cell that begins with "<" is XML, and any other a text.
func sheetOf(rows ...string) string {
	var sheet strings.Builder
	for _, row := range rows {
		sheet.WriteString("<row>")
		for cell := range strings.SplitSeq(row, "|") {
			if !strings.HasPrefix(cell, "<") {
				cell = "<c><is><t>" + cell + "</t></is></c>"
			}
			sheet.WriteString(cell)
		}
		sheet.WriteString("</row>")
	}
	return sheet.String()
}

// workbookOf packs sheets, which are named S1, S2 and so on. One that begins with "hidden" is hidden.
// The styles from 1 on are a built-in date, a code of five digits, and a built-in date that is redefined as a number.
func workbookOf(sheets ...string) string {
	list, links := "", `<Relationship Type="x/styles" Target="styles.xml"/><Relationship Type="x/sharedStrings" Target="strings.xml"/>`
	var parts []string
	for i, content := range sheets {
		state := "visible"
		if strings.HasPrefix(content, "hidden") {
			state = "hidden"
		}
		list += fmt.Sprintf(`<sheet name="S%d" id="r%[1]d" state="%s"/>`, i+1, state)
		links += fmt.Sprintf(`<Relationship Id="r%d" Target="s%[1]d.xml"/>`, i+1)
		parts = append(parts, fmt.Sprintf("xl/s%d.xml", i+1), "<worksheet>"+content+"</worksheet>")
	}
	return zipped(append(parts, usualWorkbookPart, "<workbook><sheets>"+list+"</sheets></workbook>",
		"xl/_rels/workbook.xml.rels", "<Relationships>"+links+"</Relationships>",
		"xl/strings.xml", `<sst><si><t>first</t></si><si><t/></si><si><r><t>th</t></r><r><t>ird</t></r></si></sst>`,
		"xl/styles.xml", `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="00000"/><numFmt numFmtId="15" formatCode="0.0"/></numFmts>`+
			`<cellXfs><xf numFmtId="0"/><xf numFmtId="14"/><xf numFmtId="164"/><xf numFmtId="15"/></cellXfs></styleSheet>`)...)
}

func TestTheCellsOfAWorkbook(t *testing.T) {
	for stored, want := range map[string]Cell{
		`<c/>`:                                    {},
		`<c t="s"><v>0</v></c>`:                   untyped("first"),
		`<c t="s"><v>1</v></c>`:                   {},
		`<c t="s"><v> 2 </v></c>`:                 untyped("third"),
		`x_x000D_y_xD800_`:                        untyped("x\ry_xD800_"),
		`<c t="str"><f>A1</f><v>_x0041_</v></c>`:  untyped("A"),
		`<c t="str"><f>A1</f><v/></c>`:            {},
		`<c><f>1+1</f><v>2</v></c>`:               numberCell("2"),
		`<c><f>1+1</f></c>`:                       {Text: "=1+1", Kind: StringCell, Problem: "the formula has no stored result: open the workbook in a spreadsheet and save it"},
		`<c t="e"><v>#N/A</v></c>`:                {Text: "#N/A", Kind: StringCell, Problem: `it holds the spreadsheet error "#N/A"`},
		`<c t="b"><v>1</v></c>`:                   booleanCell("true"),
		`<c t="b"><v>true</v></c>`:                booleanCell("true"),
		`<c t="b"><v>0</v></c>`:                   booleanCell("false"),
		`<c t="n"><v>0.10000000000000001</v></c>`: numberCell("0.1"),
		`<c><v>-12345678901234567890</v></c>`:     numberCell("-12345678901234567890"),
		`<c><v>many</v></c>`:                      untyped("many"),
		`<c><v>NaN</v></c>`:                       untyped("NaN"),
		`<c><v>Inf</v></c>`:                       untyped("Inf"),
		`<c s="1"><v>45325</v></c>`:               stringCell("2024-02-03"),
		`<c s="1"><v>-1</v></c>`:                  {Text: "-1", Kind: NumberCell, Problem: "it is formatted as a date, but is not one"},
		`<c s="2"><v>501</v></c>`:                 untyped("00501"),
		`<c s="3"><v>45325</v></c>`:               numberCell("45325"),
		`<c s="4"><v>45325</v></c>`:               numberCell("45325"),
	} {
		same(t, stored, cellsOf(t, workbookOf(sheetOf("a|b", stored+"|x")), Options{}, "a"), []Cell{want})
	}
}

func TestBuiltInFormatsOfDatesAndTimes(t *testing.T) {
	dates := []int{14, 15, 16, 17, 22, 27, 28, 29, 30, 31, 34, 35, 36, 50, 51, 52, 53, 54, 55, 56, 57, 58}
	times := []int{18, 19, 20, 21, 32, 33, 45, 46, 47}
	for id := range 70 {
		want := "100.5"
		if slices.Contains(dates, id) {
			want = "1900-04-09T12:00:00"
		} else if slices.Contains(times, id) {
			want = "2412:00:00"
		}
		same(t, fmt.Sprint("format ", id), parseNumberFormat(id, "").cell("100.5", false).Text, want)
	}
}

func TestANumberIsShownAsItsFormatSays(t *testing.T) {
	const sections = `[<10]"A"00;[=10]"B"00;[>20]"C"000`
	for _, c := range []struct {
		format, stored string
		want           Cell
	}{
		{"MMM", "45325", stringCell("2024-02-03")},
		{"h:mm", "0.5242013888888889", stringCell("12:34:51")},
		{"h:mm", "0", stringCell("00:00:00")},
		{"h:mm", "-0.5", numberCell("-0.5")},
		{"[h]", "10000", stringCell("240000:00:00")},
		{"h:mm", "45325.5", stringCell("2024-02-03T12:00:00")},
		{`General" days"`, "3", numberCell("3")},
		{sections, "9", untyped("A09")},
		{sections, "10", untyped("B10")},
		{sections, "15", numberCell("15")},
		{sections, "20", numberCell("20")},
		{sections, "21", untyped("C021")},
		{"[Blue]000_)", "7", untyped("007")},
		{`"No. "0`, "7", numberCell("7")},
		{"#00", "7", numberCell("7")},
		{"00", "7", untyped("07")},
		{"00", "17", numberCell("17")},
		{"0-0", "9007199254740991", untyped("900719925474099-1")},
		{"0-0", "9007199254740992", numberCell("9007199254740992")},
		{"00" + strings.Repeat(" ", 253), "7", untyped("07")},
		{"00" + strings.Repeat(" ", 254), "7", numberCell("7")},
	} {
		same(t, c.stored+" as "+c.format, parseNumberFormat(170, c.format).cell(c.stored, false), c.want)
	}
}

func TestTheSheetIsChosenByItsColumns(t *testing.T) {
	fitting, partly := sheetOf("a|b", "1|2"), sheetOf("a|c|d", "3|4|5")
	named := Options{ColumnNames: []string{"a", "b"}}
	for _, c := range []struct {
		sheets  []string
		options Options
		want    string
	}{
		{[]string{fitting}, Options{}, `XLSX, sheet "S1", header in line 1`},
		{[]string{partly, fitting, ""}, Options{}, `XLSX, sheet "S2" (of S1, S2, S3), header in line 1`},
		{[]string{"hidden" + fitting, fitting}, Options{}, `XLSX, sheet "S2" (of S1, S2), header in line 1`},
		{[]string{"hidden" + fitting, fitting}, Options{Sheet: "s1"}, `XLSX, sheet "S1" (of S1, S2), header in line 1`},
		{[]string{"", sheetOf("1|2")}, named, `XLSX, sheet "S2" (of S1, S2), columns named by --column-names`},
		{[]string{sheetOf("1|2"), sheetOf("3|4")}, named, "the sheets S1, S2 all have these columns: choose one with --sheet"},
		{[]string{fitting, partly, fitting}, Options{}, "the sheets S1, S3 all have these columns: choose one with --sheet"},
		{[]string{fitting, partly}, Options{Sheet: "S3"}, "the workbook has the sheets S1, S2: choose one with --sheet"},
		{[]string{""}, Options{}, "the input is empty: it needs a row that names the columns"},
		{[]string{partly}, Options{}, `there is no column "b": the columns are a, c, d (read as XLSX, sheet "S1", header in line 1; see --sheet and --header-row)`},
	} {
		table, err := open(t, workbookOf(c.sheets...), c.options, "a", "b")
		got := message(err)
		if err == nil {
			got = table.Layout()
		}
		same(t, c.want, got, c.want)
	}
	same(t, "without wanted columns", mustOpen(t, workbookOf(fitting, partly), Options{}).Columns, []string{"a", "c", "d"})
}

func TestMergedCellsAreRepeatedBelowTheHeader(t *testing.T) {
	merges := ""
	for area := range strings.FieldsSeq("B1:B2 A2:A4 B2 B4:C4 B5:B6") {
		merges += `<mergeCell ref="` + area + `"/>`
	}
	content := workbookOf(sheetOf("a|b", "x|1", "|", "|2", "|3", "y|", "z|") + merges)
	expect(t, content, Options{}, "2:x|1 4:x|2 5:|3 6:y|3 7:z|")
	same(t, "the layout", mustOpen(t, content, Options{}).Layout(), `XLSX, sheet "S1", header in line 1, 2 merged cells repeated in each row`)
}

func TestADamagedWorkbookIsAnError(t *testing.T) {
	header := sheetOf("a|b")
	nested := func(depth int) string { return strings.Repeat("<x>", depth) + strings.Repeat("</x>", depth) }
	for content, want := range map[string]string{
		workbookOf(header + sheetOf(`<c t="s"><v>x</v></c>`)):  `sheet "S1", row 2: "x" is not the index of a shared string`,
		workbookOf(header + sheetOf(`<c t="s"><v>3</v></c>`)):  `sheet "S1", row 2: shared string 3 is missing: EOF`,
		workbookOf(header + sheetOf(`<c r="XFD2"/>`)):          "",
		workbookOf(header + sheetOf(`<c r="XFD2"/>|x`)):        `sheet "S1", row 2: more than 16384 cells or 16 MiB`,
		workbookOf(header + `<row r="7"><c r="?"/></row>`):     `sheet "S1", row 7: cannot convert cell "?" to coordinates: invalid cell name "?"`,
		workbookOf(header + `<mergeCell ref="A2:?"/>`):         `cannot convert cell "?" to coordinates: invalid cell name "?"`,
		workbookOf(header + nested(maxXMLDepth-2) + nested(2)): "",
		workbookOf(header + nested(maxXMLDepth-1)):             `the workbook is damaged: "xl/s1.xml" is nested too deeply`,
		zipped(usualWorkbookPart, "<workbook/>"):               `read the Excel workbook: the workbook is damaged: its part "xl/_rels/workbook.xml.rels" is missing`,
		zipped(packageLinks, "<Relationships/>"):               `read the Excel workbook: the workbook is damaged: its part "xl/_rels/workbook.xml.rels" is missing`,
		zipped(packageLinks, "<"):                              `read the Excel workbook: read "_rels/.rels" of the workbook: XML syntax error on line 1: unexpected EOF`,
		"a,b\n":                                                "read the Excel workbook: zip: not a valid zip file",
	} {
		same(t, want, failure(t, content, Options{Format: XLSX}, "a"), want)
	}
}

func TestTheSizeOfAWorkbookIsBounded(t *testing.T) {
	half := strings.Repeat(" ", testMaxBytes/2)
	same(t, "all parts together", failure(t, workbookOf(half, half), Options{}),
		"read the Excel workbook: the content is larger than 4 MiB when unpacked: split the table")
	const readAhead = 8 << 10 // what the XML decoder has buffered does not count
	_, err := Open(t.Context(), mustUnpack(t, "t", workbookOf(sheetOf(strings.Repeat("x", maxElementBytes+readAhead))), Resources{}), Options{}, nil)
	same(t, "one row", message(err), `"xl/s1.xml" has an element of more than 8 MiB: save the sheet as CSV`)
}

func TestAPercentageKeepsItsDigits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		shown := rapid.StringMatching(`-?[1-9]\d{0,3}(\.\d{0,8}[1-9])?`).Draw(t, "shown")
		for code, want := range map[string]bool{"0%": true, "0.0 %;[Red]-0.0 %": true, `0.0"%"`: false, `0\%`: false} {
			w := workbook{formats: []numberFormat{parseNumberFormat(164, code)}}
			cell, err := w.cell(sheetCell{Value: shown + "E-2"})
			if got := cell.AsPercentage().Text; err != nil || (got == shown) != want {
				t.Fatalf("%s in the format %s is %s (%v)", shown, code, got, err)
			}
		}
	})
}

func TestAPercentCellWithoutANumberStaysAsItIs(t *testing.T) {
	if got := (Cell{Text: "low", Percent: true}).AsPercentage(); got.Text != "low" {
		t.Errorf("got %+v", got)
	}
}

func TestAGuessNeedsASheetIfSeveralHoldTables(t *testing.T) {
	wells, pumps, notes := sheetOf("a|b", "1|2"), sheetOf("c|d|e", "3|4|5"), sheetOf("About this file", "It has wells.")
	for _, c := range []struct {
		sheets  []string
		options Options
		asks    bool
	}{
		{[]string{wells, pumps}, Options{}, true},
		{[]string{wells, pumps}, Options{Sheet: "S2"}, false},
		{[]string{notes, wells, "", "hidden" + pumps}, Options{}, false},
	} {
		got := message(mustOpen(t, workbookOf(c.sheets...), c.options).CheckSheets())
		same(t, got, strings.Contains(got, "--sheet S2\n    sheet: S2"), c.asks)
	}
}
