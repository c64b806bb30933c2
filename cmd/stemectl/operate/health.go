package operate

import (
	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func HealthCommand(a *shell.App) *cobra.Command {
	return shell.PerNode(a, "health", "Show the status and role of each node given by --url",
		[]any{"NODE", "STATUS", "ROLE", "LEADER", "ASSERTIONS", "INDEX"},
		(*client.Client).Health,
		func(h *v1.Health) []any {
			return []any{h.Node, h.Status, shell.OrNone(h.Role), shell.OrNone(h.Leader), h.AssertionsCount, h.Index}
		}, healthSentence)
}
