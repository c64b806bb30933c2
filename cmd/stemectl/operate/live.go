package operate

import (
	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func LiveCommand(a *shell.App) *cobra.Command {
	return shell.PerNode(a, "live", "Check that the process of each node given by --url responds",
		[]any{"ALIVE"},
		(*client.Client).Live,
		func(l *v1.Liveness) []any { return []any{l.Alive} },
		func(url string, _ *v1.Liveness) string { return "The node at " + url + " is alive." })
}
