package table

import (
	"archive/zip"
	"compress/gzip"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/xuri/excelize/v2"
)

func gzipped(content string) string {
	var out strings.Builder
	w := gzip.NewWriter(&out)
	io.WriteString(w, content)
	w.Close()
	return out.String()
}

func zipped(namesAndContents ...string) string {
	var out strings.Builder
	w := zip.NewWriter(&out)
	for i := 0; i < len(namesAndContents); i += 2 {
		entry, _ := w.Create(namesAndContents[i])
		io.WriteString(entry, namesAndContents[i+1])
	}
	w.Close()
	return out.String()
}

func TestArchives(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	t.Run("read", func(t *testing.T) {
		packed, huge := gzipped("a,b\n1,2\n"), strings.Repeat("1,2\n", testMaxBytes/4+1)
		expect(t, zipped("README.txt", "hello", "__MACOSX/._t", "", "data/t.csv.gz", packed), Options{}, "2:1|2")
		expectError(t, packed[:len(packed)-3], Options{}, "incomplete")
		expectError(t, gzipped(gzipped(gzipped(packed))), Options{}, "archives within archives")
		expectError(t, gzipped(huge), Options{}, "larger than 4 MiB")
		expectError(t, zipped(usualWorkbookPart, huge), Options{}, "larger than 4 MiB")
	})
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestWorkbook(t *testing.T) {
	for _, date1904 := range []bool{false, true} {
		book := excelize.NewFile()
		defer book.Close()
		saved := func() string {
			buffer, err := book.WriteToBuffer()
			if err != nil {
				t.Fatal(err)
			}
			return buffer.String()
		}
		book.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &date1904})
		book.SetCellStr("Sheet1", "A1", "notes")
		book.NewSheet("Data")
		for cell, row := range map[string][]any{
			"B2": {"a", "b"},
			"B3": {1234.5678, true},
			"B4": {time.Date(2024, 2, 3, 0, 0, 0, 0, time.UTC), time.Date(2024, 2, 3, 9, 30, 1, 0, time.UTC)},
			"B6": {42, 0.75},
			"B7": {"3.10"},
			"C8": {"merged"},
			"C9": {"below"},
		} {
			book.SetSheetRow("Data", cell, &row)
		}
		for cell, code := range map[string]string{"B3": `[Red]#,##0.0 "days"`, "B4": "dd/mm/yy", "B6": "00000", "C6": "[h]:mm"} {
			style, _ := book.NewStyle(&excelize.Style{CustomNumFmt: &code})
			book.SetCellStyle("Data", cell, cell, style)
		}
		book.MergeCell("Data", "B7", "B8")
		want := "3:1234.5678|true 4:2024-02-03|2024-02-03T09:30:01 6:00042|18:00:00 7:3.10| 8:3.10|merged 9:|below"
		expect(t, saved(), Options{}, want)
		book.SetSheetRow("Sheet1", "A2", &[]any{"a", "b"})
		expectError(t, saved(), Options{}, "--sheet")
		expect(t, saved(), Options{Sheet: "data"}, want)
	}
}

func TestFlawedWorkbook(t *testing.T) {
	book := func(rows string) string {
		return zipped(usualWorkbookPart, `<workbook><sheets><sheet name="S" id="1"/></sheets></workbook>`,
			"xl/_rels/workbook.xml.rels", `<Relationships><Relationship Id="1" Target="/s.xml"/></Relationships>`,
			"s.xml", `<sheetData><row><c><is><t>a</t></is></c><c><is><r><t>b</t></r></is></c></row>`+rows+`</sheetData>`)
	}
	expect(t, book(`<row><c t="e"><v>#REF!</v></c><c><f>1+1</f></c></row>`), Options{}, "2:!|!")
	expectError(t, book(`<row><c>`), Options{}, "syntax error")
	expectError(t, book(`<row><c t="s"><v>9</v></c></row>`), Options{}, "shared string 9")
}

func parquetOf[T any](t *testing.T, codec compress.Codec, rows ...T) string {
	t.Helper()
	var out strings.Builder
	if err := parquet.Write(&out, rows, parquet.Compression(codec), parquet.MaxRowsPerRowGroup(1)); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestParquet(t *testing.T) {
	type record struct {
		Name   *string   `parquet:"name,dict"`
		Share  float32   `parquet:"share"`
		ID     uint64    `parquet:"id"`
		Price  int64     `parquet:"price,decimal(2:10)"`
		Day    int32     `parquet:"day,date"`
		At     time.Time `parquet:"at,timestamp(millisecond)"`
		Labels []string  `parquet:"labels,list"`
	}
	type long struct{ A, B string }
	at := time.Date(2024, 2, 3, 9, 30, 0, 0, time.UTC)
	const want = "1:é|0.1|9223372036854775809|-0.50|1970-01-03|2024-02-03T09:30:00Z|! 2:|0|0|0.00|1970-01-01|2024-02-03T09:30:00Z|!"
	for _, codec := range []compress.Codec{&parquet.Uncompressed, &parquet.Snappy, &parquet.Gzip, &parquet.Zstd, &parquet.Brotli, &parquet.Lz4Raw} {
		content := parquetOf(t, codec, record{new("é"), 0.1, 1<<63 + 1, -50, 2, at, []string{"x"}}, record{At: at})
		if got, err := dump(t, content, Options{}, "name", "share", "id", "price", "day", "at", "labels"); err != nil || got != want {
			t.Errorf("%s: got %s, %v", codec, got, err)
		}
		expectError(t, content[:len(content)-9], Options{}, "incomplete")
		page, _ := codec.Encode(nil, make([]byte, 100_000))
		if _, err := (boundedCodec{codec}).Decode(make([]byte, 100), page); err == nil {
			t.Errorf("%s: a page grew beyond its declared size", codec)
		}
	}
	expectError(t, parquetOf(t, &parquet.Snappy, long{A: strings.Repeat("x", testMaxBytes)}), Options{}, "smaller pages")
}

func TestYAMLEscapesCountTowardsTheLimit(t *testing.T) {
	// The text is a quarter of the limit, and six times as long once it is escaped.
	content := `a: &a "` + strings.Repeat(`\0`, 1000) + "\"\nb: [" + strings.Repeat("*a,", testMaxBytes/4000) + "]\n"
	expectError(t, content, Options{Format: YAML}, "aliases")
}
