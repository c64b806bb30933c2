package client

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Correct stores a signed claim together with signed supersessions of others that it
// takes the place of: all of it is done, or nothing. With none it is Assert.
func (c *Client) Correct(ctx context.Context, a *assertion.Assertion, others ...*assertion.Supersession) (*v1.AssertResponse, error) {
	return c.AssertWithSource(ctx, a, "", others...)
}

// AssertWithSource is Correct that also sends the name or URL of the claim's source,
// the text that its source hash was made from. The cluster shows it to readers unless
// the source has a description.
func (c *Client) AssertWithSource(ctx context.Context, a *assertion.Assertion, source string, others ...*assertion.Supersession) (*v1.AssertResponse, error) {
	if !utf8.ValidString(source) { // JSON would change it, and with it the hash
		source = ""
	}
	body, err := json.Marshal(struct {
		*assertion.Assertion
		Source        string                    `json:"source,omitempty"`
		Supersessions []*assertion.Supersession `json:"supersessions,omitempty"`
	}{a, source, others})
	if err != nil {
		return nil, fmt.Errorf("encode the claim: %w", err)
	}
	answer, err := c.AssertJSON(ctx, body)
	if source != "" && errors.Is(err, Code(assertion.CodeUnknownField)) { // a node of version 0.1
		return c.Correct(ctx, a, others...)
	}
	return answer, err
}

// SupersedeBy signs that a claim takes the place of others, for Correct to send with it.
func SupersedeBy(key ed25519.PrivateKey, claim *assertion.Assertion, reason string, others ...assertion.Hash) ([]*assertion.Supersession, error) {
	by, now := claim.ContentHash(), uint64(time.Now().Unix())
	out := make([]*assertion.Supersession, len(others))
	for i, h := range others {
		s := &assertion.Supersession{Superseded: h, By: &by, Type: assertion.Replaces, Reason: reason, Timestamp: now}
		if err := s.Normalize(); err != nil {
			return nil, err
		}
		s.Sign(key)
		out[i] = s
	}
	return out, nil
}

// DescribePredicate says how the values of a predicate are read and compared.
func (c *Client) DescribePredicate(ctx context.Context, p *assertion.Predicate) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/predicates", p)
}

// Predicates lists up to limit predicates after a name; limit 0 is the server's default.
func (c *Client) Predicates(ctx context.Context, after string, limit int) (*v1.PredicatesResponse, error) {
	v := url.Values{}
	if after != "" {
		v.Set("after", after)
	}
	if limit > 0 {
		v.Set("limit", strconv.Itoa(limit))
	}
	return get[v1.PredicatesResponse](ctx, c, "/v1/predicates", v)
}

// Predicate returns what is known of one predicate. An unknown one has no claims and no
// description.
func (c *Client) Predicate(ctx context.Context, name string, want Consistency) (*v1.Predicate, error) {
	v := url.Values{"name": {name}, "limit": {"1"}}
	c.freshness(v, want)
	answer, err := get[v1.PredicatesResponse](ctx, c, "/v1/predicates", v)
	if err != nil {
		return nil, err
	}
	if name == "" || len(answer.Predicates) != 1 {
		return nil, fmt.Errorf("%q is no name of a predicate", name)
	}
	return &answer.Predicates[0], nil
}

// Settle decides a question, or opens it again if the settlement has no value.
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
