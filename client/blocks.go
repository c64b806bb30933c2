package client

import (
	"context"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// CheckBlocks asks which claims an edition must leave out, because a person has removed them. It
// needs the role write.
func (c *Client) CheckBlocks(ctx context.Context, r v1.BlockCheckRequest) (*v1.BlockCheckResponse, error) {
	return exchange[v1.BlockCheckResponse](ctx, c, call{method: http.MethodPost, path: "/v1/blocks/check", onlyReads: true}, r)
}

// Blocks lists the erasures and rejections that keep rows out of imports; it needs the role auditor or admin.
func (c *Client) Blocks(ctx context.Context) (*v1.BlocksResponse, error) {
	return get[v1.BlocksResponse](ctx, c, "/v1/blocks", nil)
}

// LiftBlocks lets editions state again what erasures have blocked; it needs the role admin.
func (c *Client) LiftBlocks(ctx context.Context, r v1.LiftRequest) (*v1.LiftResponse, error) {
	return sendJSON[v1.LiftResponse](ctx, c, http.MethodPost, "/v1/blocks/lift", r)
}
