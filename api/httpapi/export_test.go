package httpapi

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/internal/load/heavyread"
)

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

// ReadRoute is a route that stores nothing.
type ReadRoute struct {
	Route
	// Restricted says that an API key with a prefix may call it.
	Restricted bool
	params     []paramDoc
	answers    []answerDoc
}

// Bodies returns the names of the schemas of its answers.
func (r ReadRoute) Bodies() (names []string) {
	for _, answer := range r.answers {
		if answer.schema != "" {
			names = append(names, answer.schema)
		}
	}
	return names
}

// Takes reports whether the route has a parameter.
func (r ReadRoute) Takes(name string) bool {
	return slices.ContainsFunc(r.params, func(p paramDoc) bool { return p.name == name })
}

// ReadRoutes lists the routes that have the method GET or need only the right to read.
func ReadRoutes() (out []ReadRoute) {
	for _, r := range routes() {
		if r.reads() {
			out = append(out, ReadRoute{Route{r.method, openAPIPath(r.path)}, r.scope != nil, r.params, r.answers})
		}
	}
	return out
}

// TimedWrites lists the routes that count in the latency of writes.
func TimedWrites() (out []string) {
	for _, r := range routes() {
		if r.writes() {
			out = append(out, r.method+" "+r.path)
		}
	}
	return out
}

// ForgetAccessState does what accessStateAge does by passing.
func (s *Server) ForgetAccessState() { s.forgetAccessState() }

// HeavyReads is the pool that limits the server's heavy reads.
func (s *Server) HeavyReads() *heavyread.Pool { return s.heavy }

// KeptAnswerBytes is the memory of the cached answers.
func (s *Server) KeptAnswerBytes() int { return s.answers.Bytes() }
