package main

import (
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
)

func reopenCommand(a *app) *cobra.Command {
	var s assertion.Settlement
	cmd := &cobra.Command{
		Use: "reopen", Short: "Reopen a settled question, withdrawing its decision",
		Example: `  stemectl reopen --subject Semaglutide --predicate nausea_rate --reason "a new trial was published"`,
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.storeDecision(cmd, &s) },
	}
	questionFlags(cmd, &s)
	return cmd
}
