package api

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/lens"
)

func lensesRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/lenses", access: auth.Read, scope: noSubject, handler: (*Server).lenses,
		id: "lenses", tag: tagAnswers, summary: "The lenses with their rules and formulas",
		answers: []answerDoc{{http.StatusOK, "Every lens, and what a question may be asked with.", v1.MediaJSON, "LensesResponse"}},
	}
}

// lenses is GET /v1/lenses. It needs no state.
func (s *Server) lenses(c *call) error {
	out := v1.LensesResponse{Parameters: []v1.Parameter{}}
	for _, d := range lens.Describe() {
		out.Lenses = append(out.Lenses, v1.Lens{Name: d.Name, Rule: d.Rule, Formula: d.Formula, Filter: d.Filter, Aggregates: d.Aggregates})
	}
	for _, p := range queryRoute().params {
		out.Parameters = append(out.Parameters, v1.Parameter{Name: p.name, Description: p.description})
	}
	return s.ok(c, out)
}
