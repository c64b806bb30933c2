package write

import (
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func ReopenCommand(a *shell.App) *cobra.Command {
	var s assertion.Settlement
	cmd := &cobra.Command{
		Use: "reopen", Short: "Reopen a settled question, so that the claims answer it again",
		Example: `  stemectl answer reopen Everest height --reason "it was measured again"`,
		RunE:    func(cmd *cobra.Command, _ []string) error { return storeDecision(a, cmd, &s, false) },
	}
	questionFlags(cmd, &s)
	return cli.FlagArguments(cmd, "subject", "predicate")
}
