package client

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"net/http"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// CorrectClaim stores a claim in place of others, which the key or one of its predecessors has signed. source is as
// for AssertWithSource, and may be empty. Repeating the call stores no further claim.
//
// The claim takes their period unless it has one, their place in a list, and their date unless its own is more than
// five minutes old. So CorrectClaim changes the claim and its hash, and signs it. One that another key has signed is stored as it is.
//
// If the claim cannot count, the others stay, and the response lists them in Kept.
func (c *Client) CorrectClaim(ctx context.Context, key ed25519.PrivateKey, claim *assertion.Assertion, source, reason string, others ...assertion.Hash) (*v1.AssertResponse, error) {
	return c.CorrectAs(ctx, v1.CorrectRequest{Corrects: others}, claim, source, reason, key)
}

// CorrectAs is CorrectClaim with the choices of a request, whose agent and claims it fills in. All keys sign the
// claim, and the first one withdraws the others.
func (c *Client) CorrectAs(ctx context.Context, req v1.CorrectRequest, claim *assertion.Assertion, source, reason string, keys ...ed25519.PrivateKey) (result *v1.AssertResponse, _ error) {
	byOther := func(s assertion.Signature) bool {
		return !slices.ContainsFunc(keys, func(key ed25519.PrivateKey) bool { return assertion.AgentOf(key) == s.AgentID })
	}
	claims, targets, wasWrong := []*assertion.Assertion{claim}, req.Corrects, false
	if len(targets) > 0 && !slices.ContainsFunc(claim.Signatures, byOther) {
		req.AgentID, req.Claims = assertion.AgentOf(keys[0]), []assertion.Assertion{*claim}
		plan, err := c.PlanCorrection(ctx, req)
		if err != nil {
			return nil, err
		}
		claims, targets, wasWrong = plan.Planned, plan.Targets(), !req.Update
	}

	for i, planned := range claims { // there is one for each period of the others
		if len(planned.Signatures) == 0 {
			for _, key := range keys {
				planned.Sign(key, uint64(time.Now().Unix()))
			}
		}
		*claim = *planned

		var withdrawn []assertion.Hash
		if i == len(claims)-1 {
			withdrawn = targets
		}
		var err error
		result, err = c.replace(ctx, keys[0], claim, source, reason, withdrawn, wasWrong)
		if err != nil {
			return nil, err
		}
		if result.Status == v1.StatusQuarantined {
			result.Kept = targets
			break
		}
	}
	return result, nil
}

// ReplaceClaims stores a claim as it is, and withdraws others as of its date, so that no earlier day has both. It signs the
// claim unless that is signed already. The first assertion.MaxCorrected are withdrawn atomically, and the rest in further requests.
func (c *Client) ReplaceClaims(ctx context.Context, key ed25519.PrivateKey, claim *assertion.Assertion, source, reason string, others ...assertion.Hash) (*v1.AssertResponse, error) {
	return c.replace(ctx, key, claim, source, reason, others, true)
}

// replace is ReplaceClaims. Unless the others were wrong, they go as of now.
func (c *Client) replace(ctx context.Context, key ed25519.PrivateKey, claim *assertion.Assertion, source, reason string, others []assertion.Hash, wasWrong bool) (*v1.AssertResponse, error) {
	date := uint64(time.Now().Unix())
	if len(claim.Signatures) == 0 {
		claim.Sign(key, date)
	}
	if wasWrong {
		date = min(date, claim.Timestamp)
	}
	all, err := supersedeAsOf(date, key, claim, reason, others)
	if err != nil {
		return nil, err
	}

	result, err := c.sendReplacement(ctx, claim, source, all)
	if err != nil {
		return nil, err
	}
	c.warnings.note(ctx, result.WhyNot, result.Warnings)
	return result, nil
}

// sendReplacement returns the response to the first request, with the last one's report on what counts.
func (c *Client) sendReplacement(ctx context.Context, claim *assertion.Assertion, source string, all []*assertion.Supersession) (*v1.AssertResponse, error) {
	sent := min(len(all), assertion.MaxCorrected)
	result, err := c.sendClaim(ctx, claim, source, all[:sent])
	if err != nil || sent == len(all) {
		return result, err
	}

	var rest []assertion.Hash
	for _, s := range all[sent:] {
		rest = append(rest, s.Superseded)
	}
	if failsDespite(result, rest) {
		result.Kept = append(result.Kept, rest...)
		return result, nil
	}

	for _, s := range all[sent:] {
		if _, err := sendJSON[v1.AssertResponse](ctx, c, http.MethodPost, "/v1/supersede", s); err != nil {
			return nil, fmt.Errorf("the correction is stored, but has not replaced all claims, so repeat it: %w", err)
		}
	}
	final, err := c.sendClaim(ctx, claim, source, all[:sent])
	if err != nil {
		return nil, err
	}
	final.Status = result.Status
	final.Findings = result.Findings
	final.Warnings = result.Warnings
	final.Replaced = result.Replaced
	return final, nil
}

// failsDespite reports whether a correction cannot count even if the rest of its targets are withdrawn.
func failsDespite(result *v1.AssertResponse, rest []assertion.Hash) bool {
	if len(result.Kept) == 0 {
		return result.Status == v1.StatusQuarantined || result.Hint != ""
	}
	why := result.WhyNot
	return why == nil || len(why.Claims) == 0 || !slices.Contains(rest, why.Claims[0].Hash)
}
