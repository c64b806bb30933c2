package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func getCommand(a *app) *cobra.Command {
	var f readFlags
	cmd := &cobra.Command{
		Use: "get HASH", Short: "Show one claim by its hash", SuggestFor: []string{"show", "claim"},
		Example:     "  stemectl get 40b0e8ce4901",
		Annotations: hashArgument(v1.HashOfClaim),
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := assertion.ParseHash(args[0])
			if err != nil {
				return &usageError{err}
			}
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertionDetail, error) {
				return c.Get(ctx, h, f.consistency())
			}, func(w io.Writer, claim *v1.AssertionDetail) {
				claimDetails(w, &claim.Assertion, a.agentNames(cmd, signersOf(claim.Assertion)...))
			})
		},
	}
	f.add(cmd)
	return cmd
}

func claimDetails(w io.Writer, c *v1.Assertion, names agentNames) {
	row(w, "hash", c.Hash)
	row(w, "subject", c.Subject)
	row(w, "predicate", c.Predicate)
	row(w, "object", fmt.Sprintf("%s (%s)", c.Object, c.Object.Kind()))
	row(w, "confidence", c.Confidence)
	row(w, "source class", c.SourceClass)
	row(w, "source hash", c.SourceHash)
	if c.SourceMetadata != nil {
		row(w, "source", string(c.SourceMetadata))
	}
	row(w, "stage", fmt.Sprintf("%s (stated %s)", c.Lifecycle, c.StatedLifecycle))
	row(w, "timestamp", moment(c.Timestamp))
	row(w, "committed", fmt.Sprintf("%s at log index %d", moment(c.CommittedAt), c.LogIndex))
	if c.Void {
		row(w, "void", "it was signed with a key that is revoked")
	}
	if len(c.Findings) > 0 {
		row(w, "findings", findingList(c.Findings))
	}
	if c.Review != "" {
		row(w, "review", c.Review)
	}
	if c.ParentHash != nil {
		row(w, "parent", *c.ParentHash)
	}
	for _, h := range c.DerivedFrom {
		row(w, "derived from", h)
	}
	for _, s := range c.Signatures {
		how := fmt.Sprintf("version %d", s.Version)
		if s.AgentID.Ownerless() {
			how = "not valid: nobody owns this key"
		}
		row(w, "signer", fmt.Sprintf("%s%s (%s)", s.AgentID, names.after(s.AgentID), how))
	}
}
