package table

import (
	"fmt"
	"slices"
)

// maxNoteRows is the most rows that are taken for notes below a table.
const maxNoteRows = 5

// lastBlock follows the rows since the last empty line.
type lastBlock struct {
	// gap says that the next row begins another block.
	gap   bool
	first Row
	rows  int
	// earlier counts the blocks before it, and longest is the most rows that one of them has.
	earlier, longest int
}

func (b *lastBlock) add(row Row) {
	if b.gap && b.rows > 0 {
		*b = lastBlock{first: row, earlier: b.earlier + 1, longest: max(b.longest, b.rows)}
	}
	b.gap = false
	b.rows++
}

// warnOfNotes points to a few rows after the last empty line, unless the whole table consists of such blocks or the
// first has a warning already. They are still read, since they may be data.
func (t *Table) warnOfNotes(b *lastBlock) {
	standsOut := b.earlier == 1 || b.rows < b.longest
	if !standsOut || b.rows > maxNoteRows || slices.ContainsFunc(t.notes, func(n note) bool { return n.warning && n.line == b.first.Line }) {
		return
	}
	label := b.first.Cell(slices.IndexFunc(b.first.Cells, Cell.filled)).Trimmed()
	remedy := `"skip" in a mapping`
	if !t.options.inFolder {
		remedy = fmt.Sprintf("--last-row %d, or with %s", b.first.Line-1, remedy)
	}
	t.notes.addWarning(b.first.Line, fmt.Sprintf("%s follows an empty line and may begin notes (%s), but is read as data; leave notes out with %s",
		Quote(label), Count(b.rows, "row"), remedy))
}
