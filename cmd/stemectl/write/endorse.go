package write

import (
	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
)

func EndorseCommand(a *shell.App) *cobra.Command {
	var f shell.SignFlags
	var weight float64
	cmd := &cobra.Command{
		Use: "endorse AGENT", Short: "Endorse another agent, which passes some of your trust on to it",
		Example:     "  stemectl keys endorse 7d3a91c04be2 --key me.pem --weight 0.8",
		Annotations: shell.HashArgument(v1.HashOfAgent),
		RunE: func(cmd *cobra.Command, args []string) error {
			agent := shell.Agent(args[0])
			key, timestamp, err := f.Read()
			if err != nil {
				return err
			}
			e := &assertion.Endorsement{Endorsed: agent, Weight: weight, Timestamp: timestamp}
			e.Sign(key)
			return storeEntry(a, cmd, (*client.Client).Endorse, e, endorsementSummary(e))
		},
	}
	f.Add(cmd)
	cli.ShareFlag(cmd.Flags(), &weight, "weight", 1, "strength of the endorsement, 0 to 1 or a percentage; 0 retracts it")
	return cmd
}
