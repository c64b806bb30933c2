package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/logcheck"
)

const defaultCheckpointFile = "stemedb-checkpoint.json"

func verifyLogCommand(a *app) *cobra.Command {
	var f readFlags
	var keys nodeKeyFlags
	var claims []string
	o := logcheck.Options{Path: defaultCheckpointFile}
	cmd := &cobra.Command{
		Use: "verify-log [FILE]", Short: "Check that the history has only grown since the last check",
		Long: `Ask a node for a signed checkpoint of the history, and check that it extends the one in FILE (default
` + defaultCheckpointFile + `). If it does, it takes that one's place. The first run makes the file
and trusts the node keys that the cluster has then. Later runs also trust a new key once a trusted
node has signed a history that includes it. --keys and --node-key name the trusted keys instead.

With --full, the command also reads every record of the node that answers, and checks it against the
tree. Only what a logged erasure names may be missing. Run it against each node, with the API key
of an auditor or an administrator.

After a restore the command fails and reports the new cluster id, until you accept that.`,
		Example: "  stemectl verify-log\n  stemectl verify-log audit/checkpoint.json --full --url https://db2.example.com:18180",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				o.Path = args[0]
			}
			for _, text := range claims {
				claim, err := assertion.ParseHash(text)
				if err != nil {
					return &usageError{fmt.Errorf("--claim: %w", err)}
				}
				o.Claims = append(o.Claims, claim)
			}
			if keys.given() {
				o.Trust = func(clusterID string, key assertion.AgentID) error {
					_, err := keys.nodeOf("the checkpoint", clusterID, key)
					return err
				}
			}
			c, err := a.client()
			if err != nil {
				return err
			}
			counted := progressOf(cmd.ErrOrStderr(), "records")
			o.Consistency, o.Progress = f.consistency(), func(leaves uint64) { counted.show(int(leaves)) }
			result, err := logcheck.Run(cmd.Context(), c, o)
			if counted.finish(); err != nil {
				return err
			}
			return a.show(cmd, result, func(w io.Writer) { printLogCheck(w, result, o.Path) })
		},
	}
	f.add(cmd)
	keys.add(cmd)
	cmd.Flags().BoolVar(&o.Full, "full", false, "also check every record of the node against the tree")
	cmd.Flags().StringSliceVar(&claims, "claim", nil, "also check that the history includes the claim with this hash")
	cmd.Flags().StringVar(&o.AcceptCluster, "accept-cluster", "", "continue with the cluster of this id and trust its node keys, after a restore")
	hashFlag(cmd, v1.HashOfClaim, "claim")
	return cmd
}

func printLogCheck(w io.Writer, r *logcheck.Result, path string) {
	now, old := &r.Checkpoint, r.Previous
	row(w, "cluster", now.ClusterID)
	if old != nil && old.ClusterID != now.ClusterID {
		row(w, "in place of", old.ClusterID)
	}
	row(w, "signed by", r.Node)
	row(w, "leaves", now.Size)
	row(w, "root", now.Root)
	switch {
	case old == nil:
		row(w, "history", "this is the first checkpoint, so there is none to compare it with")
	case r.Extends:
		row(w, "history", fmt.Sprintf("extends the checkpoint of %d leaves", old.Size))
	default:
		row(w, "history", fmt.Sprintf("does not extend the old cluster's checkpoint of %d leaves", old.Size))
	}
	if r.Full != nil {
		row(w, "records", fmt.Sprintf("%d match their leaves; logged erasures account for %d", r.Full.Records, r.Full.Erased))
	}
	for _, in := range r.Included {
		row(w, "includes", fmt.Sprintf("%s as leaf %d, committed at %s", in.Claim.Short(), in.Proof.LeafIndex, moment(in.CommittedAt)))
	}
	for _, k := range r.NewKeys {
		row(w, "now trusts", fmt.Sprintf("%s (%s)", k.NodeID, k.Key))
	}
	row(w, "saved in", path)
}
