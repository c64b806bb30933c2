package write

import (
	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func VoteCommand(a *shell.App) *cobra.Command {
	var f shell.SignFlags
	var weight float64
	cmd := &cobra.Command{
		Use: "vote HASH", Short: "Vote for a claim",
		Example:     "  stemectl claim vote 40b0e8ce4901 --key me.pem --weight 0.8",
		Annotations: shell.HashArgument(v1.HashOfClaim),
		RunE: func(cmd *cobra.Command, args []string) error {
			h := shell.Hash(args[0])
			key, timestamp, err := f.Read()
			if err != nil {
				return err
			}
			v := &assertion.Vote{AssertionHash: h, Weight: weight, Timestamp: timestamp}
			v.Sign(key)
			return storeEntry(a, cmd, (*client.Client).Vote, v, voteSummary(v))
		},
	}
	f.Add(cmd)
	cli.ShareFlag(cmd.Flags(), &weight, "weight", 1, "strength of the vote, 0 to 1 or a percentage")
	return cmd
}
