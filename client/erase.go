package client

import (
	"context"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// Erase removes content for good; it needs the role admin. Try r.DryRun first. Erasing a
// subject reads every record, so the client waits for as long as the node is running, up to
// a day. Repeating it is safe, and finishes an erasure that was interrupted.
func (c *Client) Erase(ctx context.Context, r v1.EraseRequest) (*v1.EraseResponse, error) {
	return exchange[v1.EraseResponse](ctx, c, call{method: http.MethodPost, path: "/v1/erasures", slow: true}, r)
}

// Erasures lists who erased how much, when and why; it needs the role admin.
func (c *Client) Erasures(ctx context.Context) (*v1.ErasuresResponse, error) {
	return get[v1.ErasuresResponse](ctx, c, "/v1/erasures", nil)
}
