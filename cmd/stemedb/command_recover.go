package main

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/node/recovery"
)

// lossStatement is what an operator agrees to with --yes.
const lossStatement = `This creates a NEW cluster from this node's data alone. Use it only if the majority of the old
cluster is permanently lost.

  - Lost: writes that the other nodes acknowledged and that are not in this node's log. The command
    prints how far their logs reached when this node last heard from them, which may miss the
    last few seconds.
  - Kept: every entry in this node's log, even those whose outcome no client has learnt.
  - The cluster gets a new id and refuses the old nodes, which can join after "stemedb set-aside".
    Keep their old data: you can bring over the claims that only they have with
    "stemedb export" and "stemectl import".`

func recoverCommand() *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use: "recover", Short: "Start a new cluster from one node after losing the majority or its log",
		Long: `Start a new cluster from one surviving node, for disaster recovery.

It takes the flags of "stemedb serve" and needs --data-dir and the addresses that the node will have.
The node must be stopped. Without --yes, the command only prints what the directory contains. The
full procedure is in docs/runbooks/quorum-lost.md.

If the node's Raft log is damaged or missing, the new cluster has what is in the index and what can
still be read of the log. The old log is kept in a folder damaged-log-TIME.

` + lossStatement,
		Example: `  stemedb recover --data-dir /var/lib/stemedb
  stemedb recover --data-dir /var/lib/stemedb --yes`,
		RunE: withSettings(func(cmd *cobra.Command, _ []string, s *settings.Server) error {
			cfg := offline(cmd, s)
			r, err := recovery.Recover(cfg, yes)
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			return printRecovery(cmd, r, cfg.DataDir)
		}),
	}
	settings.AddFlags(cmd.Flags())
	cmd.Flags().BoolVar(&yes, "yes", false, "go ahead, and accept the possible loss of writes")
	return cmd
}

func printRecovery(cmd *cobra.Command, r recovery.Report, dataDir string) error {
	out := cmd.OutOrStdout()
	_, err := fmt.Fprintf(out, "%s\nnode        %s\ncluster     %s\nmembers     %s\nlast term   %d\nlast index  %d\nassertions  %d (applied up to log index %d)\n",
		lossStatement, r.NodeID, r.ClusterID, strings.Join(r.Members, ", "), r.LastTerm, r.LastIndex, r.Assertions, r.Applied)
	if err != nil {
		return err
	}
	if r.LogLost {
		if _, err := fmt.Fprintln(out, "\nthe raft log is lost, damaged or an older copy: what this node acknowledged after the last index above is LOST"); err != nil {
			return err
		}
	}
	if err := printOthers(out, r); err != nil {
		return err
	}
	if r.Warning != "" {
		cmd.PrintErrln("warning:", r.Warning)
	}
	if r.ExpiryPaused {
		cmd.PrintErrln("note:", recovery.PausedExpiry)
	}
	if r.NewClusterID == "" && r.Kept != "" {
		_, err := fmt.Fprintln(out, "\nnothing could be read: the node founds an empty cluster when you start it")
		return err
	}
	if r.NewClusterID == "" {
		return &exitcode.Error{Code: exitError, Err: errors.New("nothing was changed: repeat the command with --yes to go ahead")}
	}
	_, err = fmt.Fprintf(out, "\nrecovered as cluster %s, of node %s at %s alone: start it with the command line that it always had, and the data directory %s\n", r.NewClusterID, r.NodeID, r.Address, dataDir)
	return err
}

// printOthers says what the other nodes held, and so what a recovery loses.
func printOthers(out io.Writer, r recovery.Report) error {
	if len(r.Others) == 0 {
		return nil
	}
	var text strings.Builder
	loss := "no loss is known: no other log that this node has heard of reached further"
	fmt.Fprintf(&text, "\nthe logs of the others, as %s last heard of them:\n", r.NodeID)
	for _, o := range r.Others {
		switch {
		case o.LastIndex == 0:
			fmt.Fprintf(&text, "%s: it is not known how far its log reached\n", o.NodeID)
		case o.HasMore:
			fmt.Fprintf(&text, "%s: last term %d, last index %d, which is MORE than this node has\n", o.NodeID, o.LastTerm, o.LastIndex)
			loss = "entries are LOST with this node's recovery: recover a node that has more, if its disk can still be read"
		default:
			fmt.Fprintf(&text, "%s: last term %d, last index %d\n", o.NodeID, o.LastTerm, o.LastIndex)
		}
	}
	_, err := fmt.Fprintf(out, "%s%s\n", text.String(), loss)
	return err
}
