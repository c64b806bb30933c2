package client

import (
	"context"
	"net/url"

	"github.com/stemedb/stemedb/api/v1"
)

// Describe returns everything known of an entity: its aliases, the answer for each
// predicate, narrower subjects, and what refers to it. An unknown name is no error: the
// lists are empty, and DidYouMean has similar names. Leave q.Subject and q.Predicate empty.
func (c *Client) Describe(ctx context.Context, name string, q Query) (*v1.DescribeResponse, error) {
	return get[v1.DescribeResponse](ctx, c, "/v1/subjects/"+url.PathEscape(name), c.values(q))
}

// Directory returns one page of the predicates in use, with their number of subjects and
// some examples. q may have a Subject prefix, Limit, Cursor and Consistency.
func (c *Client) Directory(ctx context.Context, q Query) (*v1.DirectoryResponse, error) {
	return get[v1.DirectoryResponse](ctx, c, "/v1/directory", c.values(q))
}

// FindQuery selects subjects by their resolved answers.
type FindQuery struct {
	// Where are conditions that must all hold, such as "treats:obesity" and
	// "nausea_rate<20". The operators are : = != < <= > >= and ~ (contains). A predicate
	// alone asks for any answer, and "class=[A, B]" for either value. "!price" keeps the
	// subjects without a price; Find then needs another condition, and Table does not.
	// Here and in Sort and Show, "advisory.severity" is the severity of the subject that
	// advisory refers to, if that predicate has the type entity.
	Where []string
	// Sort is a predicate to sort by, descending with a leading "-".
	Sort string
	// Show are further predicates to answer for each match.
	Show []string
	// After leaves out the subjects up to this name, which is NextAfter of the previous page. It cannot be
	// combined with Sort.
	After string
	// Lenient is strict=false: a likely typing error in a predicate gives a note instead of an error, as a program needs
	// that asks for "!blocked_by" before anything is blocked. A file of a table may then also lose values.
	Lenient bool
	// Query has the lens, a subject prefix, filters and paging. Leave Predicate empty.
	Query
}

// Find returns one page of the subjects whose resolved answers meet the conditions.
func (c *Client) Find(ctx context.Context, q FindQuery) (*v1.FindResponse, error) {
	return get[v1.FindResponse](ctx, c, "/v1/find", c.findValues(q))
}

func (c *Client) findValues(q FindQuery) url.Values {
	v := c.values(q.Query)
	v["where"], v["show"] = q.Where, q.Show
	if q.Sort != "" {
		v.Set("sort", q.Sort)
	}
	if q.Since {
		v.Set("since", "true")
	}
	if q.After != "" {
		v.Set("after", q.After)
	}
	if q.Lenient {
		v.Set("strict", "false")
	}
	return v
}
