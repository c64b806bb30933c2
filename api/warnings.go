package api

import (
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/tracing"
	"github.com/stemedb/stemedb/query"
)

// afterWrite calls look with this node's current state, to add hints to the response to a
// write. The write has succeeded, so a failure is only logged.
func (s *Server) afterWrite(c *call, look func(query.Reader) error) {
	ctx := trace.ContextWithSpan(c.bounded(), tracing.None()) // a local view is no step of a write
	err := s.engine.With(ctx, query.Options{Consistency: cluster.Consistency{Level: cluster.Local}, Scope: c.subjectScope()}, look)
	if err != nil {
		s.config.Logger.Warn("a write succeeded, but its warnings could not be read", "error", err)
	}
}

// warnBatch adds warnings to the results of a batch; places are those of claims in results.
func (s *Server) warnBatch(c *call, claims []*assertion.Assertion, places []int, results []v1.BatchResult) {
	created := make([]*assertion.Assertion, 0, len(claims))
	for i, claim := range claims {
		if results[places[i]].Status == v1.StatusCreated {
			created = append(created, claim)
		}
	}
	if len(created) == 0 {
		return
	}
	s.afterWrite(c, func(r query.Reader) error {
		warnings, err := r.NameWarnings(created...)
		for i, claim := range claims {
			results[places[i]].Warnings = warnings[claim]
		}
		return err
	})
}
