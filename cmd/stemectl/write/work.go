package write

import (
	"cmp"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func WorkCommand() *cobra.Command {
	var agent, clock string
	var bits int
	cmd := &cobra.Command{
		Use: "work", Short: "Compute a proof of work and print it as HTTP headers",
		Long: `Compute a proof of work and print it as HTTP headers. This is for clients that do not use an SDK;
assert and import compute their own. A proof is valid for one request within 5 minutes.`,
		Example: "  stemectl keys work --agent 7d3a91c04be2 --bits 16",
		RunE: func(cmd *cobra.Command, _ []string) error {
			id, err := assertion.ParseAgentID(agent)
			if err != nil {
				return shell.Usage(fmt.Errorf("--agent: %w", err))
			}
			if bits < 0 || bits > assertion.MaxWorkBits {
				return shell.Usage(fmt.Errorf("--bits %d: 0 to %d are possible", bits, assertion.MaxWorkBits))
			}
			at, err := shell.Timestamp("time", cmp.Or(clock, "now"))
			if err != nil {
				return err
			}
			if at == 0 {
				at = uint64(time.Now().Unix())
			}
			work, err := assertion.SolveWork(cmd.Context(), id, at, bits)
			if err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "%s: %d\n%s: %d\n", v1.HeaderPoWNonce, work.Nonce, v1.HeaderPoWTimestamp, work.Timestamp)
			return nil
		},
	}
	cmd.Flags().StringVar(&agent, "agent", "", "agent id, from work.agent_id in the node's refusal (required)")
	shell.HashFlag(cmd, v1.HashOfAgent, "agent")
	cmd.Flags().IntVar(&bits, "bits", 16, "number of leading zero bits that the node's refusal asks for")
	cmd.Flags().StringVar(&clock, "time", "", "the cluster's time, from work.time in the refusal (default: this machine's)")
	return cmd
}
