package imports

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/internal/cli"
)

// advisePrefix is the error that gives the same import with the prefix of the API key.
func advisePrefix(cmd *cobra.Command, path string, lacking importer.NoPrefixError) error {
	command := "stemectl import " + shell.Argument(path)
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if flag.Name != "api-key" && flag.Name != "subject-prefix" {
			command += cli.FlagsAsGiven(cmd.Flags(), flag.Name)
		}
	})
	return shell.RowsRefused(fmt.Sprintf("nothing was stored: %v; to add the prefix, run:\n  %s --subject-prefix %s", lacking, command, shell.Argument(lacking.Prefix)))
}
