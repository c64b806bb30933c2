package archive

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/logcheck"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

const defaultCheckpointFile = "stemedb-checkpoint.json"

func VerifyLogCommand(a *shell.App) *cobra.Command {
	var f shell.ReadFlags
	var keys shell.NodeKeyFlags
	var claims []string
	o := logcheck.Options{Path: defaultCheckpointFile}
	cmd := &cobra.Command{
		Use: "verify-log [FILE]", Short: "Check that the history has only grown since the last check",
		Long: `Ask a node for a signed checkpoint of the history, and check that it extends the one in FILE (default
` + defaultCheckpointFile + `). If it does, it takes that one's place. The first run makes the file
and trusts the node keys that the cluster has then. Later runs also trust a new key once a trusted
node has signed a history that includes it. --keys and --node-key name the trusted keys instead.

With --full, the command also reads every record of the node that answers, and checks it against the
tree. Only what a logged erasure names may be missing, and records below a logged horizon of expiry.
Run it against each node, with the API key of an auditor or an administrator.

After a restore the command fails and reports the new cluster id, until you accept that.`,
		Example: "  stemectl cluster verify-log\n  stemectl cluster verify-log audit/checkpoint.json --full --url https://db2.example.com:18180",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				o.Path = args[0]
			}
			o.Claims = shell.Hashes(claims)
			if keys.Given() {
				o.Trust = func(clusterID string, key assertion.AgentID) error {
					_, err := keys.NodeOf("the checkpoint", clusterID, key)
					return err
				}
			}
			c, err := a.Client()
			if err != nil {
				return err
			}
			meter := shell.NewMeter(cmd.ErrOrStderr())
			o.Consistency, o.Progress = f.Consistency(), func(leaves uint64) { meter.Count(int(leaves), "records") }
			result, err := logcheck.Run(cmd.Context(), c, o)
			meter.EndLine()
			if err != nil {
				return err
			}
			return a.Tell(cmd, result, func(w io.Writer) { sayLogCheck(w, result, o.Path) }, func(w io.Writer) { printLogCheck(w, result, o.Path) })
		},
	}
	f.Add(cmd)
	keys.Add(cmd)
	cmd.Flags().BoolVar(&o.Full, "full", false, "also check every record of the node against the tree")
	cmd.Flags().StringSliceVar(&claims, "claim", nil, "also check that the history includes the claim with this hash")
	cmd.Flags().StringVar(&o.AcceptCluster, "accept-cluster", "", "continue with the cluster of this id and trust its node keys, after a restore")
	shell.HashFlag(cmd, v1.HashOfClaim, "claim")
	return cmd
}

func printLogCheck(w io.Writer, r *logcheck.Result, path string) {
	now, old := &r.Checkpoint, r.Previous
	shell.Row(w, "cluster", now.ClusterID)
	if old != nil && old.ClusterID != now.ClusterID {
		shell.Row(w, "in place of", old.ClusterID)
	}
	shell.Row(w, "signed by", r.Node)
	shell.Row(w, "leaves", now.Size)
	shell.Row(w, "root", now.Root)
	switch {
	case old == nil:
		shell.Row(w, "history", "this is the first checkpoint, so there is none to compare it with")
	case r.Extends:
		shell.Row(w, "history", fmt.Sprintf("extends the checkpoint of %d leaves", old.Size))
	default:
		shell.Row(w, "history", fmt.Sprintf("does not extend the old cluster's checkpoint of %d leaves", old.Size))
	}
	if r.Full != nil {
		shell.Row(w, "records", fmt.Sprintf("%d match their leaves; logged erasures account for %d", r.Full.Records, r.Full.Erased))
	}
	if r.Full != nil && r.Full.Expired > 0 {
		shell.Row(w, "expired", fmt.Sprintf("%d from before the logged horizon of %s", r.Full.Expired, shell.Moment(r.Full.Horizon)))
		shell.Row(w, "not proved", "what those records said, and that all of them were replaced claims")
	}
	for _, in := range r.Included {
		shell.Row(w, "includes", fmt.Sprintf("%s as leaf %d, committed at %s", in.Claim.Short(), in.Proof.LeafIndex, shell.Moment(in.CommittedAt)))
	}
	for _, k := range r.NewKeys {
		shell.Row(w, "now trusts", fmt.Sprintf("%s (%s)", k.NodeID, k.Key))
	}
	shell.Row(w, "saved in", path)
}
