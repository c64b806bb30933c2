package sheet

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

const (
	columnWidth = 22
	// firstDay is the first on whose number all spreadsheets agree. Earlier dates stay texts.
	firstDay   = "1900-03-01"
	maxColumns = excelize.MaxColumns
)

// workbook continues on a new sheet when one is full.
type workbook struct {
	out       io.Writer
	file      *excelize.File
	stream    *excelize.StreamWriter
	columns   []v1.TableColumn
	header    []any
	sheets    int
	rows      int // on the current sheet
	capacity  int // of a sheet
	dateStyle int
	timeStyle int
}

func newWorkbook(out io.Writer, columns []v1.TableColumn) (_ *workbook, err error) {
	w := &workbook{out: out, file: excelize.NewFile(), columns: columns, capacity: excelize.TotalRows}
	for _, c := range columns {
		w.header = append(w.header, c.Predicate)
	}
	if w.dateStyle, err = w.file.NewStyle(&excelize.Style{CustomNumFmt: new("yyyy-mm-dd")}); err != nil {
		return nil, err
	}

	w.timeStyle, err = w.file.NewStyle(&excelize.Style{CustomNumFmt: new("yyyy-mm-dd hh:mm:ss")})
	if err != nil {
		return nil, err
	}
	return w, w.addSheet()
}

func (w *workbook) addSheet() (err error) {
	w.sheets, w.rows = w.sheets+1, 0
	name := fmt.Sprintf("Sheet%d", w.sheets)
	if _, err := w.file.NewSheet(name); err != nil {
		return err
	}
	if w.stream, err = w.file.NewStreamWriter(name); err != nil {
		return err
	}
	return errors.Join(
		w.stream.SetColWidth(1, len(w.header), columnWidth),
		w.stream.SetPanes(&excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"}),
		w.Row(w.header...),
	)
}

func (w *workbook) Row(cells ...any) error {
	cells = slices.Clone(cells)
	for i, cell := range cells {
		if _, isList := cell.([]any); isList {
			cells[i] = textOf(cell)
		}
		if text, ok := cell.(string); ok && w.rows > 0 && w.columns[i].Type != assertion.TypeText && text >= firstDay {
			cells[i] = w.dateCell(w.columns[i], text)
		}
		// excelize would cut such a text without a word
		if text, ok := cells[i].(string); ok && len(text) > excelize.TotalCellChars && len(utf16.Encode([]rune(text))) > excelize.TotalCellChars {
			return fmt.Errorf("%w: the %s of %.80q is longer than the %d characters of a cell; csv and ndjson have no such limit", ErrTooLarge, w.header[i], cells[0], excelize.TotalCellChars)
		}
	}
	if w.rows == w.capacity {
		if err := errors.Join(w.stream.Flush(), w.addSheet()); err != nil {
			return err
		}
	}
	w.rows++
	return w.stream.SetRow(fmt.Sprintf("A%d", w.rows), cells)
}

// dateCell returns a text as a date if it is one. Only a column of dates has times of day.
func (w *workbook) dateCell(c v1.TableColumn, text string) any {
	const unixEpoch, daySeconds = 25569, 24 * 60 * 60 // the first is in the days of a spreadsheet
	if moment, err := time.Parse(time.RFC3339Nano, text); err == nil && c.Type == assertion.TypeDate {
		return excelize.Cell{StyleID: w.timeStyle, Value: unixEpoch + float64(moment.UnixMicro())/1e6/daySeconds}
	}

	day, err := time.Parse(time.DateOnly, text)
	if err != nil {
		return text
	}
	return excelize.Cell{StyleID: w.dateStyle, Value: unixEpoch + day.Unix()/daySeconds}
}

func (w *workbook) Close() error {
	defer w.Abort()
	if err := w.stream.Flush(); err != nil {
		return err
	}
	// By itself, excelize would make the whole archive in memory.
	w.file.SetZipWriter(func(io.Writer) excelize.ZipWriter { return zip.NewWriter(w.out) })
	return w.file.Write(io.Discard)
}

func (w *workbook) Abort() { _ = w.file.Close() } // which only removes temporary files
