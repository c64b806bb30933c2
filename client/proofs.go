package client

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Checkpoint returns a signed checkpoint of the history. Package proof checks it, and the answers
// of the methods below.
func (c *Client) Checkpoint(ctx context.Context, want Consistency) (*v1.CheckpointResponse, error) {
	v := url.Values{}
	c.freshness(v, want)
	return get[v1.CheckpointResponse](ctx, c, "/v1/log/checkpoint", v)
}

// ProveConsistency returns the proof that the checkpoint of the size to extends that of the size from.
func (c *Client) ProveConsistency(ctx context.Context, from, to uint64, want Consistency) (*v1.ConsistencyProof, error) {
	v := url.Values{"from": {strconv.FormatUint(from, 10)}, "to": {strconv.FormatUint(to, 10)}}
	c.freshness(v, want)
	return get[v1.ConsistencyProof](ctx, c, "/v1/log/consistency", v)
}

// ProveInclusion returns the proof that the checkpoint of a size includes a claim.
func (c *Client) ProveInclusion(ctx context.Context, claim assertion.Hash, size uint64, want Consistency) (*v1.InclusionProof, error) {
	v := url.Values{"size": {strconv.FormatUint(size, 10)}}
	c.freshness(v, want)
	return get[v1.InclusionProof](ctx, c, "/v1/log/inclusion/"+claim.String(), v)
}

// LogRecords opens the leaves and records of one node, for proof.CheckRecords. The caller closes them.
func (c *Client) LogRecords(ctx context.Context, want Consistency) (io.ReadCloser, error) {
	v := url.Values{}
	c.freshness(v, want)

	var answer opened
	if err := c.do(ctx, call{method: http.MethodGet, path: "/v1/log/records", query: v, slow: true}, &answer); err != nil {
		return nil, err
	}
	return answer.Body, nil
}
