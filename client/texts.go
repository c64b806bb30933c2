package client

import (
	"context"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// PrepareText cuts a text or a conversation into passages, in the scope of ctx. Sign their claims
// and store them with AssertBatch.
func (c *Client) PrepareText(ctx context.Context, req v1.TextRequest) (*v1.TextResponse, error) {
	return readByPost[v1.TextResponse](ctx, c, "/v1/texts/prepare", req)
}

// Extract says what to ask a model about stored passages, or turns its reply into claims to sign.
func (c *Client) Extract(ctx context.Context, req v1.ExtractRequest) (*v1.ExtractResponse, error) {
	return readByPost[v1.ExtractResponse](ctx, c, "/v1/texts/extract", req)
}

// PrepareForget returns a page of the claims to retract or erase in order to forget something, and
// with req.Records the records to sign for that.
func (c *Client) PrepareForget(ctx context.Context, req v1.ForgetRequest) (*v1.ForgetResponse, error) {
	return readByPost[v1.ForgetResponse](ctx, c, "/v1/forget/prepare", req)
}

// CheckSigner says whether a call of a memory would leave a claim in place that its agent has signed with another key.
func (c *Client) CheckSigner(ctx context.Context, req v1.SignerCheckRequest) (*v1.SignerCheckResponse, error) {
	return readByPost[v1.SignerCheckResponse](ctx, c, "/v1/signers/check", req)
}

// readByPost is a read whose request is a body.
func readByPost[T any](ctx context.Context, c *Client, path string, req any) (*T, error) {
	return exchange[T](ctx, c, call{method: http.MethodPost, path: path, query: c.values(Query{}), onlyReads: true}, req)
}
