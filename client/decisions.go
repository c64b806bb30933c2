package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Settle stores a decision on a question, or reopens the question if the settlement has no value.
// With ValidUntil, the question is open again from then on.
func (c *Client) Settle(ctx context.Context, s *assertion.Settlement) (*v1.AssertResponse, error) {
	return c.store(ctx, reviewing(ctx, http.MethodPost, "/v1/decisions"), s)
}

// SettleIf is Settle on the condition that the question's last decision or reopening has the log index
// that its answer gave as LastDecision. Otherwise the error is an *Error with the code
// v1.CodeDecisionOutdated, whose Decision is the last one.
func (c *Client) SettleIf(ctx context.Context, s *assertion.Settlement, lastDecision uint64) (*v1.AssertResponse, error) {
	return c.store(ctx, reviewing(ctx, http.MethodPost, "/v1/decisions"), v1.SettleRequest{Settlement: *s, LastDecision: &lastDecision})
}

// SettleAll stores those of several decisions whose conditions hold. They can be undone as one.
func (c *Client) SettleAll(ctx context.Context, s *assertion.Settlements) (*v1.DecidedResponse, error) {
	return exchange[v1.DecidedResponse](ctx, c, reviewing(ctx, http.MethodPost, "/v1/decisions/batch"), s)
}

// UndoDecision undoes a decision and those that were made with it, except where somebody has decided since.
func (c *Client) UndoDecision(ctx context.Context, undo v1.UndoDecisionRequest) (*v1.DecidedResponse, error) {
	return sendJSON[v1.DecidedResponse](ctx, c, http.MethodPost, "/v1/decisions/undo", undo)
}

// DecisionPreview says what preferring a source would decide, in the disputes that q's Subject,
// Predicate and Source select. Pass the decisions to SettleAll to make them.
func (c *Client) DecisionPreview(ctx context.Context, q Query, prefer assertion.Hash) (*v1.DecisionPreviewResponse, error) {
	v := c.values(q)
	v.Set("prefer", prefer.String())
	return get[v1.DecisionPreviewResponse](ctx, c, "/v1/decisions/preview", v)
}

// HistoryQuery selects decisions and reopenings. Of Query, it takes Subject, Predicate, Limit, Cursor and Consistency.
type HistoryQuery struct {
	Query
	// By is a part of the name of who decided, or of the id of their API key.
	By string
	// Since and Until bound when they were stored: Unix seconds, RFC 3339, or a date.
	Since, Until string
	// EndsBefore, in the same forms, selects the decisions that have an end and no longer hold then.
	EndsBefore string
	// LogIndex, unless it is 0, selects those of one log entry.
	LogIndex uint64
	// Grouped lists only one of the decisions that were made together.
	Grouped bool
}

// DecisionHistory returns one page of the decisions and reopenings, newest first.
func (c *Client) DecisionHistory(ctx context.Context, q HistoryQuery) (*v1.DecisionHistoryResponse, error) {
	v := c.values(q.Query)
	for name, value := range map[string]string{"by": q.By, "since": q.Since, "until": q.Until, "ends_before": q.EndsBefore} {
		if value != "" {
			v.Set(name, value)
		}
	}
	if q.LogIndex != 0 {
		v.Set("log_index", strconv.FormatUint(q.LogIndex, 10))
	}
	if q.Grouped {
		v.Set("grouped", "true")
	}
	return get[v1.DecisionHistoryResponse](ctx, c, "/v1/decisions/history", v)
}

// Decisions lists up to limit settled questions after one; limit 0 is the server's default.
// Only the last page is short, however large the decisions are. DecisionsPage bounds the size.
func (c *Client) Decisions(ctx context.Context, after assertion.Question, limit int) (*v1.DecisionsResponse, error) {
	return c.decisions(ctx, url.Values{}, after, limit)
}

// DecisionsPage is like Decisions, but a page of large decisions ends before the limit. While
// more is true, continue after the last question of the page.
func (c *Client) DecisionsPage(ctx context.Context, after assertion.Question, limit int) (page *v1.DecisionsResponse, more bool, err error) {
	// The empty cursor asks for a bounded page.
	page, err = c.decisions(ctx, url.Values{"cursor": {""}}, after, limit)
	return page, err == nil && page.NextCursor != "", err
}

// DecisionsEnding is DecisionsPage for the decisions that hold now, but no longer at a time in Unix seconds.
func (c *Client) DecisionsEnding(ctx context.Context, before uint64, after assertion.Question, limit int) (page *v1.DecisionsResponse, more bool, err error) {
	page, err = c.decisions(ctx, url.Values{"cursor": {""}, "ends_before": {time.Unix(int64(before), 0).UTC().Format(time.RFC3339)}}, after, limit)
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
