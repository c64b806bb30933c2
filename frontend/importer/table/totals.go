package table

import (
	"fmt"
	"regexp"
	"slices"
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
	label := row.Cell(slices.IndexFunc(row.Cells, Cell.filled))
	if !totalsLabel.MatchString(label.Trimmed()) {
		label = row.Cell(slices.IndexFunc(row.Cells, func(c Cell) bool { return totalsName.MatchString(c.Trimmed()) }))
	}
	if !label.filled() {
		return
	}
	remedy := `"skip" in a mapping`
	if !t.options.inFolder && !t.hasRecords() {
		remedy += fmt.Sprintf(" or --last-row %d", row.Line-1)
	}
	t.notes.addWarning(row.Line, fmt.Sprintf("%s looks like a row of totals, but is read like any other; %s leaves it out", Quote(label.Trimmed()), remedy))
}

// isFootnote reports whether a row has a single filled cell.
func isFootnote(row Row) bool {
	first := slices.IndexFunc(row.Cells, Cell.filled)
	return first >= 0 && !slices.ContainsFunc(row.Cells[first+1:], Cell.filled)
}
