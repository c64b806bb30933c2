package write

import (
	"fmt"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func EpochCommand(a *shell.App) *cobra.Command {
	var f shell.SignFlags
	var supersedes, kind string
	cmd := &cobra.Command{
		Use: "epoch NAME", Short: "Declare an epoch, a named state of knowledge to which claims can belong",
		Example: `  stemectl claim epoch "guideline 2025" --key me.pem
  stemectl claim epoch "guideline 2026" --key me.pem --supersedes 9c1f27d5a3e8`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			e := &assertion.Epoch{Name: args[0], Supersedes: shell.OptionalHash(supersedes)}
			if e.Supersedes != nil {
				if e.SupersessionType, err = assertion.ParseSupersessionType(kind); err != nil {
					return shell.Usage(fmt.Errorf("--type: %w", err))
				}
			}
			key, timestamp, err := f.Read()
			if err != nil {
				return err
			}
			e.Timestamp = timestamp
			if err := e.Normalize(); err != nil {
				return shell.Usage(err)
			}
			e.Sign(key)
			return storeEntry(a, cmd, (*client.Client).Epoch, e, epochSummary(e))
		},
	}
	f.Add(cmd)
	cmd.Flags().StringVar(&supersedes, "supersedes", "", "hash of an earlier epoch of yours")
	shell.HashFlag(cmd, v1.HashOfEpoch, "supersedes")
	cmd.Flags().StringVar(&kind, "type", "Replaces", "how it supersedes the earlier epoch: Replaces, Refines or Retracts")
	return cmd
}
