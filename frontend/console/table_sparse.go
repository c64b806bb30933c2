package console

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/console/tableview"
)

// fitColumns chooses the columns of a page for a visitor who has chosen none. A page has all those of its table if they
// have room and are mostly filled, so that they stay in place from page to page. Otherwise it has only those in
// which it has an answer. If most cells would still be empty, each subject is listed with its answers instead.
func fitColumns(columns []v1.TableColumn, rows []*v1.TableRow) (_ []v1.TableColumn, listed bool) {
	cells, filled := 0, map[string]bool{}
	for _, row := range rows {
		cells += len(row.Cells)
		for predicate := range row.Cells {
			filled[predicate] = true
		}
	}

	mostlyEmpty := func(columns int) bool { return 2*cells < columns*len(rows) }
	if len(columns) <= tableview.MaxColumns && !mostlyEmpty(len(columns)) {
		return columns, false
	}

	columns = slices.DeleteFunc(slices.Clone(columns), func(c v1.TableColumn) bool { return !filled[c.Predicate] })
	return columns, mostlyEmpty(len(columns))
}
