package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/raftlog"
)

func compactCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "compact", Short: "Return the free space in the Raft log to the file system",
		Long: `Return the free space in a stopped node's Raft log to the file system. A running node shrinks a
boltdb log (raft.db) only if it is mostly empty and the space is needed. A wal log frees its space by
itself and is left unchanged.

It takes the flags of "stemedb serve" and needs --data-dir. The disk must have space for a copy of
the remaining entries. You can interrupt the command at any point and run it again.

The metrics stemedb_log_store_size_bytes and stemedb_log_store_free_bytes show how much you would
gain. With --log-compact-percent, a node compacts its log when it starts.`,
		Example: "  stemedb compact --data-dir /var/lib/stemedb",
		RunE: withSettings(func(cmd *cobra.Command, _ []string, s *settings.Server) error {
			datadir.WarnOfForeign(s.Node.DataDir, offline(cmd, s).Logger)
			if kind, err := raftlog.KindOf(s.Node.DataDir); err == nil && kind == raftlog.WAL {
				_, err = fmt.Fprintln(cmd.OutOrStdout(), "raft log: nothing to compact, a wal log gives its space back by itself")
				return err
			}
			before, after, err := raftlog.Compact(s.Node.DataDir)
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "raft log: %d bytes before, %d bytes after\n", before, after)
			return err
		}),
	}
	settings.AddFlags(cmd.Flags())
	return cmd
}
