package table

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
)

func TestTheLayoutSaysHowAFileIsRead(t *testing.T) {
	const plain = "CSV, UTF-8, separator comma, line ends LF, header in line 1"
	for _, c := range []struct {
		name, content string
		options       Options
		want          string
	}{
		{"t", "a,b\n1,2\n", Options{}, plain},
		{"t", "a,b\né,2\n", Options{}, plain},
		{"t", "a,b", Options{}, "CSV, UTF-8, separator comma, header in line 1"},
		{"t", "\ufeffa;b\r\n1;2\r", Options{Encoding: "latin1"}, "CSV, UTF-8, byte-order mark, separator semicolon, line ends CRLF, header in line 1"},
		{"t", "a|b\r1|2\r\n3|4\n", Options{}, "CSV, UTF-8, separator pipe, line ends LF and CRLF and CR, header in line 1"},
		{"t", "a b\n1 2\n", Options{Separator: "Space"}, "CSV, UTF-8, separator space, line ends LF, header in line 1"},
		{"t", "a\tb\n", Options{Separator: `\t`}, "TSV, UTF-8, separator tab, line ends LF, header in line 1"},
		{"t", "sep=~\na~b\n", Options{}, `CSV, UTF-8, separator "~", line ends LF, header in line 2`},
		{"t", "a,b\n", Options{Format: TSV}, "TSV, UTF-8, separator tab, line ends LF, header in line 1"},
		{"t", "a\n1\n", Options{}, plain},
		{"t.TSV", "a\n1\n", Options{}, "TSV, UTF-8, separator tab, line ends LF, header in line 1"},
		{"t.tsv", "a,b\n1,2\n", Options{}, plain},
		{"t", "a,b,c;d\n1,5;2\n2;3\n", Options{}, "CSV, UTF-8, separator semicolon, line ends LF, header in line 1"},
		{"t", "Report\n\na,b,c\n1,2,3\n4,5,6\n", Options{}, "CSV, UTF-8, separator comma, line ends LF, header in line 3"},
		{"t", "Report,2024,\na,b,c\n1,2,3\n", Options{}, "CSV, UTF-8, separator comma, line ends LF, header in line 2"},
		{"t", ",b\n1,2\n3,4\n", Options{}, plain},
		{"t", "a,b\nc,d,e,f\n1,2,3,4\n", Options{HeaderRow: 1}, plain},
		{"t", "1,2\n", Options{ColumnNames: []string{"a", "b"}}, "CSV, UTF-8, separator comma, line ends LF, columns named by --column-names"},
		{"t", "a,b\n\xe9,2\n", Options{Encoding: "Latin-1"}, "CSV, Latin-1, separator comma, line ends LF, header in line 1"},
		{"t", "<html>,b\n", Options{Separator: ","}, plain},
		{"t.tsv.gz", gzipped("a\n"), Options{}, "TSV, gzip, UTF-8, separator tab, line ends LF, header in line 1"},
		{"t.zip", zipped("d/t.yml", "a: 1"), Options{}, `YAML, zip member "d/t.yml", UTF-8`},
		{"t.YAML", "a: 1", Options{}, "YAML, UTF-8"},
		{"t.yaml", "a,b\n", Options{Format: CSV}, plain},
		{"t.jsonl", "a,b\n", Options{Format: CSV}, plain},
		{"t.jsonl", "7\n{\"a\":1}\n", Options{}, "NDJSON, UTF-8"},
		{"t", "7\n{\"a\":1}\n", Options{Format: NDJSON}, "NDJSON, UTF-8"},
		{"t", "[\n{\"a\":1}\n]", Options{}, "JSON, UTF-8"},
		{"t", "[]", Options{}, "JSON, UTF-8, empty"},
	} {
		table, err := Open(t.Context(), mustUnpack(t, c.name, c.content, Resources{}), c.options, nil)
		if err != nil {
			t.Errorf("%q: %v", c.content, err)
			continue
		}
		same(t, c.content, table.Layout(), c.want)
	}
}

