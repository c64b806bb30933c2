package table

import (
	"fmt"
	"regexp"
	"slices"
)

// maxTailRows is how many rows after Options.LastRow are looked at.
const maxTailRows = 20

var (
	totalsLabel = regexp.MustCompile(`(?i)^((.+ )?(sub-?)?totals?|sum|summe|gesamt|insgesamt|average|mean|median)( ?\(.*\)|,? all\b.*)?[:*]?$`)
	remarkMark  = regexp.MustCompile(`(?i)^(?:(#\s|//|©|(?:sources?|notes?|quelle)\s*:)|(#)\D|([*†‡]+\s?)[^*]*$)`)
)

// IsTotalsLabel reports whether a text is one of the usual names for a row that sums up the others.
func IsTotalsLabel(text string) bool { return totalsLabel.MatchString(text) }

// RemarkMark returns the beginning of a text if that marks a comment or a footnote, and else "".
func RemarkMark(text string) string {
	parts := remarkMark.FindStringSubmatch(text)
	if parts == nil {
		return ""
	}
	return parts[1] + parts[2] + parts[3]
}

// tail looks for data in the rows that Options.LastRow leaves out. A number that fitted the last file cuts
// rows off a longer one.
type tail struct {
	rows int
	// notes are those of the table before the tail was read.
	notes notes
	// data is the first row that looks like data. Its Line is 0 if there is none.
	data Row
}

// lookAtTail examines a row after the last one, and returns ErrStop once it has seen enough. A row of totals and
// the header of another table end the data.
func (t *Table) lookAtTail(tail *tail, row, last Row, isHeader bool) error {
	if tail.rows == 0 {
		tail.notes = slices.Clone(t.notes)
	}
	tail.rows++
	if tail.rows > maxTailRows || isHeader || slices.ContainsFunc(row.Cells, func(c Cell) bool { return IsTotalsLabel(c.Trimmed()) }) {
		return ErrStop
	}
	label := row.Cell(slices.IndexFunc(row.Cells, Cell.filled)).Trimmed()
	if filled := countFilled(row); filled < 2 || 2*filled < countFilled(last) || RemarkMark(label) != "" {
		return nil
	}
	tail.data = row
	return ErrStop
}

// warnOfTail replaces the notes on the rows of the tail by a warning, if it has data.
func (t *Table) warnOfTail(tail *tail) {
	t.notes = tail.notes
	row := tail.data
	if row.Line == 0 {
		return
	}
	label := row.Cell(slices.IndexFunc(row.Cells, Cell.filled)).Trimmed()
	t.notes.addWarning(row.Line, fmt.Sprintf(`%s looks like a row of data, but --last-row %d leaves it out, with all that follows; `+
		`check the number, or leave totals out with --skip`, Quote(label), t.options.LastRow))
}

func countFilled(row Row) (filled int) {
	for _, cell := range row.Cells {
		if cell.filled() {
			filled++
		}
	}
	return filled
}
