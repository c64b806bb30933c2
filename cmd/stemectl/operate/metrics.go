package operate

import (
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func MetricsCommand(a *shell.App) *cobra.Command {
	return shell.Document(a, "metrics", "Print a node's metrics in the Prometheus text format", "/metrics")
}
