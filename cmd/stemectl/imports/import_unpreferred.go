package imports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/frontend/importer/compare"
)

// acceptUnpreferred returns the importer.Options.AcceptUnpreferred that prints the warnings of a file on a meter, and
// then asks if there is somebody to ask. A job may compare a file twice, but each warning is given once.
func (f *importFlags) acceptUnpreferred(cmd *cobra.Command, meter *shell.Meter) func([]compare.Unpreferred) error {
	return func(all []compare.Unpreferred) error {
		warned := len(f.unpreferred)
		for _, one := range all {
			if !slices.Contains(f.unpreferred, one) {
				f.unpreferred = append(f.unpreferred, one)
				fmt.Fprintln(meter, "warning: "+one.Message)
			}
		}
		if len(f.unpreferred) == warned || f.dryRun || f.yes || f.fromStdin || !isInteractive(cmd) {
			return nil
		}

		answer, err := meter.Prompt(cmd, "Import the edition all the same? [y/N]")
		if err != nil {
			return err
		}
		if !isYes(answer) {
			return fmt.Errorf("%w: the edition was not confirmed", importer.ErrNoEdition)
		}
		return nil
	}
}

// isInteractive reports whether no stream is redirected. A script that captures the output still inherits the
// terminal as its input, and would wait for the answer to a question that nobody sees.
func isInteractive(cmd *cobra.Command) bool {
	return shell.OnTerminal(cmd) && !shell.Redirected(cmd) && shell.IsTerminal(cmd.ErrOrStderr())
}

func isYes(answer string) bool { return slices.Contains([]string{"y", "yes"}, strings.ToLower(answer)) }
