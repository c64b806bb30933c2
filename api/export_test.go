package api

import "net/http"

// Route is a registered route, its path in the form of OpenAPI.
type Route struct{ Method, Path string }

// Routes lists the registered routes, without the HEAD that comes with each GET.
func (s *Server) Routes() (out []Route) {
	for _, r := range s.echo.Routes() {
		if r.Method != http.MethodHead {
			out = append(out, Route{Method: r.Method, Path: openAPIPath(r.Path)})
		}
	}
	return out
}
