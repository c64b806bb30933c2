package client

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// put stores one entry that is no claim. Like a claim it may be sent again: what
// is there already answers with the status exists.
func (c *Client) put(ctx context.Context, path string, entry any) (*v1.AssertResponse, error) {
	return c.store(ctx, call{method: http.MethodPost, path: path}, entry)
}

// store is put for any call.
func (c *Client) store(ctx context.Context, k call, entry any) (*v1.AssertResponse, error) {
	result, err := exchange[v1.AssertResponse](ctx, c, k, entry)
	if err != nil {
		return nil, err
	}

	c.warnings.note(ctx, result.WhyNot, result.Warnings)
	return result, nil
}

// Vote stores a signed vote.
func (c *Client) Vote(ctx context.Context, v *assertion.Vote) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/vote", v)
}

// Epoch stores a signed epoch; the hash of the answer is what claims name it by.
func (c *Client) Epoch(ctx context.Context, e *assertion.Epoch) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/epoch", e)
}

// Supersede stores a signed supersession or retraction of a claim.
func (c *Client) Supersede(ctx context.Context, s *assertion.Supersession) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/supersede", s)
}

// Endorse stores a signed endorsement of an agent.
func (c *Client) Endorse(ctx context.Context, e *assertion.Endorsement) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/trust/endorsements", e)
}

// RegisterSource describes a source. A zero hash is left to the server, which
// computes it from the content.
func (c *Client) RegisterSource(ctx context.Context, s *assertion.Source) (*v1.AssertResponse, error) {
	body := map[string]any{"uri": s.URI, "title": s.Title, "source_class": s.SourceClass}
	if !s.Hash.IsZero() {
		body["hash"] = s.Hash
	}
	if s.Content != "" {
		body["content"] = s.Content
	}
	return c.put(ctx, "/v1/sources", body)
}

// SetSourceStatus retracts or reinstates a source, with a reason for people.
func (c *Client) SetSourceStatus(ctx context.Context, s *assertion.SourceStatus) (*v1.AssertResponse, error) {
	return c.setStatus(ctx, s.Source.String(), s.Retracted, s.Reason)
}

// SetStatusUnder retracts or reinstates every source whose name has a prefix so far, such as "forum/*".
// The response lists them.
func (c *Client) SetStatusUnder(ctx context.Context, prefix string, retracted bool, reason string) (*v1.AssertResponse, error) {
	return c.setStatus(ctx, url.PathEscape(strings.TrimSuffix(prefix, "*")+"*"), retracted, reason)
}

func (c *Client) setStatus(ctx context.Context, sources string, retracted bool, reason string) (*v1.AssertResponse, error) {
	change := "reinstate"
	if retracted {
		change = "retract"
	}
	return c.put(ctx, "/v1/sources/"+sources+"/"+change, map[string]string{"reason": reason})
}

// SetAlias joins two names of one entity, or parts them.
// With a predicate, it only makes two values of that predicate equal.
func (c *Client) SetAlias(ctx context.Context, a *assertion.Alias) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/concepts/aliases", a)
}

// SetAliases is SetAlias for up to v1.MaxBatchClaims aliases, which are stored in order. One that is refused
// says so in its result, and does not affect the others.
func (c *Client) SetAliases(ctx context.Context, aliases []assertion.Alias) (*v1.BatchResponse, error) {
	return sendJSON[v1.BatchResponse](ctx, c, http.MethodPost, "/v1/concepts/aliases/batch", aliases)
}

// SetGold states the right answer to a question, or takes it back.
func (c *Client) SetGold(ctx context.Context, l *assertion.Label) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/admin/gold", l)
}

// SetSeeds chooses the agents that trust flows from.
func (c *Client) SetSeeds(ctx context.Context, s *assertion.Seeds) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/trust/seeds", s)
}
