package httpapi

import (
	"net/http"
)

// AddForgetful adds a route that does not say who may call it.
func (s *Server) AddForgetful(path string) {
	r := route{method: http.MethodGet, path: path, handler: func(s *Server, c *call) error { return s.ok(c, "served") }}
	s.echo.Add(r.method, r.path, s.serve(r))
}
