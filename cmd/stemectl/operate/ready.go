package operate

import (
	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func ReadyCommand(a *shell.App) *cobra.Command {
	return shell.PerNode(a, "ready", "Check that each node given by --url is ready for requests",
		[]any{"READY", "CHECKS"},
		(*client.Client).Ready,
		func(r *v1.Readiness) []any { return []any{r.Ready, len(r.Checks)} },
		func(url string, _ *v1.Readiness) string { return "The node at " + url + " is ready." }) // or it would have refused
}
