package sheet

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"
)

const columnWidth = 22

// workbook continues on a new sheet when one is full.
type workbook struct {
	out      io.Writer
	file     *excelize.File
	stream   *excelize.StreamWriter
	header   []any
	sheets   int
	rows     int // on the current sheet
	capacity int // of a sheet
}

func newWorkbook(out io.Writer, columns []string) (*workbook, error) {
	w := &workbook{out: out, file: excelize.NewFile(), capacity: excelize.TotalRows}
	for _, name := range columns {
		w.header = append(w.header, name)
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
		// excelize would cut such a text without a word
		if text, ok := cells[i].(string); ok && len(text) > excelize.TotalCellChars && len(utf16.Encode([]rune(text))) > excelize.TotalCellChars {
			return fmt.Errorf("the %s of %.80q is longer than the %d characters of an Excel cell: use csv or ndjson", w.header[i], cells[0], excelize.TotalCellChars)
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

func (w *workbook) Close() error {
	return errors.Join(w.stream.Flush(), w.file.Write(w.out), w.file.Close())
}
