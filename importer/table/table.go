package table

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// maxColumns is Excel's limit.
const maxColumns = 16384

// FirstComputed is the number of the first column that is not in the file.
const FirstComputed = 1 << 30

// Kind is what the file itself says about the type of a cell.
type Kind uint8

// The kinds of cells.
const (
	Absent      Kind = iota // the row has no such cell
	Untyped                 // characters that may mean anything, as in CSV
	StringCell              // text for certain, such as a JSON string
	NumberCell              // written with a decimal point and without grouping
	BooleanCell             // true or false
)

// Cell is one value of a row. Dates of typed formats are strings in ISO 8601.
type Cell struct {
	Text string
	Kind Kind
	// List says that Text is a JSON array, which Items reads.
	List bool
	// Percent says that a workbook shows the number as a percentage, which is a hundred times Text.
	Percent bool
	// Problem says why the cell cannot be used, if so.
	Problem string
}

// Trimmed returns the text without surrounding spaces and NUL padding.
func (c Cell) Trimmed() string { return strings.TrimSpace(strings.TrimRight(c.Text, "\x00")) }

func (c Cell) filled() bool { return c.Problem != "" || c.Trimmed() != "" }

// Row is one record. It stays valid after the next one is read.
type Row struct {
	// Line is where the row begins: a line of text, or a row number, from 1.
	Line  int
	Cells []Cell
	// Computed are the cells that Table.Prepare has added, in the columns from FirstComputed on.
	Computed []Cell
	// File is the file that has the row, if the input is a folder.
	File string
	// Problem says why the row cannot be used, if so.
	Problem string
	// Raw is the text of a JSON record, or of a line that could not be split.
	Raw string
	// unended says that a row of delimited text lacks its line end, and openQuote that it lacks a closing quote mark.
	unended, openQuote bool
	// resemblesHeader says that it may be the header of a part with other columns.
	resemblesHeader bool
	// AfterGap says that an empty line stands between it and the row before.
	AfterGap bool
}

// Cell returns the cell in a column, which is Absent if the row is too short.
func (r Row) Cell(column int) Cell {
	if column >= FirstComputed && column-FirstComputed < len(r.Computed) {
		return r.Computed[column-FirstComputed]
	}
	if column < 0 || column >= len(r.Cells) {
		return Cell{}
	}
	return r.Cells[column]
}

// rowSource reads all rows from the beginning, including those above the header.
type rowSource func(ctx context.Context, visit func(Row) error) error

// ErrStop ends a read early without being a failure. A function that Table.Each calls may return it.
var ErrStop = errors.New("stop reading")

// Table is a file whose layout is known. It is not safe for concurrent use.
type Table struct {
	Format Format
	// Columns are the names in the header. A column without a heading is named by its position, as in "column 1".
	Columns []string
	// Prepare, if set, sees each sound row before it is visited. It may add computed cells, or drop the row.
	Prepare func(*Row) (keep bool)
	// IsData, if set, makes the reading stop at a row that resembles the header, unless it returns true for that row.
	IsData func(Row) bool
	// Lists are the columns whose cells are split into several values, so that 1,2 shows no decimal comma.
	Lists []int

	file       *File
	options    Options
	source     rowSource
	charset    charset
	separator  string
	semicolons bool     // some file of a folder has them as its separator
	headings   []string // as the file has them; nil if they are the Columns
	headerLine int
	safeWidth  int // a row with surplus cells is refused if its content goes further
	wanted     []int
	perLine    bool // each object of JSON has a line of its own
	layout     []string
	notes      notes
	cutOff     string
	sheets     []string // the visible ones that hold a table, if none was asked for
	rows       int      // the most that one reading has found, with those that it left out

	outdatedMark string // a remembered decimal mark that the file has overruled

	// split and unlistedKey are for records (json_fields.go).
	split       map[string]bool
	unlistedKey string
}

