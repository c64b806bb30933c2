package table

import (
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// message is the text of an error, or empty if there is none.
func message(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// same compares two values, and takes an empty list for a missing one.
func same[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmpopts.IgnoreUnexported(Row{})); diff != "" {
		t.Errorf("%.100q (-want +got):\n%.2000s", what, diff)
	}
}

func inMemory(content string) *io.SectionReader {
	return io.NewSectionReader(strings.NewReader(content), 0, int64(len(content)))
}

func mustUnpack(t *testing.T, name, content string, r Resources) *File {
	t.Helper()
	file, err := Unpack(t.Context(), inMemory(content), name, "", r)
	if err != nil {
		t.Fatalf("%.80q: %v", content, err)
	}
	t.Cleanup(func() { file.Close() })
	return file
}

func mustOpen(t *testing.T, content string, o Options, wanted ...string) *Table {
	t.Helper()
	table, err := open(t, content, o, wanted...)
	if err != nil {
		t.Fatalf("%.80q: %v", content, err)
	}
	return table
}

func readRows(t *testing.T, table *Table) (rows []Row, err error) {
	t.Helper()
	err = table.Each(t.Context(), func(row Row) error {
		rows = append(rows, row)
		return nil
	})
	return rows, err
}

func mustReadRows(t *testing.T, table *Table) []Row {
	t.Helper()
	rows, err := readRows(t, table)
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// failure is the message with which opening or reading a table fails, or empty.
func failure(t *testing.T, content string, o Options, wanted ...string) string {
	t.Helper()
	_, err := dump(t, content, o, wanted...)
	return message(err)
}

// cellsOf returns the cells of one column.
func cellsOf(t *testing.T, content string, o Options, column string) (cells []Cell) {
	t.Helper()
	table := mustOpen(t, content, o, column)
	for _, row := range mustReadRows(t, table) {
		cells = append(cells, row.Cell(table.wanted[0]))
	}
	return cells
}

// textsOf has a line for each row, with "|" between its cells.
func textsOf(rows []Row) (lines []string) {
	for _, row := range rows {
		lines = append(lines, strings.Join(row.texts(), "|"))
	}
	return lines
}

func untyped(text string) Cell     { return Cell{Text: text, Kind: Untyped} }
func stringCell(text string) Cell  { return Cell{Text: text, Kind: StringCell} }
func numberCell(text string) Cell  { return Cell{Text: text, Kind: NumberCell} }
func booleanCell(text string) Cell { return Cell{Text: text, Kind: BooleanCell} }
func badCell(problem string) Cell  { return Cell{Kind: StringCell, Problem: problem} }
