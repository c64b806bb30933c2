package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// ErrFaultyCorrection says that a node has planned another correction than the one that was asked for.
var ErrFaultyCorrection = errors.New("the node's plan for the correction is faulty, so nothing was signed")

// maxPlannedAhead bounds how far a plan may date a claim beyond this machine's clock.
const maxPlannedAhead = 24 * time.Hour

// CorrectionPlan is a node's plan for a correction, after it has been checked.
type CorrectionPlan struct {
	*v1.CorrectResponse
	// Planned are the unsigned claims to store, one for each of Claims.
	Planned []*assertion.Assertion
}

// Targets returns the hashes of the claims to withdraw.
func (p *CorrectionPlan) Targets() (hashes []assertion.Hash) {
	for _, old := range p.Withdrawn {
		hashes = append(hashes, old.Hash)
	}
	return hashes
}

// PlanCorrection asks the node which claims a correction withdraws and how the new ones take their place, and checks
// that the plan changes nothing else. Store it with ReplaceClaims. CorrectClaim does both.
func (c *Client) PlanCorrection(ctx context.Context, req v1.CorrectRequest) (*CorrectionPlan, error) {
	req.Claims = slices.Clone(req.Claims)
	for i := range req.Claims {
		req.Claims[i].Signatures = []assertion.Signature{}
	}
	response, err := readByPost[v1.CorrectResponse](ctx, c, "/v1/correct/prepare", req)
	if err != nil {
		return nil, err
	}

	plan := &CorrectionPlan{CorrectResponse: response}
	if err := c.checkWithdrawn(ctx, &req, response.Withdrawn); err != nil {
		return nil, err
	}
	for i := range req.Claims {
		stated := slices.ContainsFunc(response.Claims, func(p v1.PlannedClaim) bool { return p.Of == i })
		if !stated && (len(req.Replaces) == 0 || len(response.Claims)+len(response.Withdrawn) > 0) {
			return nil, fmt.Errorf("%w: it leaves out a value", ErrFaultyCorrection)
		}
	}
	for _, planned := range response.Claims {
		if problem := unaskedChange(&req, &planned, response.Withdrawn); problem != "" {
			return nil, fmt.Errorf("%w: it %s", ErrFaultyCorrection, problem)
		}
		claim, err := planned.Apply(&req.Claims[planned.Of])
		if err != nil {
			return nil, err
		}
		plan.Planned = append(plan.Planned, claim)
	}
	return plan, nil
}

// unaskedChange says what a planned claim changes that the request does not leave open, or returns "".
func unaskedChange(req *v1.CorrectRequest, planned *v1.PlannedClaim, withdrawn []v1.CorrectedClaim) string {
	if planned.Of < 0 || planned.Of >= len(req.Claims) {
		return "has a claim that was not given"
	}

	given := &req.Claims[planned.Of]
	keepsDate := req.Update || req.Dated != nil && *req.Dated
	fromSource := func(old v1.CorrectedClaim) bool {
		return old.Claim != nil && old.Claim.SourceHash == planned.SourceHash
	}
	switch {
	case planned.Timestamp != given.Timestamp && (keepsDate || planned.Timestamp > uint64(time.Now().Add(maxPlannedAhead).Unix())):
		return "changes the date"
	case planned.SourceClass != given.SourceClass && !slices.Contains(req.Inherit, v1.InheritClass):
		return "changes the class"
	case planned.Confidence != given.Confidence && !slices.Contains(req.Inherit, v1.InheritConfidence):
		return "changes the confidence"
	case planned.SourceHash != given.SourceHash && (!req.Overrule || !slices.ContainsFunc(withdrawn, fromSource)):
		return "changes the source"
	}

	for name := range planned.Marks {
		if !slices.Contains(req.Marks(), name) {
			return fmt.Sprintf("sets %.40q in the metadata", name)
		}
	}
	return ""
}

// checkWithdrawn refuses to withdraw a claim that the request does not name. If it names none, they must be on its question.
func (c *Client) checkWithdrawn(ctx context.Context, req *v1.CorrectRequest, withdrawn []v1.CorrectedClaim) error {
	names := c.QuestionNames()
	for _, old := range withdrawn {
		if old.Claim != nil && (old.Claim.Normalize() != nil || old.Claim.Validate() != nil || old.Claim.ContentHash() != old.Hash) {
			return fmt.Errorf("%w: it shows another claim for %s", ErrFaultyCorrection, old.Hash.Short())
		}

		asked := slices.Contains(req.Corrects, old.Hash)
		if !asked && old.Claim != nil && (len(req.Corrects) == 0 || req.Overrule) {
			var err error
			asked, err = names.IsOn(ctx, old.Claim, req.Claims[0].Subject, req.Claims[0].Predicate)
			if err != nil {
				return err
			}
		}
		if !asked {
			return fmt.Errorf("%w: the claim %s is not what was to be corrected", ErrFaultyCorrection, old.Hash.Short())
		}
	}
	return nil
}