// Open works out the layout of a file. wanted names the columns that the caller
// will read: they must exist, and they identify the separator, sheet and header.
func Open(ctx context.Context, f *File, o Options, wanted []string) (*Table, error) {
	err := o.Validate()
	if err != nil {
		return nil, err
	}
	t := &Table{file: f, options: o, layout: slices.Clone(f.archives)}
	if err := t.checkWhole(); err != nil {
		return nil, err
	}
	switch head := f.head(); {
	case f.folder != nil:
		err = t.openFolder(ctx, wanted)
	case isZip(head) || o.Format == XLSX:
		err = t.openWorkbook(ctx, wanted)
	case isParquet(head) || o.Format == Parquet:
		err = t.openParquet()
	default:
		err = t.openText(ctx, wanted)
	}
	if err != nil {
		return nil, err
	}
	if o.Rows != "" && !t.HasRecords() {
		return nil, fmt.Errorf("--rows is for JSON and YAML, but the file is read as %s: see --format", t.Layout())
	}
	for _, name := range o.Empty {
		if _, err := t.Index(name); errors.Is(err, ErrNoColumn) && t.HasRecords() {
			t.Columns = append(t.Columns, name)
		}
	}
	for _, name := range wanted {
		column, err := t.Index(name)
		if errors.Is(err, ErrNoColumn) && (slices.Contains(o.Optional, name) || o.inFolder && t.HasRecords()) {
			continue
		}
		if err != nil {
			return nil, err
		}
		t.wanted = append(t.wanted, column)
	}
	return t, nil
}

func (t *Table) describe(format string, args ...any) {
	t.layout = append(t.layout, fmt.Sprintf(format, args...))
}

// Layout says in one line how the file is read.
func (t *Table) Layout() string {
	return strings.ToUpper(string(t.Format)) + ", " + strings.Join(t.layout, ", ")
}

// Note records an irregularity for Notes.
func (t *Table) Note(line int, text string) { t.notes.add(line, text) }

// Notes describes the irregularities that the last call of Each met.
func (t *Table) Notes() []string { return t.notes.lines() }

// Warnings returns those of the Notes that are warnings.
func (t *Table) Warnings() []string {
	warnings := slices.DeleteFunc(slices.Clone(t.notes), func(n note) bool { return !n.warning })
	return warnings.lines()
}

// CutOff names the last line if it lacks its line end and also cells or a closing quote mark, as after an interrupted
// download. It is empty otherwise, and describes the last call of Each.
func (t *Table) CutOff() string { return t.cutOff }

// Each calls visit for every row below the header, except for empty rows and
// repeated headers. It stops at the first error of the file or of visit.
func (t *Table) Each(ctx context.Context, visit func(Row) error) error {
	t.notes, t.cutOff = nil, ""
	header := newHeaderSet(t.Headings())
	var first, last Row
	var above []Row
	var rest tail
	rows, gap := 0, false
	err := t.source(ctx, func(row Row) error {
		switch {
		case t.options.LastRow > 0 && row.Line > t.options.LastRow:
			return t.lookAtTail(&rest, row, last, t.headerLine > 0 && (header.matches(row) || header.resembles(row, first, last)))
		case row.Line == t.headerLine:
			return t.checkAbove(above, header)
		case row.Line < t.headerLine:
			if t.options.HeaderRow == 0 && t.IsData != nil && countFilled(row) > 0 {
				above = append(above, row)
			}
			return nil
		case row.Raw == "" && !slices.ContainsFunc(row.Cells, Cell.filled):
			gap = t.separator != "" || t.Format == XLSX // other formats have no lines
			return nil
		case t.headerLine == 0:
		case !header.matches(row) && !header.resembles(row, first, last):
		case t.keepsColumns(row):
			gap = false
			t.notes.add(row.Line, "repeats the header and is skipped")
			return nil
		case header.matches(row):
			return t.whichPart(row.Line, "repeats the header in another order")
		default:
			row.resemblesHeader = true
		}
		if err := t.checkSecondHeader(row); err != nil {
			return err
		}

		gap = gap || row.AfterGap
		rows++
		if t.file.MaxRows > 0 && rows > t.file.MaxRows {
			return fmt.Errorf("the table has more than %d rows, which is the limit here", t.file.MaxRows)
		}
		if rows%1024 == 0 && t.file.Progress != nil && !t.options.inFolder {
			t.file.Progress(Count(rows, "row"))
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		t.check(&row)
		if t.Prepare != nil && row.Problem == "" && !t.Prepare(&row) {
			return nil
		}
		row.AfterGap, gap = gap, false
		last = row
		if first.Line == 0 {
			first = row
		}
		return visit(row)
	})
	t.rows = max(t.rows, rows+rest.rows)
	if rest.rows > 0 {
		t.warnOfTail(&rest)
		err = ctx.Err() // damage after the last row does not matter
	}
	if errors.Is(err, ErrStop) {
		return nil
	}
	return err
}

// check notes a last line that is cut off, and marks surplus cells.
func (t *Table) check(row *Row) {
	if row.unended && (row.openQuote || len(row.Cells) < len(t.Columns)) {
		t.cutOff = fmt.Sprint("line ", row.Line)
	}
	if t.separator != "" && row.Problem == "" {
		t.checkWidth(row)
	}
}
