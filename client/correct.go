package client

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Correct stores a signed claim together with signed supersessions of others that it takes the
// place of. With none it is Assert. If the claim cannot count, the others stay, and the response
// lists them in Kept. That happens to a claim that was withdrawn before: CorrectClaim plans for that.
func (c *Client) Correct(ctx context.Context, a *assertion.Assertion, others ...*assertion.Supersession) (*v1.AssertResponse, error) {
	return c.AssertWithSource(ctx, a, "", others...)
}

// AssertWithSource is Correct that also sends the name or URL of the claim's source,
// the text that its source hash was made from. The cluster shows it to readers unless
// the source has a description.
func (c *Client) AssertWithSource(ctx context.Context, a *assertion.Assertion, source string, others ...*assertion.Supersession) (*v1.AssertResponse, error) {
	result, err := c.sendClaim(ctx, a, source, others)
	if err != nil {
		return nil, err
	}

	c.warnings.note(ctx, result.WhyNot, result.Warnings)
	return result, nil
}

// sendClaim is AssertWithSource without the warning.
func (c *Client) sendClaim(ctx context.Context, a *assertion.Assertion, source string, others []*assertion.Supersession) (*v1.AssertResponse, error) {
	if !utf8.ValidString(source) { // JSON would change it, and with it the hash
		source = ""
	}
	body, err := json.Marshal(struct {
		*assertion.Assertion
		Source        string                    `json:"source,omitempty"`
		Supersessions []*assertion.Supersession `json:"supersessions,omitempty"`
	}{a, source, others})
	if err != nil {
		return nil, fmt.Errorf("encode the claim: %w", err)
	}
	return exchange[v1.AssertResponse](ctx, c, call{method: http.MethodPost, path: "/v1/assert", contentType: v1.MediaJSON, body: body}, nil)
}

// SupersedeBy signs that a claim takes the place of others, for Correct to send with it.
func SupersedeBy(key ed25519.PrivateKey, claim *assertion.Assertion, reason string, others ...assertion.Hash) ([]*assertion.Supersession, error) {
	return supersedeAsOf(uint64(time.Now().Unix()), key, claim, reason, others)
}

func supersedeAsOf(date uint64, key ed25519.PrivateKey, claim *assertion.Assertion, reason string, others []assertion.Hash) ([]*assertion.Supersession, error) {
	by := claim.ContentHash()
	out := make([]*assertion.Supersession, len(others))
	for i, h := range others {
		s := &assertion.Supersession{Superseded: h, By: &by, Type: assertion.Replaces, Reason: reason, Timestamp: date}
		if err := s.Normalize(); err != nil {
			return nil, err
		}
		s.Sign(key)
		out[i] = s
	}
	return out, nil
}
