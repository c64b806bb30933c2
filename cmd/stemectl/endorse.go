package main

import (
	"context"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func endorseCommand(a *app) *cobra.Command {
	var f signFlags
	var weight float64
	cmd := &cobra.Command{
		Use: "endorse AGENT", Short: "Sign an endorsement of another agent and store it", Args: cobra.ExactArgs(1),
		Annotations: hashArgument(v1.HashOfAgent),
		RunE: func(cmd *cobra.Command, args []string) error {
			agent, err := assertion.ParseAgentID(args[0])
			if err != nil {
				return &usageError{err}
			}
			key, timestamp, err := f.read()
			if err != nil {
				return err
			}
			e := &assertion.Endorsement{Endorsed: agent, Weight: weight, Timestamp: timestamp}
			e.Sign(key)
			return a.store(cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) { return c.Endorse(ctx, e) })
		},
	}
	f.add(cmd)
	cmd.Flags().Float64Var(&weight, "weight", 1, "0 to 1; 0 takes the endorsement back")
	return cmd
}
