package write

import (
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func ReopenCommand(a *shell.App) *cobra.Command {
	var s assertion.Settlement
	cmd := &cobra.Command{
		Use: "reopen", Short: "Reopen a settled question, withdrawing its decision",
		Example: `  stemectl reopen --subject Semaglutide --predicate nausea_rate --reason "a new trial was published"`,
		RunE:    func(cmd *cobra.Command, _ []string) error { return storeDecision(a, cmd, &s, false) },
	}
	questionFlags(cmd, &s)
	return cmd
}
