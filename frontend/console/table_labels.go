package console

import (
	"cmp"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/console/tableview"
)

// maxReadUnasked bounds the subjects of a table that opens in the order of its labels, or on a data set, since
// every page may then read all of them.
const maxReadUnasked = 10_000

func isSmall(counts *v1.VerdictsResponse) bool {
	return !counts.Counting && counts.Entities <= maxReadUnasked
}

// order returns the parameter sort for the page. A search by name reads all labels anyway.
func (view *tableView) order(counted func() (*v1.VerdictsResponse, error)) (string, error) {
	if view.Sort != "" || view.Contains != "" {
		return cmp.Or(view.Sort, tableview.ByLabel), nil
	}
	counts, err := counted()
	if err != nil || !isSmall(counts) {
		return "", err
	}
	return tableview.ByLabel, nil
}

// showLabelsOnce merges the columns that repeat the rows' labels into the first column, and gives that its heading.
func (view *tableView) showLabelsOnce(order string) {
	view.Heading = tableColumn{TableColumn: v1.TableColumn{Predicate: "Subject"}, Order: "none", Toggle: view.SortedBy("")}
	if !slices.ContainsFunc(view.Rows, func(row tableRow) bool { return row.Label != "" }) {
		if view.Sort == "" {
			view.Heading.Order = "ascending"
		}
		return
	}
	var merged []string
	for x := 0; x < len(view.Columns); {
		if !view.repeatsLabels(x) {
			x++
			continue
		}
		merged = append(merged, view.Columns[x].Predicate)
		view.Columns = slices.Delete(view.Columns, x, x+1)
		for i := range view.Rows {
			row := &view.Rows[i]
			row.Merged = cmp.Or(row.Merged, row.Cells[x])
			row.Cells = slices.Delete(row.Cells, x, x+1)
		}
	}
	sortedBy := tableview.ByLabel
	if slices.Contains(merged, view.SortColumn()) {
		sortedBy = view.SortColumn()
	}
	view.Heading = view.sortable(v1.TableColumn{Predicate: sortedBy}, order)
	view.Heading.Predicate = cmp.Or(strings.Join(merged, " / "), "Label")
}

// repeatsLabels reports whether a column has the label of every labelled row that has a cell in it, and there is one.
func (view *tableView) repeatsLabels(x int) (repeats bool) {
	for _, row := range view.Rows {
		cell := row.Cells[x]
		if cell == nil {
			continue
		}
		isLabel := func(v v1.AnswerValue) bool { return v.Text == row.Label }
		if row.Merged != nil || row.Label != "" && !slices.ContainsFunc(cell.Shown, isLabel) {
			return false
		}
		repeats = repeats || row.Label != ""
	}
	return repeats
}

// MergedSaysMore reports whether the merged cell has to be written out, because the row's name and a mark do not stand for it.
func (row tableRow) MergedSaysMore() bool {
	marked := row.Label != "" && row.Merged.NeedsAttention()
	return !marked && row.Merged.Text != cmp.Or(row.Label, row.Subject)
}
