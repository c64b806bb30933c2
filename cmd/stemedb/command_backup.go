package main

import (
	"errors"
	"fmt"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/recovery"
)

func backupCommand() *cobra.Command {
	var output string
	var logOnly bool
	cmd := &cobra.Command{
		Use: "backup", Short: "Back up the data directory",
		Long: `Back up the data directory of a stopped node. To back up a running cluster, use "stemectl backup
create". This command takes the flags of "stemedb serve" and needs --data-dir.

The backup contains every entry in the node's log, even those whose outcome no client has learnt. It
lacks writes that the other nodes acknowledged without this one.

With --log-only, it contains the log entries since this cluster's last backup in --output. If there
are none, nothing is written and the exit code is 0. If the log cannot continue the backups there,
the command takes a full backup instead and says why.`,
		Example: "  stemedb backup --data-dir /var/lib/stemedb --output /srv/backups",
		RunE: withSettings(func(cmd *cobra.Command, _ []string, s *settings.Server) error {
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGINT, syscall.SIGTERM)
			defer stop()
			store, err := backup.OpenStore(output, s.BackupKeys)
			if err != nil {
				return err
			}
			made, err := recovery.Backup(ctx, offline(cmd, s), store, logOnly)
			if errors.Is(err, cluster.ErrLogUnchanged) {
				_, err := fmt.Fprintln(cmd.OutOrStdout(), "nothing new in the log since the last backup")
				return err
			}
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			if made.Fallback != "" {
				fmt.Fprintln(cmd.ErrOrStderr(), "took a full backup instead of a log backup: "+made.Fallback)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s\n%s\n", made.Path, made.Summary())
			return err
		}),
	}
	settings.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&output, "output", backup.DefaultFolder, "folder of backups, or s3://BUCKET/PREFIX")
	cmd.Flags().BoolVar(&logOnly, "log-only", false, "back up only the log entries since the last backup in --output")
	return cmd
}
