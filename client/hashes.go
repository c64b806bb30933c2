package client

import (
	"context"
	"net/url"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// ExpandHash returns the hash that begins with the digits in text, at least
// assertion.MinHashDigits of them; case, spaces around them and a leading # are ignored.
// A full hash is returned as it is, without a request.
//
// Text that is no prefix gives an *assertion.Error. The node refuses with
// hash_ambiguous if several hashes match, and with assertion_not_found (for a claim)
// or not_found if none does.
func (c *Client) ExpandHash(ctx context.Context, kind v1.HashKind, text string) (assertion.Hash, error) {
	return c.ExpandHashAt(ctx, kind, text, Consistency{})
}

// ExpandHashAt is ExpandHash with a choice of consistency, for reads that must
// work without a leader.
func (c *Client) ExpandHashAt(ctx context.Context, kind v1.HashKind, text string, want Consistency) (assertion.Hash, error) {
	text = strings.ToLower(strings.TrimPrefix(strings.TrimSpace(text), "#"))
	prefix, err := assertion.ParseHashPrefix(text)
	if err != nil || prefix.Full() {
		return prefix.First, err
	}
	v := url.Values{"kind": {string(kind)}}
	c.freshness(v, want)
	answer, err := get[v1.HashResponse](ctx, c, "/v1/hashes/"+text, v)
	if err != nil {
		return assertion.Hash{}, err
	}
	return answer.Hash, nil
}
