package table

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	// totalsLabel matches the first filled cell of a row of totals.
	totalsLabel = regexp.MustCompile(`(?i)^((grand |sub-?)?totals?|sum|summe|gesamt|insgesamt)( ?\(.*\)|,? all\b.*)?[:*]?$`)
	// totalsName matches any other cell, such as a name that follows a row number.
	totalsName = regexp.MustCompile(`(?i)^(grand )?totals?:?$`)
)

// warnOfTotals notes a row at the end of the table that seems to add up the others. The row is still read,
// since Total is also the name of a company.
func (t *Table) warnOfTotals(row Row) {
	column := totalsColumn(row)
	if column < 0 {
		return
	}
	label := row.Cell(column).Trimmed()
	remedy := `"skip" in a mapping leaves it out`
	if column < len(t.Columns) && t.Columns[column] != "" {
		remedy += fmt.Sprintf(", as in skip: [{column: %s, if: %s}]", singleQuoted(CleanName(t.Columns[column])), singleQuoted("^"+regexp.QuoteMeta(label)+"$"))
	}
	if !t.options.inFolder && !t.hasRecords() {
		remedy += fmt.Sprintf("; so does --last-row %d, but only for this file", row.Line-1)
	}
	t.notes.addWarning(row.Line, fmt.Sprintf("%s looks like a row of totals, but is read like any other; %s", Quote(label), remedy))
}

// singleQuoted writes a text for YAML.
func singleQuoted(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// totalsColumn returns the column that calls a row a total, or -1.
func totalsColumn(row Row) int {
	first := slices.IndexFunc(row.Cells, Cell.filled)
	if totalsLabel.MatchString(row.Cell(first).Trimmed()) {
		return first
	}
	return slices.IndexFunc(row.Cells, func(c Cell) bool { return totalsName.MatchString(c.Trimmed()) })
}

// isFootnote reports whether a row has a single filled cell.
func isFootnote(row Row) bool {
	first := slices.IndexFunc(row.Cells, Cell.filled)
	return first >= 0 && !slices.ContainsFunc(row.Cells[first+1:], Cell.filled)
}
