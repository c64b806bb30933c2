package operate

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func LogLevelCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "log-level [LEVEL]", Short: "Show a node's log level, or change it until the next restart",
		Long: "Show a node's log level, or change it until the next restart. LEVEL is debug, info, warn or error.",
		Example: `  stemectl cluster log-level
  stemectl cluster log-level debug`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := shell.Required(len(a.URLs) == 1, "the log level belongs to one node: give exactly one --url"); err != nil {
				return err
			}
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.LogLevel, error) {
				if len(args) == 0 {
					return c.LogLevel(ctx)
				}
				return c.SetLogLevel(ctx, args[0])
			}, func(w io.Writer, got *v1.LogLevel) {
				if len(args) == 0 {
					shell.Say(w, "The node's log level is %s.", got.Level)
				} else {
					shell.Say(w, "Set the node's log level to %s, until it restarts.", got.Level)
				}
			}, func(w io.Writer, got *v1.LogLevel) { shell.Row(w, "level", got.Level) })
		},
	}
}
