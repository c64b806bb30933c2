package client

import (
	"context"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
)

// FollowQuery asks where a path of predicates leads.
type FollowQuery struct {
	// Path has a predicate for each hop. With a leading ^, the hop goes backwards to the
	// subjects that have the entity as their value.
	Path []string
	// Scope is a prefix such as "alice/". Only subjects that have it are visited, and it is put
	// before the subject and before text values that lack it.
	Scope string
	// Query has the subject at which the path starts, the lens, filters and paging. Leave Predicate empty.
	Query
}

// Follow returns one page of the chains of answers along a path.
func (c *Client) Follow(ctx context.Context, q FollowQuery) (*v1.FollowResponse, error) {
	v := c.values(q.Query)
	v["path"] = q.Path
	if q.Scope != "" {
		v.Set("scope", q.Scope)
	}
	return get[v1.FollowResponse](ctx, c, "/v1/follow", v)
}

// AdoptPath is AdoptSpellings for the subject and the predicates of a path. It changes q.Path in place.
func (c *Client) AdoptPath(ctx context.Context, how Spelling, q *FollowQuery) (notes []string, err error) {
	names, marks := []*Names{{Subject: q.Subject}}, make([]string, len(q.Path))
	for i, step := range q.Path {
		predicate, _ := v1.ParseHop(step)
		names, marks[i] = append(names, &Names{Predicate: predicate}), step[:strings.LastIndex(step, predicate)]
	}
	if notes, err = c.AdoptSpellings(ctx, how, names...); err != nil {
		return nil, err
	}
	q.Subject = names[0].Subject
	for i := range q.Path {
		q.Path[i] = marks[i] + names[i+1].Predicate
	}
	return notes, nil
}
