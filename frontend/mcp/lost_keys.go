package mcp

import (
	"context"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/memories"
)

// signedClaim is a claim that a call could not replace or retract, with its signer.
type signedClaim struct {
	hash   assertion.Hash
	signer assertion.AgentID
}

// checkReplaced fails if the agent's earlier value stays beside a stored claim, because another key has signed it.
func (c *call) checkReplaced(ctx context.Context, stored *v1.AssertResponse) error {
	if stored.WhyNot == nil || stored.WhyNot.Reason != v1.ReasonOtherSigner {
		return nil
	}

	var left []signedClaim
	for _, claim := range stored.WhyNot.Claims {
		left = append(left, signedClaim{claim.Hash, claim.AgentID})
	}
	return c.checkLostKeys(ctx, left, hashText(stored.Hash)+" is stored, but does not replace your earlier value")
}

// checkForgotten fails if some of what is still stated is the agent's own, by another key.
func (c *call) checkForgotten(ctx context.Context, others []v1.StillStated) error {
	var left []signedClaim
	for _, claim := range others {
		if claim.AgentID != (assertion.AgentID{}) { // as that of a decision is
			left = append(left, signedClaim{claim.Hash, claim.AgentID})
		}
	}
	return c.checkLostKeys(ctx, left, "not all of it is forgotten")
}

// checkLostKeys fails if the agent has signed one of some claims with a key that its present one does not succeed.
func (c *call) checkLostKeys(ctx context.Context, claims []signedClaim, problem string) error {
	me := assertion.AgentOf(c.Key)
	checked := []assertion.AgentID{me}
	for _, left := range claims {
		if slices.Contains(checked, left.signer) {
			continue
		}
		checked = append(checked, left.signer)

		lost, err := c.isByLostKey(ctx, left)
		if err != nil {
			return err
		}
		if lost {
			return fmt.Errorf("%s: you have stored %s with another signing key. Tell your user to give you that key again, or if it is lost, "+
				"to run: stemectl keys signing-keys succeed %s %s", problem, hashText(left.hash), left.signer, me)
		}
	}
	return nil
}

// isByLostKey knows an agent by its name. Where there are no names, all memories of a scope count as one agent.
func (c *call) isByLostKey(ctx context.Context, left signedClaim) (bool, error) {
	name := c.agentNames(ctx).ByID[left.signer]
	byName := name != "" || c.Name != "" && c.namesErr == nil // a restricted API key neither reads nor states names
	if byName && name != c.Name || !byName && c.Prefix == "" {
		return false, nil
	}

	claim, err := c.Client.Get(ctx, left.hash, client.Consistency{})
	if err != nil {
		return false, err
	}
	return (byName || memories.StoredByAgent(&claim.Assertion)) && !c.owns(ctx, &claim.Assertion), nil
}
