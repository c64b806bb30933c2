package console

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

type agentView struct {
	Agent *agent
	Trust *v1.TrustResponse
	// Predicates is the trust on those with gold labels, then on those of the claims shown.
	Predicates []*v1.TrustResponse
	Claims     []claimRow
	Next       string
}

func agentPage(v *visit) (*page, error) {
	hash, err := v.hash(v1.HashOfAgent)
	if err != nil {
		return nil, err
	}
	id := assertion.AgentID(hash)
	query := withWithdrawn(v.list(hitsPerPage))
	query.Agent, query.Subject = &id, v.scope()
	claims, err := v.api.Query(v.ctx, query)
	if err != nil {
		return nil, err
	}
	view := &agentView{Agent: v.Agent(id), Claims: v.claimRows(claims.Assertions), Next: v.next(claims.NextCursor)}
	p := &page{Template: "agent", Title: "Agent " + id.Short(), Data: view}
	if v.Scoped() { // trust is earned on all subjects
		return p, nil
	}
	if view.Trust, err = v.api.Trust(v.ctx, id, client.Query{Consistency: v.consistency()}); err != nil {
		return nil, err
	}
	var predicates []string
	for _, record := range first(rowsPerPage, view.Trust.Predicates) {
		predicates = append(predicates, record.Predicate)
	}
	for _, claim := range view.Claims {
		if !slices.Contains(predicates, claim.Predicate) {
			predicates = append(predicates, claim.Predicate)
		}
	}
	for _, predicate := range predicates {
		trust, err := v.api.Trust(v.ctx, id, client.Query{Predicate: predicate, Consistency: v.consistency()})
		if err != nil {
			return nil, err
		}
		view.Predicates = append(view.Predicates, trust)
	}
	return p, nil
}
