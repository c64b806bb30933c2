package client

import (
	"context"
	"net/url"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// Changes returns one page of the questions that have changed after a time, in unix seconds.
// The subject of q may be exact, a prefix ending in *, or empty for all.
func (c *Client) Changes(ctx context.Context, q Query, since uint64) (*v1.DiffResponse, error) {
	return get[v1.DiffResponse](ctx, c, "/v1/diff", c.diffValues(q, since))
}

// ImportDiff is like Changes for what one import has changed.
func (c *Client) ImportDiff(ctx context.Context, q Query, id assertion.Hash) (*v1.DiffResponse, error) {
	v := c.diffValues(q, 0)
	v.Del("from")
	v.Set("import", id.String())
	return get[v1.DiffResponse](ctx, c, "/v1/diff", v)
}

// DiffState is one of the two states that DiffStates compares.
type DiffState struct {
	// Index is its last log index. If that is 0, it is what was known At that time.
	Index uint64
	// At is the time at which its answers are read, in unix seconds.
	At uint64
}

// DiffStates is like Diff along known_at, but can choose states by their log index. That also works while the log's
// time is ahead of the clock. The later state can have an Index only if the earlier one has.
func (c *Client) DiffStates(ctx context.Context, q Query, from, to DiffState) (*v1.DiffResponse, error) {
	v := c.diffValues(q, from.At)
	v.Set("to", unixtime.Parameter(to.At))
	for name, index := range map[string]uint64{"from_index": from.Index, "to_index": to.Index} {
		if index != 0 {
			v.Set(name, strconv.FormatUint(index, 10))
		}
	}
	return get[v1.DiffResponse](ctx, c, "/v1/diff", v)
}

// Timeline returns one page of the answers that q's question has had, newest first, in the Steps of a diff.
// With q.KnownAt it ends at that time.
func (c *Client) Timeline(ctx context.Context, q Query) (*v1.DiffResponse, error) {
	return c.TimelineSince(ctx, q, 0)
}

// TimelineSince is Timeline for the steps after a time, in unix seconds.
func (c *Client) TimelineSince(ctx context.Context, q Query, since uint64) (*v1.DiffResponse, error) {
	v := c.diffValues(q, since)
	v.Set("steps", "true")
	if q.KnownAt != nil {
		v.Set("to", v.Get("known_at"))
		v.Del("known_at")
	}
	return get[v1.DiffResponse](ctx, c, "/v1/diff", v)
}

func (c *Client) diffValues(q Query, from uint64) url.Values {
	v := c.values(q)
	v.Set("from", unixtime.Parameter(from))
	if q.OnlyChanged {
		v.Set("changed", "true")
	}
	return v
}

// FeedSince returns the first page of what was committed at or after a time, in unix seconds.
// Feed and Watch continue from its Next.
func (c *Client) FeedSince(ctx context.Context, since uint64, limit int, want Consistency) (*v1.FeedResponse, error) {
	v := c.values(Query{Limit: limit, Consistency: want})
	v.Set("since", unixtime.Parameter(since))
	return get[v1.FeedResponse](ctx, c, "/v1/feed", v)
}

// PositionBefore returns the position to give Watch so that it starts at a time, in unix seconds.
func (c *Client) PositionBefore(ctx context.Context, since uint64) (string, error) {
	page, err := c.FeedSince(ctx, since, 1, Consistency{})
	if err != nil {
		return "", err
	}
	if len(page.Events) == 0 {
		return page.Next, nil
	}
	first, err := v1.ParsePosition(page.Events[0].Position)
	if err != nil {
		return "", err
	}
	return strconv.FormatUint(first.Index-1, 10), nil
}