func TestOptionsWithoutAMeaningAreRefused(t *testing.T) {
	const separators = ": use one character, or comma, semicolon, tab, pipe or space"
	const encodings = " is unknown: use a name such as utf-8, utf-16le, windows-1252 or shift_jis"
	for want, o := range map[string]Options{
		`--format "xls": use csv, tsv, json, ndjson, yaml, xlsx or parquet`: {Format: "xls"},
		`--quotes "single": use double, backslash, line or none`:            {Quotes: "single"},
		`--separator "::"` + separators:                                     {Separator: "::"},
		`--separator "\""` + separators:                                     {Separator: `"`},
		"--header-row and --last-row count lines from 1, so -1 is not one":  {HeaderRow: -1},
		"--header-row and --last-row count lines from 1, so -2 is not one":  {HeaderRow: 1, LastRow: -2},
		`--encoding "klingon"` + encodings:                                  {Encoding: "klingon"},
		`--encoding "utf-7"` + encodings:                                    {Encoding: "utf-7"},
		`--encoding "iso-2022-kr"` + encodings:                              {Encoding: "iso-2022-kr"},
	} {
		same(t, want, message(o.Validate()), want)
		same(t, want, failure(t, "a,b", o), want)
	}
}

func TestAMissingColumnOrHeaderIsExplained(t *testing.T) {
	for _, c := range []struct {
		content string
		options Options
		want    string
	}{
		{"a,c", Options{}, `there is no column "b": the columns are a, c (read as CSV, UTF-8, separator comma, header in line 1; see --separator, --header-row and --column-names)`},
		{"a,c", Options{Optional: []string{"b"}}, ""},
		{`{"a":1}`, Options{}, `there is no column "b": the columns are a (read as JSON, UTF-8; if the rows are nested or keyed by name, see --rows)`},
		{"a,b,b", Options{Optional: []string{"b"}}, `there are 2 columns "b": give them different names`},
		{"a,B,b_", Options{}, `there are 2 columns "b": give them different names`},
		{"a,b\n\n1,2", Options{HeaderRow: 2}, "--header-row 2: that line has no column names"},
		{"\n \n", Options{}, "the input is empty: it needs a row that names the columns"},
		{`a,b,"c`, Options{}, "the header in line 1: the quote mark that opens cell 3 is not closed: close it, or read it as text with --quotes none"},
		{"a,b", Options{Rows: "data"}, "--rows is for JSON and YAML, but the file is read as CSV, UTF-8, separator comma, header in line 1: see --format"},
		{"a,b\n1,2\n\nb,a", Options{}, "line 4 repeats the header in another order, so each part needs an import of its own. Choose with a flag, or with a key in the mapping:\n  to read the part above it\n    --last-row 3\n    last_row: 3\n  to read the part below it\n    --header-row 4\n    header_row: 4"},
	} {
		same(t, c.content, failure(t, c.content, c.options, "a", "b"), c.want)
	}
}

func TestTheClosestSpellingOfAColumnWins(t *testing.T) {
	table := mustOpen(t, "x,Name,name ,\u200bName,Start Date,e\u0301", Options{})
	for name, want := range map[string]int{"Name": 1, "name": 2, "\u200bName": 3, "start-date": 4, "STARTDATE\x00": 4, "\ufeffé": 5} {
		if got, err := table.Index(name); got != want || err != nil {
			t.Errorf("%q is column %d (%v), want %d", name, got, err, want)
		}
	}
	same(t, "a clean name", CleanName("\ufeff\u200b e\u0301 x\x00"), "é x")
}

func TestTheHeaderIsSoughtInTheFirstRows(t *testing.T) {
	long := strings.Repeat("x", sampleBytes/2-16) + ",\n"
	for preamble, found := range map[string]bool{
		strings.Repeat("x,y\n\n", sampleRows-1): true,
		strings.Repeat("x,y\n", sampleRows):     false,
		long + long:                             true,
		long + "x" + long:                       false,
	} {
		if _, err := open(t, preamble+"a,b\n1,2\n", Options{Separator: ","}, "a", "b"); (err == nil) != found {
			t.Errorf("after %d bytes: %v", len(preamble), err)
		}
	}
}

func TestOnlyTheWholeHeaderCountsAsRepeated(t *testing.T) {
	expect(t, "a,b,\na,a\nb\nA, b\na,b,7\n", Options{}, "2:a|a 3:b| 5:a|b")
	same(t, "one column", cellsOf(t, "a\na\n", Options{}, "a"), []Cell{untyped("a")})
	expect(t, "a,b\n1,2\n", Options{ColumnNames: []string{"a", "b"}}, "1:a|b 2:1|2")
	expect(t, "x,y\n1,2\n", Options{ColumnNames: []string{"a", "b"}, HeaderRow: 1}, "2:1|2")
}

