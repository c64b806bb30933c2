package client

import (
	"context"
	"net/url"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// ActsQuery selects administrative acts, or audited reads. The zero value selects all.
type ActsQuery struct {
	// By is the id or name of an API key, a person or a node.
	By string
	// Kind is one of assertion.ActTopics.
	Kind string
	// Subject is a subject, predicate, API key, hash or node name, or a prefix if it ends in *.
	Subject string
	// Since and Until are Unix seconds, RFC 3339, or dates. Both days are included.
	Since, Until string
	// Cursor is NextCursor of the page before. Limit 0 is the node's default.
	Cursor      string
	Limit       int
	Consistency Consistency
}

func (q ActsQuery) values() url.Values {
	query := pageValues(q.Cursor, q.Limit)
	for name, value := range map[string]string{"by": q.By, "kind": q.Kind, "subject": q.Subject, "since": q.Since, "until": q.Until} {
		if value != "" {
			query.Set(name, value)
		}
	}
	return query
}

// Reads returns a page of the audited reads of all nodes, newest first; it needs the role auditor or admin.
// Kind and Consistency play no part. The page is empty only if no further read matches, or if one of its
// Nodes has a Problem.
func (c *Client) Reads(ctx context.Context, q ActsQuery) (*v1.AuditResponse, error) {
	query := q.values()
	query.Del("kind")
	query.Set("all_nodes", "true")
	for {
		page, err := get[v1.AuditResponse](ctx, c, "/v1/audit/queries", query)
		if err != nil {
			return nil, err
		}

		incomplete := slices.ContainsFunc(page.Nodes, func(n v1.AuditNode) bool { return n.Problem != "" })
		if len(page.Queries) > 0 || page.NextCursor == "" || incomplete {
			return page, nil
		}
		query.Set("cursor", page.NextCursor)
	}
}

// Acts returns a page of the administrative acts, newest first; it needs the role auditor or
// admin. The page is empty only if no further act matches.
func (c *Client) Acts(ctx context.Context, q ActsQuery) (*v1.ActsResponse, error) {
	query := q.values()
	c.freshness(query, q.Consistency)
	page, err := get[v1.ActsResponse](ctx, c, "/v1/audit/acts", query)
	for err == nil && len(page.Acts) == 0 && page.NextCursor != "" {
		waiting := page.Waiting
		query.Set("cursor", page.NextCursor)
		if page, err = get[v1.ActsResponse](ctx, c, "/v1/audit/acts", query); err == nil {
			page.Waiting = waiting
		}
	}
	return page, err
}
