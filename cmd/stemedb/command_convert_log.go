package main

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/raftlog"
)

func convertLogCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "convert-log", Short: "Convert the Raft log to the other log store",
		Long: `Convert a stopped node's Raft log to the store given by --log-store: wal, or boltdb, which is the
default for this command. A log that is already in that store is left unchanged.

It takes the flags of "stemedb serve" and needs --data-dir. The disk must have space for a copy of
the log. The copy is compared with the original before the original is removed. You can interrupt
the command at any point and run it again.`,
		Example: "  stemedb convert-log --data-dir /var/lib/stemedb --log-store wal",
		RunE: withSettings(func(cmd *cobra.Command, _ []string, s *settings.Server) error {
			datadir.WarnOfForeign(s.Node.DataDir, offline(cmd, s).Logger)
			kind, since := cmp.Or(s.Node.LogStore, raftlog.Bolt), "now"
			entries, err := raftlog.Convert(s.Node.DataDir, raftlog.Options{Kind: kind, NoSync: noFsync})
			if errors.Is(err, raftlog.ErrConverted) {
				since, err = "already", nil
			}
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "raft log: %d entries, %s in %s; start the node with log-store=%s, or without that setting\n", entries, since, kind, kind)
			return err
		}),
	}
	settings.AddFlags(cmd.Flags())
	return cmd
}
