package client

import (
	"context"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// PurgeStatus says which nodes and scheduled backups may still hold erased content. It
// needs the role admin.
func (c *Client) PurgeStatus(ctx context.Context) (*v1.PurgeStatus, error) {
	return get[v1.PurgeStatus](ctx, c, "/v1/cluster/purge", nil)
}

// Purge makes every node check its files again and rewrite those that may hold erased
// content. It does not wait for them, and needs the role admin.
func (c *Client) Purge(ctx context.Context) (*v1.PurgeStatus, error) {
	return sendJSON[v1.PurgeStatus](ctx, c, http.MethodPost, "/v1/cluster/purge", nil)
}
