package table

import (
	"encoding/csv"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"pgregory.net/rapid"
)

func TestWhatACSVWriterWritesIsReadBack(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		cell := rapid.StringMatching("x[é ,;|\t\n\"\\\\]{0,5}")
		want := rapid.SliceOfN(rapid.SliceOfN(cell, 3, 3), 0, 5).Draw(r, "rows")
		var content strings.Builder
		w := csv.NewWriter(&content)
		w.Comma, w.UseCRLF = rapid.SampledFrom([]rune(",;|\t")).Draw(r, "separator"), rapid.Bool().Draw(r, "CRLF")
		w.Write([]string{"a", "b", "c"})
		w.WriteAll(want)
		rows := mustReadRows(t, mustOpen(t, content.String(), Options{Quotes: quotesDouble}, "a", "b", "c"))
		if len(rows) != len(want) {
			r.Fatalf("got %+v", rows)
		}
		line := 2
		for i, row := range rows {
			if !slices.Equal(row.texts(), want[i]) || row.Line != line || row.Problem != "" {
				r.Fatalf("got %+v, want %q in line %d", row, want[i], line)
			}
			line += 1 + strings.Count(strings.Join(want[i], ""), "\n")
		}
	})
}

func TestDialectsOfDelimitedText(t *testing.T) {
	for _, c := range []struct {
		content string
		options Options
		want    string
	}{
		{"a,b\n" + `"x\"y\\z\n","p""q"`, Options{Quotes: quotesBackslash}, `2:x"y\z\n|p"q`},
		{"a,b\n" + `"x\\y",1`, Options{}, `2:x\\y|1`},
		{"a,b\n" + `"x\"y",1`, Options{Quotes: quotesDouble}, `2:!`},
		{"a,b\n" + `"x,="1"`, Options{Quotes: quotesNone}, `2:"x|="1"`},
		{"a,b\n" + `="1"x,x\\\r\ny`, Options{Unescape: true}, "2:=\"1\"x|x\\\r\ny"},
		{"a\tb\n1\t \"x\"\n", Options{}, `2:1|"x"`},
		{"a b c\n1  \"x\"\n", Options{Separator: " "}, `2:1|`},
		{"a,b\r1,\"x\ry\"\r2,z\r", Options{}, "2:1|x\ny 4:2|z"},
		{"a,b\r1,x\ry\r", Options{}, "2:1|x 3:y|"},
		{"a,b\n1,\"x\ry,z\"\n", Options{Quotes: quotesDouble}, "2:1|x\ry,z"},
		{"a,b\n1,x\r\r2,y\n", Options{}, "2:1|x 4:2|y"},
		{"a,b\nsep=,\n\\.\n\x1a", Options{}, "2:sep=|"},
		{"a,b\n1,\"x\n\nplain\n2,y\"\n", Options{}, "2:1|x\n\nplain\n2,y"},
		{"a,b\n1,\"x\nthis, too\"\n", Options{}, "2:1|x\nthis, too"},
		{"a,b\n1,\"x\ny\nz\",9\n", Options{}, "2:! 3:y| 4:z\"|9"},
		{"a,b\n1,\"x\ny\nz\",\n", Options{}, "2:1|x\ny\nz"},
		{"a\tb\n1\t\"x\n2\t y\"\n", Options{}, "2:1|\"x 3:2|y\""},
		{"a,b\n1,x,\n2,y,7\n3,z,8\n", Options{LastRow: 2}, "2:1|x"},
		{"a,b\n1,x,\n2,y,7\n", Options{}, "2:1|x 3:!"},
		{"a,b\n1,x,\n2,y\n3,z,7\n4,z,8\n", Options{}, "2:1|x 3:2|y 4:! 5:!"},
		{"a,b,c\nx,1,2,\ny,7,8\nz,8,\nw,9,1\n", Options{}, "2:x|1 3:y|7 4:z|8 5:w|9"},
		{"a,b,c\nx,1,2,\ny,7,\nz,8,9\nw,9,\n", Options{}, "2:! 3:y|7 4:z|8 5:w|9"},
		{"a,b,c\nx,1,2,\ny,7,\n", Options{}, "2:x|1 3:y|7"},
	} {
		expect(t, c.content, c.options, c.want)
	}
	same(t, "stray quotes", failure(t, "a,b\n0,0\n1,\"x\n\n2,y\"", Options{}, "a"),
		"lines 3 to 5 are either one row with a quoted cell (--quotes double) or 3 rows with stray quote marks (--quotes line)")
}

func TestARowThatCannotBeSplitKeepsItsLine(t *testing.T) {
	const unclosed = " is not closed: close it, or read it as text with --quotes none"
	full := strings.Repeat(",", maxColumns-1)
	rows := mustReadRows(t, mustOpen(t, "a,b\n1,\"x\n2"+full+"\n3,"+full+"\n", Options{}, "a"))
	var got [][2]string
	for _, row := range rows {
		got = append(got, [2]string{row.Problem, row.Raw})
	}
	same(t, "problems", got, [][2]string{{"the quote mark that opens cell 2" + unclosed, `1,"x`}, {}, {"more than 16384 cells", "3," + full}})
	rows = mustReadRows(t, mustOpen(t, "a,b\n\"x\ny\",\"z\n", Options{Quotes: quotesDouble}, "a"))
	same(t, "a row of two lines", rows, []Row{{Line: 2, Cells: []Cell{untyped("x\ny"), untyped(`"z`)}, Problem: "the quote mark that opens cell 2" + unclosed}})
}

func TestAQuoteThatStaysOpenTooLongIsAStrayOne(t *testing.T) {
	for inside, want := range map[string]bool{
		strings.Repeat("\n", maxQuotedLines+1):       true,
		strings.Repeat("\n", maxQuotedLines+2):       false,
		strings.Repeat("x", maxQuotedBytes) + "\n\n": false,
	} {
		r := delimitedReader{lines: newLineReader(strings.NewReader(`"` + inside + `"`)), separator: ",", notes: new(notes)}
		first, _ := r.lines.peek(0)
		if row, err := r.next(first); err != nil || (row.Problem == "") != want {
			t.Errorf("a cell of %d bytes has the problem %q (%v)", len(inside), row.Problem, err)
		}
	}
}

func TestLinesEndAlikeHoweverTheTextArrives(t *testing.T) {
	const text = "a\r\nb\rc\n\n\r\rd\r"
	want := []line{{"a", "\r\n"}, {"b", "\r"}, {"c", "\n"}, {"", "\n"}, {"", "\r"}, {"", "\r"}, {"d", "\r"}}
	for _, in := range []io.Reader{strings.NewReader(text), iotest.OneByteReader(strings.NewReader(text))} {
		var got []line
		lines := newLineReader(in)
		for l, ok := lines.peek(0); ok; l, ok = lines.peek(0) {
			got = append(got, l)
			lines.skip(1)
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q", got)
		}
	}
}

func TestARowOfMoreThanSixteenMiBIsAnError(t *testing.T) {
	const want = "line 3: the row is longer than 16 MiB: shorten or remove it"
	long := strings.Repeat("x", MaxRowBytes)
	same(t, "CSV", failure(t, "a\n\"1\n"+long+"\n", Options{Separator: ","}, "a"), want)
	same(t, "JSON", failure(t, "[\n\n{\"a\":\""+long+"\"}]", Options{}, "a"), want)
	same(t, "nested JSON", failure(t, "{\"d\":\n\n[\""+long+"\"]}", Options{Rows: "d"}, "a"), want)
}
