package table

import (
	"archive/zip"
	"bufio"
	"context"
	"encoding/binary"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

const (
	// maxElementBytes bounds the XML of one row, string or list of styles.
	maxElementBytes = 8 << 20
	maxXMLDepth     = 64
)

// workbook streams the sheets of an .xlsx file. The row iterator of excelize is
// not used because it hides the type and format of a cell, without which a date
// cannot be told from a number, and takes malformed XML for the end of the sheet.
type workbook struct {
	file     *File
	parts    map[string]*zip.File // by partKey
	sheets   []sheet
	date1904 bool
	formats  []numberFormat // by style
	// The shared strings are on disk: their bytes, and the offsets between them.
	texts, offsets *os.File
}

type sheet struct {
	Name  string `xml:"name,attr"`
	ID    string `xml:"id,attr"`
	State string `xml:"state,attr"`
	part  string
}

func (t *Table) openWorkbook(ctx context.Context, wanted []string) error {
	w, err := readWorkbook(ctx, t.file)
	if err != nil {
		return fmt.Errorf("read the Excel workbook: %w", err)
	}
	var best headerGuess
	var chosen sheet
	var all, fitting []string
	for _, s := range w.sheets {
		all = append(all, s.Name)
		visible := s.State == "" || s.State == "visible"
		if eligible := strings.EqualFold(s.Name, t.options.Sheet) || t.options.Sheet == "" && visible; !eligible {
			continue
		}
		source := w.rows(s)
		guess, err := t.guessHeader(ctx, source, wanted)
		if err != nil {
			return err
		}
		if guess.found > 0 && guess.found == len(foldedSet(wanted)) || guess.row.Line > 0 && len(t.options.ColumnNames) > 0 {
			fitting = append(fitting, s.Name)
		}
		if len(guess.row.Cells) > 1 && guess.width > 1 {
			t.sheets = append(t.sheets, s.Name)
		}
		if t.source == nil || guess.betterThan(best) {
			best, chosen, t.source = guess, s, source
		}
	}
	switch {
	case len(all) == 0:
		return unsupported("an Office document without sheets")
	case t.source == nil:
		return fmt.Errorf("the workbook has the sheets %s: choose one with --sheet", List(all))
	case len(fitting) > 1:
		return fmt.Errorf("the sheets %s all have these columns: choose one with --sheet", List(fitting))
	case len(all) > 1:
		t.describe("sheet %s (of %s)", Quote(chosen.Name), List(all))
	default:
		t.describe("sheet %s", Quote(chosen.Name))
	}
	t.Format = XLSX
	if err := t.useHeader(best.row, best.width); err != nil { // a workbook does not store empty headings
		return err
	}
	return t.fillMerges(ctx, w, chosen)
}

// Sheets returns the visible sheets of a workbook that hold a table, if the options name none.
func (t *Table) Sheets() []string { return t.sheets }

// CheckSheets fails if the table is one of several in a workbook, and the options name no sheet. It is for
// callers that would guess the columns.
func (t *Table) CheckSheets() error {
	if len(t.sheets) < 2 {
		return nil
	}
	return WhichSheet(t.sheets)
}

// WhichSheet asks which of several sheets is to be read.
func WhichSheet(sheets []string) *Ambiguity {
	const mostWays = 30
	doubt := &Ambiguity{Problem: fmt.Sprintf("the workbook has tables in the sheets %s, and an import reads only one", List(sheets))}
	for _, name := range sheets[:min(len(sheets), mostWays)] {
		doubt.Ways = append(doubt.Ways, Way{Effect: "read " + Quote(name), Flag: "--sheet " + ShellWord(name), Key: "sheet: " + YAMLWord(name)})
	}
	return doubt
}

func readWorkbook(ctx context.Context, f *File) (*workbook, error) {
	archive, err := zip.NewReader(f.content, f.content.Size())
	if err != nil {
		return nil, err
	}
	w := &workbook{file: f, parts: map[string]*zip.File{}}
	left := uint64(f.MaxBytes)
	for _, part := range archive.File {
		if part.UncompressedSize64 > left { // archive/zip limits a part to its declared size
			return nil, f.tooLarge()
		}
		left -= part.UncompressedSize64
		w.parts[partKey(part.Name)] = part
	}
	main, err := w.mainPart(ctx)
	if err != nil {
		return nil, err
	}
	partByID, partByType, err := w.links(ctx, main)
	if err != nil {
		return nil, err
	}
	return w, errors.Join(
		w.readSheetList(ctx, main, partByID),
		w.readStyles(ctx, partByType["styles"]),
		w.readSharedStrings(ctx, partByType["sharedStrings"]))
}

func (w *workbook) readSheetList(ctx context.Context, part string, partByID map[string]string) error {
	type contents struct {
		Properties struct {
			Date1904 bool `xml:"date1904,attr"`
		} `xml:"workbookPr"`
		Sheets []sheet `xml:"sheets>sheet"`
	}
	return eachElement(ctx, w, part, "workbook", func(c contents) error {
		w.date1904, w.sheets = c.Properties.Date1904, c.Sheets
		for i, s := range w.sheets {
			w.sheets[i].part = partByID[s.ID]
		}
		return nil
	})
}

func (w *workbook) readSharedStrings(ctx context.Context, part string) (err error) {
	if part == "" {
		return nil
	}
	if w.texts, err = w.file.CreateTemp(); err != nil {
		return err
	}
	if w.offsets, err = w.file.CreateTemp(); err != nil {
		return err
	}
	texts, offsets := bufio.NewWriter(w.texts), bufio.NewWriter(w.offsets)
	var end uint64
	err = eachElement(ctx, w, part, "si", func(item richText) error {
		start := end
		n, err := texts.WriteString(item.String())
		end += uint64(n)
		return errors.Join(err, binary.Write(offsets, binary.LittleEndian, start))
	})
	return errors.Join(err, binary.Write(offsets, binary.LittleEndian, end), texts.Flush(), offsets.Flush())
}

func (w *workbook) sharedString(index uint32) (string, error) {
	var span [16]byte
	if _, err := w.offsets.ReadAt(span[:], 8*int64(index)); err != nil {
		return "", fmt.Errorf("shared string %d is missing: %w", index, err)
	}
	start, end := binary.LittleEndian.Uint64(span[:]), binary.LittleEndian.Uint64(span[8:])
	text := make([]byte, end-start)
	_, err := w.texts.ReadAt(text, int64(start))
	return string(text), err
}

// eachElement decodes the elements with a given name in a part, one at a time.
func eachElement[T any](ctx context.Context, w *workbook, part, name string, visit func(T) error) error {
	entry := w.parts[partKey(part)]
	if entry == nil {
		return fmt.Errorf("the workbook is damaged: its part %s is missing", Quote(part))
	}
	r, err := entry.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	limited := &io.LimitedReader{R: contextReader{ctx, r}}
	decoder := xml.NewDecoder(limited)
	for depth := 0; depth < maxXMLDepth; {
		limited.N = maxElementBytes
		var element *T
		token, err := decoder.Token()
		switch token := token.(type) {
		case xml.StartElement:
			if token.Name.Local == name {
				element = new(T)
				err = decoder.DecodeElement(element, &token)
			} else {
				depth++
			}
		case xml.EndElement:
			depth--
		}
		switch {
		case limited.N == 0:
			return fmt.Errorf("%s has an element of more than %d MiB: save the sheet as CSV", Quote(part), maxElementBytes>>20)
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("read %s of the workbook: %w", Quote(part), err)
		case element != nil:
			if err := visit(*element); err != nil {
				return err
			}
		}
	}
	return fmt.Errorf("the workbook is damaged: %s is nested too deeply", Quote(part))
}
