package imports

import (
	"fmt"
	"io"
	"strings"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/table"
)

// shownColumns is for how many columns of a file a report gives the share. JSON has them all.
const shownColumns = 50

// columnShares says which share of each column an edition changes, as in "price 40 %, name 2 %".
func columnShares(columns []compare.Column) string {
	var parts []string
	for _, c := range columns[:min(len(columns), shownColumns)] {
		share := "<1"
		if percent := 100 * c.Differing() / c.Cells; percent > 0 {
			share = fmt.Sprint(percent)
		}
		parts = append(parts, table.Name(c.Predicate)+" "+share+" %")
	}
	if rest := len(columns) - shownColumns; rest > 0 {
		parts = append(parts, fmt.Sprintf("and %d more, which --json lists", rest))
	}
	return strings.Join(parts, ", ")
}

func printSharesOfSources(w io.Writer, sources []job.SourceReport) {
	for i := range sources {
		if columns := sources[i].Edition.Columns; len(columns) > 0 {
			text := table.Name(sources[i].Name) + ": " + columnShares(columns)
			shell.Remark(w, "changes by column in "+text, "Changes by column in "+text+".")
		}
	}
}

// printSharesOfEdition is for a file that is imported by itself.
func printSharesOfEdition(w io.Writer, e *importer.EditionReport) {
	if len(e.Columns) > 0 {
		text := columnShares(e.Columns)
		shell.Remark(w, "changes by column: "+text, "Changes by column: "+text+".")
	}
	if warning := e.ColumnWarning(); warning != "" {
		shell.Row(w, "warning: "+warning)
	}
}
