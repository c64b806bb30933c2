package query

import (
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// AsksForAgentNames reports whether a filter selects nothing but the names of agents. These lie
// outside every scope, but Query lists those of the scope's agents.
func AsksForAgentNames(f assertion.Filter) bool {
	return f.Predicate == assertion.AgentNamePredicate && strings.HasPrefix(f.Subject, assertion.AgentSubjectPrefix)
}

// agentNames returns a page of the names that the agents of the scope have given themselves.
func (r Reader) agentNames(f assertion.Filter, cursor string, limit int) (*v1.QueryResponse, error) {
	out := &v1.QueryResponse{Assertions: []v1.Assertion{}, Index: r.Index()}
	for {
		claims, next, err := r.View.Page(f, cursor, v1.MaxLimit)
		if err != nil {
			return nil, err
		}
		for i, claim := range claims {
			agent, own := claim.NamesItsSigner()
			if own {
				if own, err = r.Inside.HasAgent(agent); err != nil {
					return nil, err
				}
			}
			if !own {
				continue
			}
			out.Assertions = append(out.Assertions, v1.FromClaim(claim))
			if len(out.Assertions) == limit {
				_, out.NextCursor, err = r.View.Page(f, cursor, i+1) // a cursor names its claim, so it must be that of this one
				return out, err
			}
		}
		cursor = next
		if cursor == "" {
			return out, nil
		}
	}
}
