package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func epochCommand(a *app) *cobra.Command {
	var f signFlags
	var supersedes, kind string
	cmd := &cobra.Command{
		Use: "epoch NAME", Short: "Declare an epoch, which claims then name by its hash", Args: cobra.ExactArgs(1),
		Example: `  stemectl epoch --key me.pem "guideline 2026" --supersedes OLD`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			e := &assertion.Epoch{Name: args[0]}
			if e.Supersedes, err = optionalHash("supersedes", supersedes); err != nil {
				return err
			}
			if e.Supersedes != nil {
				if e.SupersessionType, err = assertion.ParseSupersessionType(kind); err != nil {
					return &usageError{fmt.Errorf("--type: %w", err)}
				}
			}
			key, timestamp, err := f.read()
			if err != nil {
				return err
			}
			e.Timestamp = timestamp
			if err := e.Normalize(); err != nil {
				return &usageError{err}
			}
			e.Sign(key)
			return a.store(cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) { return c.Epoch(ctx, e) })
		},
	}
	f.add(cmd)
	cmd.Flags().StringVar(&supersedes, "supersedes", "", "hash of an earlier epoch of yours")
	hashFlag(cmd, v1.HashOfEpoch, "supersedes")
	cmd.Flags().StringVar(&kind, "type", "Replaces", "Replaces, Refines or Retracts")
	return cmd
}
