package table

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// The header is looked for in this much of a table.
const (
	sampleRows  = 200
	sampleBytes = 1 << 20
)

// CleanName returns a name in NFC and without surrounding spaces.
func CleanName(name string) string {
	return unicode15.NFC(strings.TrimFunc(name, func(r rune) bool {
		return unicode.IsSpace(r) || r == '\ufeff' || r == '\u200b' || r == 0
	}))
}

// foldName makes "Start Date", "start_date" and "startDate" equal.
func foldName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || r == '_' || r == '-' {
			return -1
		}
		return unicode.ToLower(r)
	}, unicode15.NFKC(CleanName(name)))
}

func foldedSet(names []string) map[string]bool {
	set := map[string]bool{}
	for _, name := range names {
		set[foldName(name)] = true
	}
	return set
}

// letterLimit tells long values from names without folding them, which is dear in most scripts.
type letterLimit int

// mostLetters is how many letters a text can have that folds to the same as one of the names.
// Folding drops no letter, and joins at most four characters into one.
func mostLetters(names []string) (most letterLimit) {
	for _, name := range names {
		most = max(most, letterLimit(4*utf8.RuneCountInString(foldName(name))))
	}
	return most
}

func (l letterLimit) exceededBy(text string) bool {
	for _, r := range text {
		if unicode.IsLetter(r) {
			l--
			if l < 0 {
				return true
			}
		}
	}
	return false
}

// SameName reports whether Table.Index would find a column of one name under the other.
func SameName(a, b string) bool { return foldName(a) == foldName(b) }

// ErrNoColumn is wrapped by the error for a column that a table lacks.
var ErrNoColumn = errors.New("there is no column")

// Index finds a column by its exact name or, failing that, regardless of spaces
// and letter case.
func (t *Table) Index(name string) (int, error) {
	exact := func(name string) string { return name }
	for _, form := range []func(string) string{exact, CleanName, foldName} {
		var found []int
		sought := form(name)
		for i, column := range t.Columns {
			if form(column) == sought || sought == "" && t.Unnamed(i) { // stored settings have the empty heading
				found = append(found, i)
			}
		}
		if len(found) == 1 {
			return found[0], nil
		}
		if len(found) > 1 {
			return 0, fmt.Errorf("there are %d columns %s: give them different names", len(found), Quote(name))
		}
	}
	hint := ""
	switch t.Format {
	case CSV, TSV:
		hint = "; see --separator, --header-row and --column-names"
	case XLSX:
		hint = "; see --sheet and --header-row"
	case JSON, NDJSON, YAML:
		hint = "; if the rows are nested or keyed by name, see --rows"
	}
	return 0, fmt.Errorf("%w %s: the columns are %s (read as %s%s)",
		ErrNoColumn, Quote(name), List(t.Columns), t.Layout(), hint)
}

// headerGuess is the likeliest header under one separator, or in one sheet.
type headerGuess struct {
	row     Row
	found   int // how many of the wanted names it has
	regular int // how many rows have as many cells as it, if that is more than one
	width   int // the most cells that a row below it has
}

func (g headerGuess) betterThan(other headerGuess) bool {
	return slices.Compare(
		[]int{g.found, g.regular, len(g.row.Cells)},
		[]int{other.found, other.regular, len(other.row.Cells)}) > 0
}

// guessHeader picks the first row with the most wanted names or, if no row has
// any, the first that is as wide as the rows typically are.
func (t *Table) guessHeader(ctx context.Context, source rowSource, wanted []string) (headerGuess, error) {
	rows, err := t.sample(ctx, source, t.options.HeaderRow)
	if err != nil || len(rows) == 0 {
		return headerGuess{}, err
	}
	candidates := rows
	if t.options.HeaderRow > 0 {
		candidates = rows[:1]
	}
	guess := headerGuess{row: firstWideRow(candidates)}
	sought, letters := foldedSet(wanted), mostLetters(wanted)
	for _, row := range candidates {
		found := 0
		for name := range foldedSet(slices.DeleteFunc(row.texts(), letters.exceededBy)) {
			if sought[name] {
				found++
			}
		}
		for i := 0; found > 0 && i < len(row.Cells); i++ {
			if CleanName(row.Cells[i].Text) == "" && sought[foldName(positionalName(i))] {
				found++
			}
		}
		if found > guess.found {
			guess.row, guess.found = row, found
		}
	}
	for _, row := range rows {
		if len(row.Cells) > 1 && len(row.Cells) == len(guess.row.Cells) {
			guess.regular++
		}
		if row.Line > guess.row.Line {
			guess.width = max(guess.width, len(row.Cells))
		}
	}
	return guess, nil
}

