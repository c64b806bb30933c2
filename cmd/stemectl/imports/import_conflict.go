package imports

import (
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/exports"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// adviseOnConflict gives the commands that bring in an export whose schemas do not go with the cluster's. None of them
// changes a schema here, since each side's is right for its own values.
func adviseOnConflict(a *shell.App, path string, conflict *exports.SchemaConflict) string {
	name := fmt.Sprintf("export-%.8s", conflict.Database)
	folder := shell.Argument(name)
	lines := []string{
		"signed claims cannot be converted, so give the export a database of its own:",
		fmt.Sprintf("  stemectl import %s --data-dir %s", shell.Argument(path), folder),
	}

	if len(conflict.Convertible) > 0 {
		lines = append(lines, "then import its amounts here, each with its unit:")
	}
	for i, c := range conflict.Convertible {
		file, predicate := shell.Argument(fmt.Sprintf("%s-%d.csv", name, i+1)), shell.Argument(c.Predicate)
		addUnit := shell.Argument(`^.*\d$=$0 ` + strings.ReplaceAll(c.Unit, "$", "$$"))
		lines = append(lines,
			fmt.Sprintf("  stemectl table %s --show %s --exact-csv --data-dir %s", file, predicate, folder),
			fmt.Sprintf("  stemectl import %s --source %s --subject-column subject --predicate %s --object-column %s --decimal-mark point --normalize %s%s",
				file, folder, predicate, predicate, addUnit, a.Where()))
	}

	if len(conflict.Convertible) > 0 {
		lines = append(lines, adviseOnOthers(a, name, conflict.Others)...)
	}

	if conflict.MayBeCopy {
		lines = append(lines, "if this cluster is only a copy of the export's database, and has no values of its own, add --mirror instead")
	}
	return strings.Join(lines, "\n")
}

// maxAdvisedPredicates bounds those for which adviseOnOthers prints commands.
const maxAdvisedPredicates = 5

// adviseOnOthers gives the commands that copy predicates from the database in a folder, with their signatures.
func adviseOnOthers(a *shell.App, folder string, predicates []string) []string {
	if len(predicates) == 0 {
		return nil
	}

	lines := []string{"its other predicates stay in that database until you copy each one here, with its signatures:"}
	for i, predicate := range paging.First(predicates, maxAdvisedPredicates) {
		file := shell.Argument(fmt.Sprintf("%s-%d.ndjson", folder, i+1))
		lines = append(lines,
			fmt.Sprintf("  stemectl backup export %s --predicate %s --data-dir %s", file, shell.Argument(predicate), shell.Argument(folder)),
			fmt.Sprintf("  stemectl import %s%s", file, a.Where()))
	}

	if more := len(predicates) - maxAdvisedPredicates; more > 0 {
		lines = append(lines, fmt.Sprintf("do the same for %d more; to list all its predicates, run:", more),
			"  stemectl answer describe --data-dir "+shell.Argument(folder))
	}
	return lines
}
