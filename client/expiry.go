package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// SetExpiry lets replaced claims expire, or turns that off. It needs the role admin.
func (c *Client) SetExpiry(ctx context.Context, r v1.ExpiryRequest) (*v1.Expiry, error) {
	return sendJSON[v1.Expiry](ctx, c, http.MethodPost, "/v1/cluster/expiry", r)
}

// Expiry says how far expiry has come, and counts the old claims on the page of questions that a cursor begins. If
// preview has Seconds, it counts what that setting would do. It needs the role admin.
func (c *Client) Expiry(ctx context.Context, preview v1.ExpiryRequest, cursor string) (*v1.ExpiryResponse, error) {
	v := url.Values{"subjects": preview.Subjects}
	if preview.Seconds != nil {
		v.Set("seconds", strconv.FormatUint(*preview.Seconds, 10))
	}
	if cursor != "" {
		v.Set("cursor", cursor)
	}
	return get[v1.ExpiryResponse](ctx, c, "/v1/cluster/expiry", v)
}
