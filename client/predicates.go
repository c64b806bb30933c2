package client

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// DescribePredicate says how the values of a predicate are read and compared. It sets the fields that p sets, and keeps
// the others, so clearing one takes ChangePredicate. In a Verbatim context it is ReplacePredicate.
func (c *Client) DescribePredicate(ctx context.Context, p *assertion.Schema) (*v1.AssertResponse, error) {
	if ctx.Value(verbatimKey{}) != nil {
		return c.ReplacePredicate(ctx, p)
	}
	return c.ChangePredicate(ctx, p.Name, descriptions.FieldsOf(p))
}

// ChangePredicate changes some fields of a predicate's schema, and keeps the others. The fields have their JSON names,
// and nil clears one, as in {"type": "number", "tolerance": nil}. An alias stands for the predicate that has it.
func (c *Client) ChangePredicate(ctx context.Context, name string, fields map[string]any) (*v1.AssertResponse, error) {
	body := map[string]any{}
	maps.Copy(body, fields)
	body["name"] = name

	return c.store(ctx, reviewing(ctx, http.MethodPatch, "/v1/predicates"), body)
}

// ReplacePredicate replaces the whole schema of a predicate, except for the standing rules that p does not name. If it
// has and names none, it gets those of a name that it takes over.
func (c *Client) ReplacePredicate(ctx context.Context, p *assertion.Schema) (*v1.AssertResponse, error) {
	return c.put(ctx, "/v1/predicates", p)
}

// CheckSchemas fails with the code predicate_invalid if some schemas would change what is stored. It stores nothing.
// The node makes this check by itself, except in a Stage or a Verbatim context.
func (c *Client) CheckSchemas(ctx context.Context, req v1.SchemaCheckRequest) (*v1.SchemaCheckResponse, error) {
	return readByPost[v1.SchemaCheckResponse](ctx, c, "/v1/predicates/check", req)
}

// Predicates lists up to limit predicates after a name; limit 0 is the server's default.
func (c *Client) Predicates(ctx context.Context, after string, limit int) (*v1.PredicatesResponse, error) {
	v := pageValues("", limit)
	if after != "" {
		v.Set("after", after)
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

// PredicatesNamed is Predicate for several names, in as few requests as their length allows.
func (c *Client) PredicatesNamed(ctx context.Context, names []string) (all []v1.Predicate, _ error) {
	const maxQueryBytes = 6000 // proxies commonly allow 8 KiB for the whole request line
	for len(names) > 0 {
		n, size := 0, 0
		for ; n < min(len(names), v1.MaxNamedPredicates); n++ {
			size += len("&names=") + len(url.QueryEscape(names[n]))
			if size > maxQueryBytes && n > 0 {
				break
			}
		}
		v := url.Values{"names": names[:n]}
		c.freshness(v, Consistency{})
		answer, err := get[v1.PredicatesResponse](ctx, c, "/v1/predicates", v)
		if err != nil {
			return nil, err
		}
		if len(answer.Predicates) == 0 || len(answer.Predicates) > n {
			return nil, fmt.Errorf("the node lists %d predicates for %d names", len(answer.Predicates), n)
		}
		all, names = append(all, answer.Predicates...), names[len(answer.Predicates):] // a large answer is cut short
	}
	return all, nil
}

// SetRules changes the standing rules of a predicate, and keeps the rest of its description. A nil
// prefer and an empty lens stay as they are, while an empty list and assertion.DefaultLens clear
// them.
func (c *Client) SetRules(ctx context.Context, predicate string, prefer []string, lens string) (*v1.AssertResponse, error) {
	return c.DescribePredicate(ctx, &assertion.Schema{Name: predicate, Prefer: prefer, Lens: lens})
}
