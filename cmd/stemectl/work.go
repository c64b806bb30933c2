package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func workCommand() *cobra.Command {
	var agent string
	var bits int
	var at uint64
	cmd := &cobra.Command{
		Use: "work", Short: "Make a proof of work and print it as HTTP headers", Args: cobra.NoArgs,
		Long: "Make a proof of work and print it as HTTP headers, for clients without the SDK: assert and import make theirs by themselves. A proof is good for one request within 5 minutes.",
		RunE: func(cmd *cobra.Command, _ []string) error {
			id, err := assertion.ParseAgentID(agent)
			if err != nil {
				return &usageError{fmt.Errorf("--agent: %w", err)}
			}
			if bits < 0 || bits > assertion.MaxWorkBits {
				return &usageError{fmt.Errorf("--bits %d: 0 to %d are possible", bits, assertion.MaxWorkBits)}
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
	cmd.Flags().StringVar(&agent, "agent", "", "agent id that the refusal names in work.agent_id (required)")
	hashFlag(cmd, v1.HashOfAgent, "agent")
	cmd.Flags().IntVar(&bits, "bits", 16, "leading zero bits, as the node's refusal says")
	cmd.Flags().Uint64Var(&at, "time", 0, "the cluster's time, unix seconds, as the refusal says in work.time; by default this machine's")
	return cmd
}
