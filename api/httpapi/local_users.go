package httpapi

import (
	"context"
	"net"
	"net/http"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

// userCheckKey is the key in a connection's context of the function that returns the result of AuthConfig.CheckUser.
type userCheckKey struct{}

// withUserCheck is the http.Server's ConnContext. The check runs when a request first needs it, so that it holds up
// neither other connections nor probes.
func (s *Server) withUserCheck(ctx context.Context, conn net.Conn) context.Context {
	check := s.config.Auth.CheckUser
	if check == nil {
		return ctx
	}
	return context.WithValue(ctx, userCheckKey{}, sync.OnceValue(func() error { return check(conn) }))
}

// checkUser refuses other users of the machine, except for what load balancers and monitoring ask.
func (s *Server) checkUser(r *http.Request) error {
	check, checked := r.Context().Value(userCheckKey{}).(func() error)
	if !checked || r.URL.Path == "/metrics" || s.isProbe(r) {
		return nil
	}

	if err := check(); err != nil {
		return &fault.Error{Code: v1.CodeForbidden, Detail: "this node checks no API keys, so it serves only its own user and root, and " + err.Error(),
			Fix: "connect as one of them, restart the node with a root key (STEMEDB_ROOT_API_KEY) and use API keys, or let every user in with --allow-insecure"}
	}
	return nil
}
