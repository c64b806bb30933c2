package main

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/exitcode"
	"github.com/stemedb/stemedb/node/recovery"
)

// lossStatement is what an operator agrees to with --yes.
const lossStatement = `This makes a NEW cluster of this node's data alone. It is for when the majority of the old one is lost for good.

  - Lost: whatever the other nodes acknowledged that this node's log does not hold. How far the log of each other node reached is
    printed, as this node last heard it; what was written in the last seconds may be missing there.
  - Kept: every entry in this node's log, also entries whose outcome no client has ever learnt.
  - The cluster gets a new id and refuses the nodes of the old one. Each joins with a new data directory. Keep the old directories:
    what only they hold can be taken in afterwards ('stemedb export', 'stemectl import').

Of several nodes that are left, recover the one with the highest last term, among equals the highest last index: run this command
without --yes on each.
`

func recoverCommand() *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Make a new cluster of one node that is left when the majority is lost for good",
		Long: `Make a new cluster of one node that is left when the majority is lost for good. Takes the flags of 'stemedb serve', of which it
needs data-dir and the addresses that the node will have. The node must not run. Without --yes it only prints what the directory
holds. docs/runbooks/quorum-lost.md has the whole procedure.

` + lossStatement,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, s, err := readSettings(cmd)
			if err != nil {
				return err
			}
			cfg := offline(cmd, s)
			r, err := recovery.Recover(cfg, yes)
			if err != nil {
				return &exitcode.Error{Code: exitError, Err: err}
			}
			return printRecovery(cmd, r, cfg.DataDir)
		},
	}
	settings.AddFlags(cmd.Flags())
	cmd.Flags().BoolVar(&yes, "yes", false, "do it: what it says about loss is understood")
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
		if _, err := fmt.Fprintln(out, "\nthe raft log is lost, or an older copy: what this node acknowledged after the last index above is LOST"); err != nil {
			return err
		}
	}
	if err := printOthers(out, r); err != nil {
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
