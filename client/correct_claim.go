package client

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// CorrectClaim stores a claim in place of others, which the key or one of its predecessors has signed. It signs the
// claim unless that is signed already. source is as for AssertWithSource, and may be empty.
//
// A correction may go back to a claim that was withdrawn, or replace what a Writer has set. If no other key has signed
// the claim, CorrectClaim then marks it in its metadata and signs it again, so it changes the claim and its hash.
// Repeating the call stores no further claim.
//
// If the claim cannot count, the others stay, and the response lists them in Kept. The first
// assertion.MaxCorrected of them are withdrawn atomically, and the rest in further requests.
func (c *Client) CorrectClaim(ctx context.Context, key ed25519.PrivateKey, claim *assertion.Assertion, source, reason string, others ...assertion.Hash) (*v1.AssertResponse, error) {
	correction := correction{client: c, key: key, claim: claim, source: source, reason: reason, others: others}
	if err := correction.takePlace(ctx); err != nil {
		return nil, err
	}
	result, err := correction.send(ctx)
	if err != nil {
		return nil, err
	}

	back, err := correction.goesBack(ctx, result)
	if err != nil {
		return nil, err
	}
	if back {
		claim.Signatures = nil
		if err := claim.MarkEvent(hex.EncodeToString(others[0][:8])); err != nil {
			return nil, err
		}
		result, err = correction.send(ctx)
		if err != nil {
			return nil, err
		}
	}

	c.warnings.note(ctx, result.WhyNot, result.Warnings)
	return result, nil
}

// correction is one call of CorrectClaim.
type correction struct {
	client         *Client
	key            ed25519.PrivateKey
	claim          *assertion.Assertion
	source, reason string
	others         []assertion.Hash
}

// send returns the response to the first request, with the last one's report on what counts.
func (c correction) send(ctx context.Context) (*v1.AssertResponse, error) {
	if len(c.claim.Signatures) == 0 {
		c.claim.Sign(c.key, uint64(time.Now().Unix()))
	}
	all, err := SupersedeBy(c.key, c.claim, c.reason, c.others...)
	if err != nil {
		return nil, err
	}

	sent := min(len(all), assertion.MaxCorrected)
	result, err := c.client.sendClaim(ctx, c.claim, c.source, all[:sent])
	if err != nil {
		return nil, err
	}

	rest := c.others[sent:]
	if len(rest) == 0 {
		return result, nil
	}
	if failsDespite(result, rest) {
		result.Kept = append(result.Kept, rest...)
		return result, nil
	}

	for _, s := range all[sent:] {
		if _, err := sendJSON[v1.AssertResponse](ctx, c.client, http.MethodPost, "/v1/supersede", s); err != nil {
			return nil, fmt.Errorf("the correction is stored, but has not replaced all claims, so repeat it: %w", err)
		}
	}
	final, err := c.client.sendClaim(ctx, c.claim, c.source, all[:sent])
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

// maySignAgain reports whether the claim corrects anything, and changing it would lose nobody's signature.
func (c correction) maySignAgain() bool {
	byOther := func(s assertion.Signature) bool { return s.AgentID != assertion.AgentOf(c.key) }
	return len(c.others) > 0 && !slices.ContainsFunc(c.claim.Signatures, byOther)
}

// goesBack reports whether the correction has failed only because the same claim was stored before.
func (c correction) goesBack(ctx context.Context, result *v1.AssertResponse) (bool, error) {
	if !c.maySignAgain() {
		return false, nil
	}
	if why := result.WhyNot; why != nil && len(result.Kept) > 0 {
		sameSecond := why.WinsAt > 0 && why.WinsAt <= c.claim.Timestamp
		return sameSecond || why.Reason == v1.ReasonRetracted || why.Reason == v1.ReasonRestored, nil
	}
	if result.Hint == "" {
		return false, nil
	}

	// The claim is withdrawn, and so is what it corrects. If an earlier call has put this very claim in its place,
	// this call is a late repeat of that one.
	old, err := c.client.Get(ctx, c.others[0], Consistency{})
	if err != nil {
		return false, err
	}
	repeated := slices.ContainsFunc(old.Supersessions, func(s v1.Supersession) bool {
		return s.By != nil && *s.By == result.Hash && s.LogIndex < result.Index
	})
	return !repeated, nil
}
