package httpapi

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
)

func healthRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/health", access: auth.Probe, handler: (*Server).health,
		id: "health", tag: tagCluster, summary: "State of this node",
		description: "Always 200; the state is in `status`. Load balancers ask `/readyz`.",
		answers:     []answerDoc{{http.StatusOK, "The node's state", v1.MediaJSON, "Health"}},
	}
}

// health is GET /v1/health. It answers 200 in every state: the state is in the
// answer, and /readyz is what load balancers ask.
func (s *Server) health(c *call) error {
	a := s.attached.Load()
	if a.store == nil {
		return s.ok(c, v1.Health{Status: v1.HealthRecovering, Node: a.node})
	}
	h := a.store.Health(c.Request().Context())
	setIndex(c, h.Index)
	return s.ok(c, h)
}

func livezRoute() route {
	return route{
		method: http.MethodGet, path: "/livez", access: auth.Probe, handler: (*Server).livez,
		id: "livez", tag: tagOperations, summary: "Is the process alive",
		description: "200 as long as the process answers, also while it recovers.",
		answers:     []answerDoc{{http.StatusOK, "Alive", v1.MediaJSON, "Liveness"}},
	}
}

// livez is GET /livez: the process answers, so there is no cause to restart it.
func (s *Server) livez(c *call) error { return s.ok(c, v1.Liveness{Alive: true}) }

func readyzRoute() route {
	return route{
		method: http.MethodGet, path: "/readyz", access: auth.Probe, handler: (*Server).readyz,
		id: "readyz", tag: tagOperations, summary: "Should the node receive requests",
		description: "Recovered, a member, digest in agreement, its own key and the root key in the log, and able to answer default reads. A node stays ready through an election, but fails within ten seconds when it is cut off from the leader or far behind. When not ready, the problem's `checks` say why.",
		params: []paramDoc{{in: inQuery, name: "verbose", schema: `{"type":"string","enum":["","true","1"]}`, example: "true",
			description: "Lists every check, not only those that fail."},
			{in: inQuery, name: "search", schema: `{"type":"string","enum":["","true","1"]}`,
				description: "Also demands that the node answers searches. It does not while it builds its search index, or if search is off."}},
		answers: []answerDoc{{http.StatusOK, "Ready", v1.MediaJSON, "Readiness"}},
		codes:   []string{v1.CodeNotReady, v1.CodeRecovering},
	}
}

func (s *Server) readyz(c *call) error {
	if err := c.ready(); err != nil {
		return err
	}
	verbose := c.query.Has("verbose")
	for _, name := range []string{"verbose", "search"} {
		if v := c.query.Get(name); v != "" && v != "true" && v != "1" {
			return fault.Invalid(name, "neither empty nor true", "send ?"+name)
		}
	}
	r := c.store.Ready(c.Request().Context())
	if c.query.Has("search") {
		check := searchCheck(c.store.Cluster(c.Request().Context()))
		r.Ready, r.Checks = r.Ready && check.OK, append(r.Checks, check)
	}
	if !r.Ready {
		f := &fault.Error{Code: v1.CodeNotReady, Detail: "this node should not receive requests", Fix: "see checks"}
		for _, check := range r.Checks {
			if verbose || !check.OK {
				f.Checks = append(f.Checks, check)
			}
		}
		return f
	}
	if !verbose {
		r.Checks = nil
	}
	return s.ok(c, r)
}

// searchCheck says whether the answering node can be searched.
func searchCheck(status v1.Cluster) v1.Check {
	for _, m := range status.Members {
		if m.Node == status.Node && m.Search == "ready" {
			return v1.Check{Name: "search", OK: true}
		}
		if m.Node == status.Node && m.Search == "off" {
			return v1.Check{Name: "search", Detail: "search is switched off on this node: start it with search-enabled=true"}
		}
	}
	return v1.Check{Name: "search", Detail: "the search index is being built: the node answers other requests meanwhile"}
}

func metricsRoute() route {
	return route{
		method: http.MethodGet, path: "/metrics", access: auth.Metrics, handler: (*Server).serveMetrics, lenient: true,
		id: "metrics", tag: tagOperations, summary: "Metrics in Prometheus' text format",
		answers: []answerDoc{{http.StatusOK, "Metrics", "text/plain", ""}},
	}
}

func (s *Server) serveMetrics(c *call) error {
	s.config.Metrics.ServeHTTP(c.Response(), c.Request())
	return nil
}
