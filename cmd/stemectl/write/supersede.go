package write

import (
	"context"
	"io"
	"slices"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func SupersedeCommand(a *shell.App) *cobra.Command {
	var f shell.SignFlags
	var by, reason string
	var refines, restore bool
	cmd := &cobra.Command{
		Use: "supersede HASH", Short: "Retract, replace, refine or restore one of your claims",
		Example: `  stemectl claim supersede 40b0e8ce4901 --key me.pem --reason "typing error"
  stemectl claim supersede 40b0e8ce4901 --key me.pem --restore --reason "it was right"
  stemectl claim supersede 40b0e8ce4901 --key me.pem --by 9c1f27d5a3e8 --reason "new table"`,
		Annotations: shell.HashArgument(v1.HashOfClaim),
		RunE: func(cmd *cobra.Command, args []string) error {
			h := shell.Hash(args[0])
			s := &assertion.Supersession{Superseded: h, Type: assertion.Retracts, Reason: reason, By: shell.OptionalHash(by)}
			if err := shell.Required(!refines || s.By != nil, "--refines needs --by"); err != nil {
				return err
			}
			switch {
			case restore:
				s.Type = assertion.Restores
			case refines:
				s.Type = assertion.Refines
			case s.By != nil:
				s.Type = assertion.Replaces
			}
			key, timestamp, err := f.Read()
			if err != nil {
				return err
			}
			s.Timestamp = timestamp
			if err := s.Normalize(); err != nil {
				return shell.Usage(err)
			}
			s.Sign(key)
			var wasSuperseded *bool
			return store(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				wasSuperseded = isSuperseded(a, cmd, c, h)
				answer, err := c.Supersede(ctx, s)
				if err != nil || answer.Status != v1.StatusExists || f.Timestamp != "" || refines {
					return answer, err
				}
				// The same was sent within this second. If it was undone since, it needs a later time.
				claim, err := c.Get(ctx, h, client.Consistency{})
				if err != nil || claim.Superseded != restore {
					return answer, err
				}
				afterEarlier(s, claim)
				s.Sign(key)
				return c.Supersede(ctx, s)
			}, func(w io.Writer, stored *v1.AssertResponse) { saySuperseded(w, stored, s, wasSuperseded) })
		},
	}
	f.Add(cmd)
	cmd.Flags().StringVar(&by, "by", "", "hash of the claim that replaces it")
	shell.HashFlag(cmd, v1.HashOfClaim, "by")
	cmd.Flags().BoolVar(&refines, "refines", false, "the claim in --by narrows this one, which remains valid")
	cmd.Flags().BoolVar(&restore, "restore", false, "undo an earlier retraction or replacement")
	cmd.MarkFlagsMutuallyExclusive("restore", "by")
	cmd.MarkFlagsMutuallyExclusive("restore", "refines")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, which is recorded with the change")
	return cmd
}

// afterEarlier dates a supersession after the others of its claim. Within one second, it would be taken
// for a repeat.
func afterEarlier(s *assertion.Supersession, claim *v1.AssertionDetail) {
	for _, earlier := range slices.Concat(claim.Supersessions, claim.Restorations) {
		s.Timestamp = max(s.Timestamp, earlier.Timestamp+1)
	}
}
