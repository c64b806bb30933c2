package main

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/exitcode"
	"github.com/stemedb/stemedb/node/raftlog"
)

func convertLogCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "convert-log",
		Short: "Convert a stopped node's raft log to the other log store",
		Long: `Convert a stopped node's raft log to the log store that log-store names: wal, or boltdb, which is the default here.
Takes the flags of 'stemedb serve'. It needs room on the disk for a copy of the log. The copy is compared with the log before
that is removed. It may be interrupted at any point, and repeated; a log that is of that kind already stays as it is.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, s, err := readSettings(cmd)
			if err != nil {
				return err
			}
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
		},
	}
	settings.AddFlags(cmd.Flags())
	return cmd
}
