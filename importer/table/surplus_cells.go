package table

import (
	"context"
	"fmt"
	"slices"
)

// filledWidth is the number of cells up to the last one with content.
func (r Row) filledWidth() int {
	width := len(r.Cells)
	for width > 0 && !r.Cells[width-1].filled() {
		width--
	}
	return width
}

// surveySurplus decides from the first rows what an empty surplus cell means. It is
// harmless after a trailing separator. But where the last columns are usually empty,
// it is also the only trace of an unquoted separator, as in 1,250.
func (t *Table) surveySurplus(ctx context.Context) error {
	rows, err := t.sample(ctx, t.source, t.headerLine+1)
	if err != nil {
		return err
	}
	var regular []int // filled widths
	width, padded, overfull := len(t.Columns), 0, 0
	for _, row := range rows {
		switch {
		case row.filledWidth() > width:
			overfull++
		case len(row.Cells) > width:
			padded++
		case len(row.Cells) == width:
			regular = append(regular, row.filledWidth())
		}
	}
	switch {
	case overfull > padded+len(regular): // the header lacks a name, as from R's write.table
		t.safeWidth = 0
	case len(regular) > padded:
		slices.Sort(regular)
		t.safeWidth = regular[len(regular)/2]
	default:
		t.safeWidth = width
	}
	return nil
}

// checkWidth refuses a row of delimited text whose cells have probably shifted.
func (t *Table) checkWidth(row *Row) {
	switch width := len(t.Columns); {
	case len(row.Cells) == width:
	case len(row.Cells) < width:
		t.notes.add(row.Line, "fewer cells than columns; the last columns count as empty")
	case row.filledWidth() <= t.safeWidth:
		t.notes.add(row.Line, "more cells than columns; the empty ones at the end are ignored")
	default:
		row.Problem = fmt.Sprintf("%d cells, but %d columns: put quotes around a cell that contains the separator",
			len(row.Cells), width)
	}
}
