package client

import (
	"context"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// Erase removes content for good; it needs the role admin. Try r.DryRun first. Erasing a
// subject reads every record, so a silent node is given up on only when ctx ends, or after
// a day. Repeating it is safe, and finishes an erasure that was interrupted.
func (c *Client) Erase(ctx context.Context, r v1.EraseRequest) (*v1.EraseResponse, error) {
	// This finds a node that does not hang, which the next request then asks first.
	if _, err := c.Erasures(ctx); err != nil {
		return nil, err
	}
	return exchange[v1.EraseResponse](ctx, c, call{method: http.MethodPost, path: "/v1/erasures", slow: true}, r)
}

// Erasures lists who erased how much, when and why; it needs the role admin.
func (c *Client) Erasures(ctx context.Context) (*v1.ErasuresResponse, error) {
	return get[v1.ErasuresResponse](ctx, c, "/v1/erasures", nil)
}
