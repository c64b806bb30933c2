package main

import (
	"context"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func voteCommand(a *app) *cobra.Command {
	var f signFlags
	var weight float64
	cmd := &cobra.Command{
		Use: "vote HASH", Short: "Vote for a claim",
		Example:     "  stemectl vote 40b0e8ce4901 --key me.pem --weight 0.8",
		Annotations: hashArgument(v1.HashOfClaim),
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := hashArg(args[0])
			if err != nil {
				return err
			}
			key, timestamp, err := f.read()
			if err != nil {
				return err
			}
			v := &assertion.Vote{AssertionHash: h, Weight: weight, Timestamp: timestamp}
			v.Sign(key)
			return a.store(cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) { return c.Vote(ctx, v) })
		},
	}
	f.add(cmd)
	cmd.Flags().Float64Var(&weight, "weight", 1, "strength of the vote, 0 to 1")
	return cmd
}