func TestNotesCountWhatOneReadingMet(t *testing.T) {
	for content, want := range map[string][]string{
		"a,b\n1,2\n":                  nil,
		"a,b\n1\n2,x\n3\n4\nA,B\n":    {"line 2 and 2 more: fewer cells than columns; the last columns count as empty", "line 6: repeats the header and is skipped"},
		"a,b\nTotal,2\n3,4\n":         nil,
		"a,b\n1,2\n3,\"x\ny\"\n":      {"line 3: a cell spans several lines; see --quotes"},
		"a,b\n1,\"Big\" one\n":        {"line 2: a quote mark that does not enclose its cell is read as text"},
		"a,b\n1,\"a \\\"b\\\"\"\n":    {`line 2: \" is read as a quote mark; see --quotes`},
		"a\tb\nx\\ny\tx\\ty\n":        {`line 2 and 1 more: \n or \t is kept as two characters; --unescape decodes it`},
		"a,b\nx\\ny,'x-\n-1,2\n":      nil,
		`[{"a":"# x","b":1},{"a":2}]`: nil,
	} {
		table := mustOpen(t, content, Options{}, "a", "b")
		for range 2 {
			mustReadRows(t, table)
			same(t, content, table.Notes(), want)
		}
	}
}

func TestPrepareSeesSoundRowsAndMayDropThem(t *testing.T) {
	table := mustOpen(t, "a,b\n1,keep\n2,drop\n3,drop,surplus\n", Options{}, "a", "b")
	table.Prepare = func(row *Row) bool {
		row.Computed = []Cell{untyped("first"), row.Cell(0)}
		table.Note(row.Line, "is prepared")
		return row.Cell(1).Text == "keep"
	}
	rows := mustReadRows(t, table)
	same(t, "the rows", textsOf(rows), []string{"1|keep", "3|drop|surplus"})
	same(t, "the notes", table.Notes(), []string{"line 2 and 1 more: is prepared"})
	same(t, "the problem", rows[1].Problem, "3 cells, but 2 columns: put quotes around a cell that contains the separator")
	for column, want := range map[int]Cell{-1: {}, 2: {}, FirstComputed: untyped("first"), FirstComputed + 1: untyped("1"), FirstComputed + 2: {}} {
		same(t, fmt.Sprint("column ", column), rows[0].Cell(column), want)
	}
}

func TestRowsAreCountedForTheLimitAndForProgress(t *testing.T) {
	for limit, want := range map[int]string{2050: "", 2049: "the table has more than 2049 rows, which is the limit here"} {
		var heard []string
		r := Resources{MaxRows: limit, Progress: func(done string) { heard = append(heard, done) }}
		table, err := Open(t.Context(), mustUnpack(t, "t", "a\n"+strings.Repeat("1\n\n", 2050), r), Options{}, nil)
		if err != nil {
			t.Fatal(err)
		}
		rows, err := readRows(t, table)
		same(t, "the error", message(err), want)
		same(t, "the rows", len(rows), limit)
		same(t, "the progress", heard, []string{"1024 rows", "2048 rows"})
	}
}

func TestEveryFormatStopsAtAnErrorOfTheCallerOrOfTheContext(t *testing.T) {
	type record struct{ A int }
	stop := errors.New("stop")
	for content, o := range map[string]Options{
		"a\n1\n2\n":                        {},
		`[{"a":1},{"a":2}]`:                {},
		`{"d":[{"a":1},{"a":2}]}`:          {Rows: "d"},
		"- a: 1\n- a: 2\n":                 {Format: YAML},
		workbookOf(sheetOf("a", "1", "2")): {},
		parquetOf(t, &parquet.Snappy, record{1}, record{2}): {},
	} {
		table := mustOpen(t, content, o, "a")
		for _, want := range []error{stop, context.Canceled} {
			ctx, cancel := context.WithCancel(t.Context())
			visits := 0
			err := table.Each(ctx, func(Row) error {
				visits++
				if want == stop {
					return stop
				}
				cancel()
				return nil
			})
			cancel()
			if !errors.Is(err, want) || visits != 1 {
				t.Errorf("%s: %d rows and %v, want one and %v", table.Format, visits, err, want)
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		// The YAML parser keeps only the text of an error, and a Parquet file is not read until its rows are.
		if _, err := Open(ctx, table.file, o, nil); table.Format != Parquet && !strings.Contains(message(err), context.Canceled.Error()) {
			t.Errorf("%s is opened with %v", table.Format, err)
		}
	}
}
