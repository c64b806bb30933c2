package mapping

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/importer/table"
)

// percentages is what a column knows of the cells that a workbook shows with a per cent sign.
type percentages struct {
	// first is the first such cell, if there is one.
	first table.Cell
	// asShown says that the predicate's unit is %, and that the mapping has no scale of its own for the column.
	asShown bool
}

func (p *percentages) observe(cell table.Cell) {
	if cell.Percent && !p.first.Percent {
		p.first = cell
	}
}

// read returns a cell in the predicate's unit.
func (p *percentages) read(cell table.Cell) table.Cell {
	if p.asShown {
		return cell.AsPercentage()
	}
	return cell
}

// percentRemarks says that the column's percentages are read as fractions, if they are.
func (c *valueColumn) percentRemarks() []string {
	first := c.percentages.first
	if !first.Percent || c.percentages.asShown || c.scale != nil {
		return nil
	}
	return []string{fmt.Sprintf("%s %% is read as %s (for %[1]s, give the predicate the type number and the unit %%, and import the file again)", first.AsPercentage().Text, first.Text)}
}

// withPercentagesRead returns a row for a file of refusals, which has no formats that could mark a percentage.
func (p *Plan) withPercentagesRead(row table.Row) table.Row {
	if !slices.ContainsFunc(row.Cells, func(c table.Cell) bool { return c.Percent }) {
		return row
	}
	row.Cells = slices.Clone(row.Cells)
	for _, object := range p.objects {
		column := p.columns.byName[p.columnName(&row, object)]
		for _, i := range p.fields.fileColumns(object.index) {
			if column != nil && p.cleaned(column, row.Cell(i)).Percent {
				row.Cells[i] = column.percentages.read(row.Cells[i])
			}
		}
	}
	return row
}
