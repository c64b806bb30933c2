package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/node/recovery"
)

func setAsideCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "set-aside", Short: "Set a node's data aside, so that it joins a restored cluster",
		Long: `Move the data of a stopped node into a folder before-restore-TIME inside its data directory. When
the node starts again, it waits for a restored or recovered cluster and joins that. It never
bootstraps a cluster itself.

The old data stays until you delete the folder. You can interrupt the command and run it again.`,
		Example: "  stemedb set-aside --data-dir /var/lib/stemedb",
		RunE: withSettings(func(cmd *cobra.Command, _ []string, s *settings.Server) error {
			folder, err := recovery.SetAside(s.Node.DataDir)
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			result := "The old data is in " + folder
			if folder == "" {
				result = s.Node.DataDir + " has no data to set aside"
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s. The node will wait for a cluster to join.\n", result)
			return err
		}),
	}
	settings.AddFlags(cmd.Flags())
	return cmd
}