// sample returns the first filled rows from a line on, but none after the last row.
func (t *Table) sample(ctx context.Context, source rowSource, fromLine int) (rows []Row, err error) {
	size := 0
	err = source(ctx, func(row Row) error {
		if t.options.LastRow > 0 && row.Line > t.options.LastRow {
			return ErrStop
		}
		if row.Line < fromLine || !slices.ContainsFunc(row.Cells, Cell.filled) {
			return nil
		}
		for _, cell := range row.Cells {
			size += 8 + len(cell.Text)
		}
		rows = append(rows, row)
		if len(rows) == sampleRows || size > sampleBytes {
			return ErrStop
		}
		return nil
	})
	if errors.Is(err, ErrStop) {
		return rows, nil
	}
	return rows, err
}

func firstWideRow(rows []Row) Row {
	widths := make([]int, len(rows))
	for i, row := range rows {
		for column, cell := range row.Cells {
			if cell.filled() || column == 0 { // pandas and R leave the first name empty
				widths[i]++
			}
		}
	}
	median := slices.Sorted(slices.Values(widths))[len(widths)/2]
	return rows[slices.IndexFunc(widths, func(width int) bool { return 3*width > 2*median })]
}

func (r Row) texts() []string {
	texts := make([]string, len(r.Cells))
	for i, cell := range r.Cells {
		texts[i] = cell.Text
	}
	return texts
}

// useHeader names the columns. A header gives at least width of them.
func (t *Table) useHeader(header Row, width int) error {
	switch {
	case len(t.options.ColumnNames) > 0:
		t.Columns, t.headerLine = t.options.ColumnNames, t.options.HeaderRow
		t.describe("columns named by --column-names")
	case t.options.HeaderRow > 0 && header.Line != t.options.HeaderRow:
		return fmt.Errorf("--header-row %d: that line has no column names", t.options.HeaderRow)
	case header.Line == 0:
		return errors.New("the input is empty: it needs a row that names the columns")
	case header.Problem != "":
		return fmt.Errorf("the header in line %d: %s", header.Line, header.Problem)
	default:
		t.headings = header.texts()
		t.Columns = columnNames(t.headings, width)
		t.headerLine = header.Line
		t.describe("header in line %d", header.Line)
	}
	return nil
}

func positionalName(column int) string { return fmt.Sprint("column ", column+1) }

// columnNames gives each column without a heading a name that no heading has.
func columnNames(headings []string, width int) []string {
	names := make([]string, max(len(headings), width))
	copy(names, headings)
	taken := foldedSet(headings)
	for i, name := range names {
		if CleanName(name) != "" {
			continue
		}
		names[i] = positionalName(i)
		for n := 2; taken[foldName(names[i])]; n++ {
			names[i] = fmt.Sprintf("%s (%d)", positionalName(i), n)
		}
	}
	return names
}

// Headings returns the names of the columns as the file has them, so some may be empty or missing.
func (t *Table) Headings() []string {
	if t.headings == nil {
		return t.Columns
	}
	return t.headings
}

func (t *Table) heading(column int) string {
	if headings := t.Headings(); column < len(headings) {
		return headings[column]
	}
	return ""
}

// Unnamed reports whether a column has no heading, and is therefore named by its position.
func (t *Table) Unnamed(column int) bool {
	return column < len(t.Columns) && t.heading(column) != t.Columns[column]
}
