package table

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/xuri/excelize/v2"
)

const maxMerges = 200_000

// merge is a cell that reaches down over several rows.
type merge struct {
	column, lastLine int
	cell             Cell
}

// fillMerges gives every row of a vertically merged cell its value, which a workbook
// stores only in the first. The merges are listed after the rows, hence the extra pass.
func (t *Table) fillMerges(ctx context.Context, w *workbook, s sheet) error {
	type area struct {
		Reference string `xml:"ref,attr"`
	}
	byFirstLine, count := map[int][]merge{}, 0
	err := eachElement(ctx, w, s.part, "mergeCell", func(a area) error {
		from, to, isRange := strings.Cut(a.Reference, ":")
		if !isRange {
			return nil
		}
		column, first, fromErr := excelize.CellNameToCoordinates(from)
		_, last, toErr := excelize.CellNameToCoordinates(to)
		if err := errors.Join(fromErr, toErr); err != nil || last <= first || first <= t.headerLine {
			return err
		}
		count++
		if count > maxMerges {
			return fmt.Errorf("the sheet has more than %d merged cells: split it", maxMerges)
		}
		byFirstLine[first] = append(byFirstLine[first], merge{column: column - 1, lastLine: last})
		return nil
	})
	if err != nil || count == 0 {
		return err
	}
	t.describe("%s repeated in each row", Count(count, "merged cell"))
	t.source = func(ctx context.Context, visit func(Row) error) error {
		open := map[int]merge{} // by column
		return w.rows(s)(ctx, func(row Row) error {
			for _, m := range byFirstLine[row.Line] {
				m.cell = row.Cell(m.column)
				open[m.column] = m
			}
			for column, m := range open {
				if row.Line > m.lastLine {
					delete(open, column)
				} else if len(row.Cells) > 0 {
					row.Cells = withCell(row.Cells, column, m.cell)
				}
			}
			return visit(row)
		})
	}
	return nil
}
