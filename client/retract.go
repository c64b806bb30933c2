package client

import (
	"context"
	"crypto/ed25519"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// RetractClaim takes a claim out of the answers; the history keeps it. The key or one of its predecessors must have
// signed it. If another claim of the source gives the same value, the response says so in WhyNot.
func (c *Client) RetractClaim(ctx context.Context, key ed25519.PrivateKey, claim assertion.Hash, reason string) (*v1.AssertResponse, error) {
	return c.supersedeAnew(ctx, key, &assertion.Supersession{Superseded: claim, Type: assertion.Retracts, Reason: reason})
}

// RestoreClaim brings back a claim that was retracted or replaced.
func (c *Client) RestoreClaim(ctx context.Context, key ed25519.PrivateKey, claim assertion.Hash, reason string) (*v1.AssertResponse, error) {
	return c.supersedeAnew(ctx, key, &assertion.Supersession{Superseded: claim, Type: assertion.Restores, Reason: reason})
}

// supersedeAnew dates a supersession after the others of its claim, and signs and stores it. Otherwise the third of
// retract, restore and retract within one second would equal the first, and change nothing.
func (c *Client) supersedeAnew(ctx context.Context, key ed25519.PrivateKey, s *assertion.Supersession) (*v1.AssertResponse, error) {
	if err := s.Normalize(); err != nil {
		return nil, err
	}
	claim, err := c.Get(ctx, s.Superseded, Consistency{})
	if err != nil {
		return nil, err
	}

	s.Timestamp = uint64(time.Now().Unix())
	for _, earlier := range slices.Concat(claim.Supersessions, claim.Restorations) {
		s.Timestamp = max(s.Timestamp, earlier.Timestamp+1)
	}

	s.Sign(key)
	return c.Supersede(ctx, s)
}
