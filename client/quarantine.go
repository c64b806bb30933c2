package client

import (
	"context"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Quarantine returns a page of the claims that the content defence keeps out of
// answers, in a state of review: assertion.ReviewPending, ReviewApproved or
// ReviewRejected. Listing and reviewing need the role admin. limit 0 is the
// node's default.
func (c *Client) Quarantine(ctx context.Context, state assertion.Review, cursor string, limit int) (*v1.QuarantineResponse, error) {
	q := pageValues(cursor, limit)
	q.Set("state", state.String())
	return get[v1.QuarantineResponse](ctx, c, "/v1/admin/quarantine", q)
}

// ApproveClaim lets answers show a quarantined claim; the reason is for those
// who ask later.
func (c *Client) ApproveClaim(ctx context.Context, claim assertion.Hash, reason string) (*v1.DecisionResponse, error) {
	return review(ctx, c, claim, "approve", reason)
}

// RejectClaim confirms that answers leave a quarantined claim out.
func (c *Client) RejectClaim(ctx context.Context, claim assertion.Hash, reason string) (*v1.DecisionResponse, error) {
	return review(ctx, c, claim, "reject", reason)
}

func review(ctx context.Context, c *Client, claim assertion.Hash, verb, reason string) (*v1.DecisionResponse, error) {
	k := reviewing(ctx, http.MethodPost, "/v1/admin/quarantine/"+claim.String()+"/"+verb)
	return exchange[v1.DecisionResponse](ctx, c, k, v1.DecisionRequest{Reason: reason})
}
