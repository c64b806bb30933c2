package client

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// DecisionReportQuery asks for a report on the decisions. The zero value asks for the usual one.
type DecisionReportQuery struct {
	// Limit is how many of the newest decisions and reopenings are read; 0 is the server's default.
	Limit int
	// NoPreview leaves out the previews of the offers, which is faster.
	NoPreview bool
	Consistency
}

// DecisionReport says how each lens and source would have done on the decisions, and offers the best as standing rules.
func (c *Client) DecisionReport(ctx context.Context, q DecisionReportQuery) (*v1.DecisionReport, error) {
	v := url.Values{}
	if q.Limit != 0 {
		v.Set("limit", strconv.Itoa(q.Limit))
	}
	if q.NoPreview {
		v.Set("preview", "false")
	}
	c.freshness(v, q.Consistency)
	return get[v1.DecisionReport](ctx, c, "/v1/decisions/report", v)
}

// PreviewRule returns an offer to prefer a source for each of up to 100 predicates, with the answers that it would change.
func (c *Client) PreviewRule(ctx context.Context, prefer assertion.Hash, predicates []string, want Consistency) (*v1.DecisionReport, error) {
	v := url.Values{"prefer": {prefer.String()}, "prefer_for": predicates}
	c.freshness(v, want)
	return get[v1.DecisionReport](ctx, c, "/v1/decisions/report", v)
}

// RecentDecisionReport is the report on the newest 100 decisions, without previews. It is cheap enough for
// hints beside the queue.
func (c *Client) RecentDecisionReport(ctx context.Context, want Consistency) (*v1.DecisionReport, error) {
	return c.DecisionReport(ctx, DecisionReportQuery{Limit: 100, NoPreview: true, Consistency: want})
}

// ErrNotOnOffer means that the report on the decisions has no offer with some ID.
var ErrNotOnOffer = errors.New("no such rule is on offer")

// AcceptRule makes the offer with an ID a standing rule, and returns it. It asks for the report again, so
// that the rule is added to the newest descriptions. If it fails halfway, the error names the predicates that are left.
func (c *Client) AcceptRule(ctx context.Context, id string, q DecisionReportQuery) (*v1.RuleOffer, error) {
	report, err := c.DecisionReport(ctx, q)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(report.Offers, func(o v1.RuleOffer) bool { return o.ID == id })
	if i < 0 {
		return nil, fmt.Errorf("%.80q: %w; the report on the decisions lists those that are", id, ErrNotOnOffer)
	}
	offer := &report.Offers[i]
	for i, d := range offer.Descriptions {
		if _, err := c.SetRules(ctx, d.Name, d.Prefer, d.Lens); err != nil {
			return nil, fmt.Errorf("the rule was not set for %s: %w", strings.Join(offer.Predicates()[i:], ", "), err)
		}
	}
	return offer, nil
}
