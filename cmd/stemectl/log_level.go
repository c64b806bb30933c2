package main

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func logLevelCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "log-level [LEVEL]", Short: "Show a node's log level, or change it until the next restart",
		Long: "Show a node's log level, or change it until the next restart. LEVEL is debug, info, warn or error.",
		Example: `  stemectl log-level
  stemectl log-level debug`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := required(len(a.urls) == 1, "the log level belongs to one node: give exactly one --url"); err != nil {
				return err
			}
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.LogLevel, error) {
				if len(args) == 0 {
					return c.LogLevel(ctx)
				}
				return c.SetLogLevel(ctx, args[0])
			}, func(w io.Writer, got *v1.LogLevel) { row(w, "level", got.Level) })
		},
	}
}
