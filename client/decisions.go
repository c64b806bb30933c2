package client

import (
	"context"
	"errors"
	"net/url"
	"strconv"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Settle stores a decision on a question, or reopens the question if the settlement has no value.
func (c *Client) Settle(ctx context.Context, s *assertion.Settlement) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/decisions", s)
}

// Decisions lists up to limit settled questions after one; limit 0 is the server's default.
// Only the last page is short, however large the decisions are. DecisionsPage bounds the size.
func (c *Client) Decisions(ctx context.Context, after assertion.Question, limit int) (*v1.DecisionsResponse, error) {
	return c.decisions(ctx, url.Values{}, after, limit)
}

// DecisionsPage is like Decisions, but a page of large decisions ends before the limit. While
// more is true, continue after the last question of the page.
func (c *Client) DecisionsPage(ctx context.Context, after assertion.Question, limit int) (page *v1.DecisionsResponse, more bool, err error) {
	// The empty cursor asks for a bounded page. The position stays a question, so that a node
	// of any version can answer the next request.
	page, err = c.decisions(ctx, url.Values{"cursor": {""}}, after, limit)
	if refusal, ok := errors.AsType[*Error](err); ok && refusal.Code == v1.CodeUnknownParameter {
		page, err = c.Decisions(ctx, after, limit) // version 0.2 has no cursor
		return page, err == nil && len(page.Decisions) > 0, err
	}
	return page, err == nil && page.NextCursor != "", err
}

func (c *Client) decisions(ctx context.Context, v url.Values, after assertion.Question, limit int) (*v1.DecisionsResponse, error) {
	if after.Subject != "" {
		v.Set("after_subject", after.Subject)
		v.Set("after_predicate", after.Predicate)
	}
	if limit > 0 {
		v.Set("limit", strconv.Itoa(limit))
	}
	return get[v1.DecisionsResponse](ctx, c, "/v1/decisions", v)
}
