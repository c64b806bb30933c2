package api

import (
	"context"
	"net/http"
	"sync/atomic"

	"github.com/stemedb/stemedb/guard/auth"
)

type chargedKey struct{}

// ChargeOnce returns a context in which in-process reads count as a single request
// against rate and quota. A page of the console takes dozens of small reads; the caller
// must bound them. Roles, scopes and the audit still apply to each.
func (s *Server) ChargeOnce(ctx context.Context) context.Context {
	return context.WithValue(ctx, chargedKey{}, new(atomic.Bool))
}

// prepaid reports whether an earlier request under ChargeOnce has paid for this one.
func prepaid(r *http.Request) bool {
	charged, ok := r.Context().Value(chargedKey{}).(*atomic.Bool)
	return ok && r.Method == http.MethodGet && charged.Load()
}

// noteCharged records that a request has passed rate and quota.
func noteCharged(r *http.Request, access auth.Access) {
	if charged, ok := r.Context().Value(chargedKey{}).(*atomic.Bool); ok && access == auth.Read {
		charged.Store(true)
	}
}
