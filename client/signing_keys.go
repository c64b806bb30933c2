package client

import (
	"context"
	"net/http"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// Succeed stores a succession that both keys have signed. The old key may write until it is revoked.
func (c *Client) Succeed(ctx context.Context, s *assertion.Succession) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/successions", s)
}

// RevokeOwnKey stores the revocation that a signing key has signed for itself. It holds from now on.
func (c *Client) RevokeOwnKey(ctx context.Context, r *assertion.Revocation) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/revocations", r)
}

// RevokeSigningKey revokes a signing key from a point in the log, or corrects that point. It needs
// the role admin.
func (c *Client) RevokeSigningKey(ctx context.Context, req v1.RevokeRequest) (*v1.KeyChangeResponse, error) {
	return sendJSON[v1.KeyChangeResponse](ctx, c, http.MethodPost, "/v1/admin/revocations", req)
}

// NameSuccessor names the successor of a signing key that is lost or revoked. It needs the role admin.
func (c *Client) NameSuccessor(ctx context.Context, req v1.NameSuccessorRequest) (*v1.KeyChangeResponse, error) {
	return sendJSON[v1.KeyChangeResponse](ctx, c, http.MethodPost, "/v1/admin/successions", req)
}

// SigningKeys returns the keys that are one voice with a key, from the first to the last. Without a
// key it returns all that a succession or revocation names.
func (c *Client) SigningKeys(ctx context.Context, agent *assertion.AgentID, want Consistency) (keys []v1.SigningKey, err error) {
	for cursor, more := "", true; more; more = cursor != "" {
		query := pageValues(cursor, v1.MaxLimit)
		c.freshness(query, want)
		if agent != nil {
			query.Set("agent_id", agent.String())
		}
		page, err := get[v1.SigningKeysResponse](ctx, c, "/v1/signing-keys", query)
		if err != nil {
			return nil, err
		}
		keys, cursor = append(keys, page.Keys...), page.NextCursor
	}
	return keys, nil
}

// AwaitRecount waits until the cluster has counted the claims again that successions and revocations
// bear on, and tells progress, if it is not nil, how far that has come. Answers reflect such a change
// as soon as its request returns, but take longer until then.
func (c *Client) AwaitRecount(ctx context.Context, progress func(v1.Recount)) error {
	const interval = 250 * time.Millisecond
	for {
		query := pageValues("", 1)
		c.freshness(query, Consistency{})
		page, err := get[v1.SigningKeysResponse](ctx, c, "/v1/signing-keys", query)
		if err != nil || page.Recount == nil {
			return err
		}
		if progress != nil {
			progress(*page.Recount)
		}
		if err := timing.Sleep(ctx, interval); err != nil {
			return err
		}
	}
}

// predecessors maps each successor to the key before it. It is empty where the API key may not
// ask: names are then not inherited.
func (c *Client) predecessors(ctx context.Context, want Consistency) map[assertion.AgentID]assertion.AgentID {
	keys, _ := c.SigningKeys(ctx, nil, want)
	before := map[assertion.AgentID]assertion.AgentID{}
	for _, key := range keys {
		if key.Predecessor != nil {
			before[key.AgentID] = key.Predecessor.AgentID
		}
	}
	return before
}

// ancestry returns a key and those before it, the nearest first.
func ancestry(key assertion.AgentID, before map[assertion.AgentID]assertion.AgentID) []assertion.AgentID {
	keys := []assertion.AgentID{key}
	for key, ok := before[key]; ok && len(keys) <= len(before); key, ok = before[key] {
		keys = append(keys, key)
	}
	return keys
}
