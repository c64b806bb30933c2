package api

import (
	"context"
	"net/http"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/auth"
)

// Identify returns the API key of a secret, for a front end in the same process. Its
// errors are those of auth.Keyring.Identify, or say that the node cannot tell yet.
func (s *Server) Identify(ctx context.Context, secret string) (*assertion.APIKey, error) {
	standing, err := s.standing(ctx)
	if err != nil {
		return nil, err
	}
	return standing.ring.Identify(secret, s.now())
}

// OpenSession returns the secret in a token of auth.SealSession. No route of the API
// accepts such a token.
func (s *Server) OpenSession(ctx context.Context, token string) (string, error) {
	standing, err := s.standing(ctx)
	if err != nil {
		return "", err
	}
	return standing.ring.OpenSession(token, s.now())
}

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
