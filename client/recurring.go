package client

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// Recurring lists the pairs of values that recur in the waiting disputes that q's Subject, Predicate and
// Source select. SetAlias makes a pair equal, and its canonical name is the spelling that is shown.
func (c *Client) Recurring(ctx context.Context, q Query) (*v1.RecurringResponse, error) {
	return get[v1.RecurringResponse](ctx, c, "/v1/conflicts/recurring", c.values(q))
}
