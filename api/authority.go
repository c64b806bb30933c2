package api

import (
	"context"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// authority is the id of the admin key that the log records with an entry of a request, ""
// if it records none.
func (s *Server) authority(ctx context.Context, c *call, e assertion.Entry) (id string, err error) {
	switch {
	case c.key == nil || c.key.Role != assertion.RoleAdmin:
	case attributed(e):
		// Not a local read: a node that has yet to apply the raise of the format would omit the key.
		err = s.viewing(ctx, cluster.Consistency{}, func(v View) error {
			id = attribution(c, v)
			return nil
		})
	case decides(e):
		id = c.key.ID
	}
	return id, err
}

// attributed reports whether an entry records its key only from assertion.AttributionFormat on.
func attributed(e assertion.Entry) bool {
	return e.Kind() == assertion.KindSettlement || e.Kind() == assertion.KindPredicate
}

// attribution is the key that such an entry records.
func attribution(c *call, v View) string {
	if c.key == nil || v.Format() < assertion.AttributionFormat {
		return ""
	}
	return c.key.ID
}

// decides reports whether an entry decides on what somebody else owns or on what
// nobody does.
func decides(e assertion.Entry) bool {
	switch e := e.(type) {
	case *assertion.Assertion:
		return e.ParentHash != nil
	case *assertion.Epoch:
		return e.Supersedes != nil
	case *assertion.Supersession, *assertion.SourceStatus, *assertion.Alias, *assertion.Label, *assertion.Seeds:
		return true
	}
	return false
}
