package console

import (
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

type agentView struct {
	Agent  *agent
	Trust  *v1.TrustResponse
	Claims []claimRow
	Next   string
}

func agentPage(v *visit) (*page, error) {
	hash, err := v.hash(v1.HashOfAgent)
	if err != nil {
		return nil, err
	}
	id := assertion.AgentID(hash)
	query := withWithdrawn(v.list(hitsPerPage))
	query.Agent = &id
	claims, err := v.api.Query(v.ctx, query)
	if err != nil {
		return nil, err
	}
	view := &agentView{Agent: v.Agent(id), Claims: v.claimRows(v.withoutInternalClaims(claims.Assertions)), Next: v.next(claims.NextCursor)}
	view.Trust, err = v.api.Trust(v.ctx, id, client.Query{Consistency: v.consistency()})
	return &page{Template: "agent", Title: "Agent " + id.Short(), Data: view}, err
}
