package client

import (
	"context"
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Lint returns one page of findings of the given kinds (v1.LintNearSubjects and so on),
// or of all kinds. q may have a Subject prefix, Limit, Cursor and Consistency.
func (c *Client) Lint(ctx context.Context, q Query, kinds ...string) (*v1.LintResponse, error) {
	v := c.values(q)
	if len(kinds) > 0 {
		v.Set("kind", strings.Join(kinds, ","))
	}
	return get[v1.LintResponse](ctx, c, "/v1/lint", v)
}

// JoinNames makes the near names of a finding aliases of the first one. It needs an
// admin key, changes no claim, and is safe to repeat.
func (c *Client) JoinNames(ctx context.Context, f v1.LintFinding) error {
	switch {
	case f.Kind == v1.LintNearPredicates && f.Description != nil:
		_, err := c.DescribePredicate(ctx, &assertion.Schema{Name: f.Description.Name, Aliases: f.Description.Aliases})
		return err
	case f.Kind == v1.LintNearSubjects && len(f.Names) > 1:
		for _, name := range f.Names[1:] {
			if _, err := c.SetAlias(ctx, &assertion.Alias{Name: name, Canonical: f.Names[0]}); err != nil {
				return fmt.Errorf("join %q to %q: %w", name, f.Names[0], err)
			}
		}
		return nil
	}
	return fmt.Errorf("this %s finding cannot be joined: %s", f.Kind, f.Fix)
}
