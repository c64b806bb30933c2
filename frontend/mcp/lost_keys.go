package mcp

import (
	"context"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// checkDrafts fails if storing some drafts would leave a claim in place that the agent has signed with another key.
func (c *call) checkDrafts(ctx context.Context, drafts []draft, req v1.SignerCheckRequest) error {
	for _, d := range drafts[:min(len(drafts), v1.MaxBatchClaims)] {
		claim := *d.claim
		claim.Signatures = []assertion.Signature{}
		if d.update {
			req.Updates = append(req.Updates, claim)
		} else {
			req.Claims = append(req.Claims, claim)
		}
	}
	return c.checkSigner(ctx, req, "no fact was stored, because your earlier value would stay")
}

// checkCorrection is checkDrafts for a plan. One that names its claims leaves the other sources alone.
func (c *call) checkCorrection(ctx context.Context, req v1.CorrectRequest, plan *client.CorrectionPlan) error {
	var drafts []draft
	for _, claim := range plan.Planned {
		drafts = append(drafts, draft{claim: claim, update: len(req.Corrects) == 0})
	}
	if len(drafts) == 0 { // this key does not have the value that is to be replaced
		drafts = []draft{{claim: &req.Claims[0], update: true}}
	}
	return c.checkDrafts(ctx, drafts, v1.SignerCheckRequest{Replaces: req.Replaces})
}

// checkForgotten fails if some of what is still stated is the agent's own, by another key.
func (c *call) checkForgotten(ctx context.Context, others []v1.StillStated) error {
	var req v1.SignerCheckRequest
	signers := []assertion.AgentID{{}} // which is the agent of a decision
	for _, claim := range others {
		if !slices.Contains(signers, claim.AgentID) && len(req.Others) < v1.MaxBatchClaims {
			signers, req.Others = append(signers, claim.AgentID), append(req.Others, claim.Hash)
		}
	}
	if len(req.Others) == 0 {
		return nil
	}
	return c.checkSigner(ctx, req, "not all of it is forgotten")
}

func (c *call) checkSigner(ctx context.Context, req v1.SignerCheckRequest, problem string) error {
	if c.Name == "" && c.Prefix == "" { // nothing but its key tells this agent from others
		return nil
	}

	req.AgentID, req.Name = assertion.AgentOf(c.Key), c.Name
	checked, err := c.Client.CheckSigner(ctx, req)
	if err != nil || checked.LostKey == nil {
		return err
	}
	return fmt.Errorf("%s: %s. Tell your user to %s", problem, checked.LostKey.Detail, checked.LostKey.Fix)
}
