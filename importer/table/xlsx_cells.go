package table

import (
	"context"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

type sheetRow struct {
	Number int         `xml:"r,attr"`
	Cells  []sheetCell `xml:"c"`
}

type sheetCell struct {
	Reference string    `xml:"r,attr"`
	Type      string    `xml:"t,attr"`
	Style     uint      `xml:"s,attr"`
	Value     string    `xml:"v"`
	Formula   *string   `xml:"f"`
	Inline    *richText `xml:"is"`
}

type richText struct {
	Text string   `xml:"t"`
	Runs []string `xml:"r>t"`
}

// escapedCharacter is how a workbook writes what XML cannot hold.
var escapedCharacter = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

func (r richText) String() string {
	return escapedCharacter.ReplaceAllStringFunc(r.Text+strings.Join(r.Runs, ""), func(escape string) string {
		if character, err := strconv.Unquote(`"\u` + escape[2:6] + `"`); err == nil {
			return character
		}
		return escape
	})
}

func (w *workbook) rows(s sheet) rowSource {
	return func(ctx context.Context, visit func(Row) error) error {
		line := 0
		return eachElement(ctx, w, s.part, "row", func(stored sheetRow) error {
			gap := stored.Number > line+1
			line = max(line+1, stored.Number)
			cells, err := w.cells(stored.Cells)
			if err != nil {
				return fmt.Errorf("sheet %s, row %d: %w", Quote(s.Name), line, err)
			}
			return visit(Row{Line: line, Cells: cells, AfterGap: gap})
		})
	}
}

func (w *workbook) cells(stored []sheetCell) (cells []Cell, err error) {
	column, size := 0, 0
	for _, c := range stored {
		column++
		if c.Reference != "" {
			if column, _, err = excelize.CellNameToCoordinates(c.Reference); err != nil {
				return nil, err
			}
		}
		cell, err := w.cell(c)
		if err != nil {
			return nil, err
		}
		size += len(cell.Text)
		if size > MaxRowBytes || column < 1 || column > maxColumns {
			return nil, fmt.Errorf("more than %d cells or %d MiB", maxColumns, MaxRowBytes>>20)
		}
		if cell.filled() {
			cells = withCell(cells, column-1, cell)
		}
	}
	return cells, nil
}

func withCell(cells []Cell, index int, cell Cell) []Cell {
	cells = append(cells, make([]Cell, max(index+1-len(cells), 0))...)
	cells[index] = cell
	return cells
}

// cell leaves strings untyped: many programs store numbers as text.
func (w *workbook) cell(c sheetCell) (Cell, error) {
	switch {
	case c.Inline != nil:
		return Cell{Text: c.Inline.String(), Kind: Untyped}, nil
	case c.Value == "" && c.Formula != nil && c.Type != "str":
		return Cell{Text: "=" + *c.Formula, Kind: StringCell,
			Problem: "the formula has no stored result: open the workbook in a spreadsheet and save it"}, nil
	case c.Value == "":
		return Cell{}, nil
	}
	switch c.Type {
	case "s":
		index, err := strconv.ParseUint(strings.TrimSpace(c.Value), 10, 32)
		if err != nil {
			return Cell{}, fmt.Errorf("%s is not the index of a shared string", Quote(c.Value))
		}
		text, err := w.sharedString(uint32(index))
		return Cell{Text: text, Kind: Untyped}, err
	case "b":
		return Cell{Text: strconv.FormatBool(c.Value == "1" || c.Value == "true"), Kind: BooleanCell}, nil
	case "e":
		return errorCell(c.Value), nil
	case "", "n":
		var format numberFormat
		if c.Style < uint(len(w.formats)) {
			format = w.formats[c.Style]
		}
		cell := format.cell(c.Value, w.date1904)
		cell.Percent = format.percent && cell.Kind == NumberCell
		return cell, nil
	}
	return Cell{Text: richText{Text: c.Value}.String(), Kind: Untyped}, nil
}

// errorCell is the cell of a formula that has failed.
func errorCell(text string) Cell {
	return Cell{Text: text, Kind: StringCell, Problem: "it holds the spreadsheet error " + Quote(text)}
}

// IsError reports whether a cell holds the error of a spreadsheet's formula, such as #REF!.
func (c Cell) IsError() bool { return c.Problem != "" && c == errorCell(c.Text) }

// numberFormat is the part of a cell's format that changes what its number means.
type numberFormat struct {
	date, clock, percent bool
	code                 codeFormat
}

// formatLiteral matches what a format code holds besides placeholders: quoted and
// escaped text, colours, conditions and locales.
var formatLiteral = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*[^\]hms][^\]]*\]|general`)

// parseNumberFormat takes a format code, or the id of a built-in format
// (ECMA-376 part 1, 18.8.30).
func parseNumberFormat(id int, code string) numberFormat {
	if code == "" {
		return numberFormat{
			date:    id >= 14 && id <= 17 || id == 22 || id >= 27 && id <= 31 || id >= 34 && id <= 36 || id >= 50 && id <= 58,
			clock:   id >= 18 && id <= 21 || id == 32 || id == 33 || id >= 45 && id <= 47,
			percent: id == 9 || id == 10,
		}
	}
	if format := parseCodeFormat(code); format != nil {
		return numberFormat{code: format}
	}
	code = formatLiteral.ReplaceAllString(strings.ToLower(code), "")
	return numberFormat{
		date:    strings.ContainsAny(code, "yd") || strings.Contains(code, "mmm"),
		clock:   strings.ContainsAny(code, "hs"),
		percent: strings.Contains(code, "%"),
	}
}

func (f numberFormat) cell(stored string, date1904 bool) Cell {
	value, err := strconv.ParseFloat(stored, 64)
	switch code := f.code.show(value); {
	case err != nil || math.IsNaN(value) || math.IsInf(value, 0):
		return Cell{Text: stored, Kind: Untyped}
	case f.date || f.clock && value > 10_000: // a moment shown as a time of day, not a duration
		moment, ok := serialTime(value, date1904)
		if !ok {
			return Cell{Text: stored, Kind: NumberCell, Problem: "it is formatted as a date, but is not one"}
		}
		return Cell{Text: strings.TrimSuffix(moment.Format(localTimeLayout), "T00:00:00"), Kind: StringCell}
	case f.clock && value >= 0:
		seconds := int(math.Round(value * 24 * 60 * 60))
		return Cell{Text: fmt.Sprintf("%02d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60), Kind: StringCell}
	case code != "" && value < 1<<53:
		return Cell{Text: code, Kind: Untyped}
	case isDigits(strings.TrimPrefix(stored, "-")):
		return Cell{Text: stored, Kind: NumberCell}
	}
	return floatCell(value, 64)
}

// AsPercentage returns a percent cell as the number before its sign, with all the digits that are stored. It moves
// the decimal point, so that 0.07 is exactly 7. Any other cell stays as it is.
func (c Cell) AsPercentage() Cell {
	if !c.Percent || c.Problem != "" {
		return c
	}
	exact, ok := new(big.Rat).SetString(c.Text)
	if !ok {
		return c
	}
	value, _ := exact.Mul(exact, big.NewRat(100, 1)).Float64()
	return floatCell(value, 64)
}

// serialTime converts a spreadsheet's count of days.
func serialTime(days float64, date1904 bool) (time.Time, bool) {
	const year10000 = 2958466
	moment, err := excelize.ExcelDateToTime(days, date1904)
	return moment.Round(time.Second), err == nil && days < year10000
}

func (w *workbook) readStyles(ctx context.Context, part string) error {
	if part == "" {
		return nil
	}
	type format struct {
		ID   int    `xml:"numFmtId,attr"`
		Code string `xml:"formatCode,attr"`
	}
	type styleSheet struct {
		Custom []format `xml:"numFmts>numFmt"`
		Styles []format `xml:"cellXfs>xf"`
	}
	return eachElement(ctx, w, part, "styleSheet", func(s styleSheet) error {
		custom := map[int]numberFormat{}
		for _, f := range s.Custom {
			custom[f.ID] = parseNumberFormat(f.ID, f.Code)
		}
		w.formats = make([]numberFormat, len(s.Styles))
		for i, style := range s.Styles {
			var ok bool
			if w.formats[i], ok = custom[style.ID]; !ok {
				w.formats[i] = parseNumberFormat(style.ID, "")
			}
		}
		return nil
	})
}
