package imports

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// advisePrefix prints the same import with the prefix of the API key.
func advisePrefix(cmd *cobra.Command, path string, prefix string) {
	command := "stemectl import " + shell.Argument(path)
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if flag.Name != "api-key" && flag.Name != "subject-prefix" {
			command += cli.FlagsAsGiven(cmd.Flags(), flag.Name)
		}
	})
	cmd.PrintErrf("the API key is restricted to subjects that begin with %q, and the file has none; to add the prefix, run:\n  %s --subject-prefix %s\n",
		prefix, command, shell.Argument(prefix))
}
