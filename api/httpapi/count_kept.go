package httpapi

import (
	"context"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// CountKept is ingest.CountKept for this node's own state, as an API key sees it. The key is nil if none is demanded.
func (s *Server) CountKept(ctx context.Context, key *assertion.APIKey, cells []*assertion.Assertion) (n int, _ error) {
	options := query.Options{Consistency: cluster.Consistency{Level: cluster.Local}, At: s.now(), Scope: auth.Scope(key)}
	err := s.engine.With(ctx, options, func(r query.Reader) (err error) {
		n, err = ingest.CountKept(r, cells)
		return err
	})
	return n, err
}
