package imports

import (
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/exports"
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

	if conflict.MayBeCopy {
		lines = append(lines, "if this cluster is only a copy of the export's database, and has no values of its own, add --mirror instead")
	}
	return strings.Join(lines, "\n")
}
