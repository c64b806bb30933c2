package read

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func GetCommand(a *shell.App) *cobra.Command {
	var f shell.ReadFlags
	cmd := &cobra.Command{
		Use: "get HASH", Short: "Show one claim by its hash", SuggestFor: []string{"show", "claim"},
		Example:     "  stemectl claim show 40b0e8ce4901",
		Annotations: shell.HashArgument(v1.HashOfClaim),
		RunE: func(cmd *cobra.Command, args []string) error {
			h := shell.Hash(args[0])
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertionDetail, error) {
				return c.Get(ctx, h, f.Consistency())
			}, func(w io.Writer, claim *v1.AssertionDetail) {
				names := a.AgentNames(cmd, shell.SignersOf(claim.Assertion)...)
				if shell.Detailed(w) {
					claimDetails(w, &claim.Assertion, names)
				} else {
					showClaim(w, claim, names)
				}
			})
		},
	}
	f.Add(cmd)
	return cmd
}

func claimDetails(w io.Writer, c *v1.Assertion, names shell.AgentNames) {
	shell.Row(w, "hash", c.Hash)
	shell.Row(w, "subject", c.Subject)
	shell.Row(w, "predicate", c.Predicate)
	shell.Row(w, "object", fmt.Sprintf("%s (%s)", shell.WholeValue(w, c.Object), c.Object.Kind()))
	shell.Row(w, "confidence", c.Confidence)
	shell.Row(w, "source class", c.SourceClass)
	shell.Row(w, "source hash", c.SourceHash)
	if c.SourceMetadata != nil {
		shell.Row(w, "source", string(c.SourceMetadata))
	}
	shell.Row(w, "stage", fmt.Sprintf("%s (stated %s)", c.Lifecycle, c.StatedLifecycle))
	shell.Row(w, "timestamp", shell.Moment(c.Timestamp))
	shell.Row(w, "committed", fmt.Sprintf("%s at log index %d", shell.Moment(c.CommittedAt), c.LogIndex))
	if c.Void {
		shell.Row(w, "void", "it was signed with a key that is revoked")
	}
	if len(c.Findings) > 0 {
		shell.Row(w, "findings", shell.FindingList(c.Findings))
	}
	if c.Review != "" {
		shell.Row(w, "review", c.Review)
	}
	if c.ParentHash != nil {
		shell.Row(w, "parent", *c.ParentHash)
	}
	for _, h := range c.DerivedFrom {
		shell.Row(w, "derived from", h)
	}
	for _, s := range c.Signatures {
		how := fmt.Sprintf("version %d", s.Version)
		if s.AgentID.Ownerless() {
			how = "not valid: nobody owns this key"
		}
		shell.Row(w, "signer", fmt.Sprintf("%s%s (%s)", s.AgentID, names.After(s.AgentID), how))
	}
}
