package client

import (
	"context"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// An agent names itself by signing a claim with the subject AgentSubjectPrefix + its id,
// the predicate AgentNamePredicate and a text.
const (
	AgentSubjectPrefix = "agent:"
	AgentNamePredicate = "name"
)

const (
	namesPerPage   = 200 // most clusters have fewer, so that one request finds all
	maxNameLookups = 50  // agents that are then asked for one by one
)

// AgentNames returns the names that agents have given themselves: of each the newest.
// Anybody can choose any name, so show a part of the id with it. Where a cluster has
// over 200 names, the result may lack some if more than 50 agents are asked for. With
// an error it holds the names found so far.
func (c *Client) AgentNames(ctx context.Context, agents []assertion.AgentID, want Consistency) (map[assertion.AgentID]string, error) {
	names, missing := map[assertion.AgentID]string{}, map[assertion.AgentID]bool{}
	for _, agent := range agents {
		missing[agent] = true
	}
	read := func(q Query) (more bool, err error) {
		q.Predicate, q.NoAliases, q.Consistency = AgentNamePredicate, true, want
		page, err := c.Query(ctx, q)
		if err != nil {
			return false, err
		}
		for i := range page.Assertions { // newest first for each subject
			if agent, name := ownName(&page.Assertions[i]); name != "" && missing[agent] {
				names[agent] = name
				delete(missing, agent)
			}
		}
		return page.NextCursor != "", nil
	}
	if len(missing) > 1 {
		if more, err := read(Query{Subject: AgentSubjectPrefix + "*", Limit: namesPerPage}); !more {
			return names, err
		}
	}
	lookups := 0
	for _, agent := range agents {
		if !missing[agent] || lookups == maxNameLookups {
			continue
		}
		lookups++
		if _, err := read(Query{Subject: AgentSubjectPrefix + agent.String(), Agent: &agent, Limit: 10}); err != nil {
			return names, err
		}
		delete(missing, agent)
	}
	return names, nil
}

// ownName is the name in a claim, "" unless the agent that it names has signed the name.
func ownName(claim *v1.Assertion) (assertion.AgentID, string) {
	name, isText := claim.Object.Text()
	for _, s := range claim.Signatures {
		signed := s.Version != assertion.SignatureV1 && !s.Ownerless
		if isText && signed && claim.Subject == AgentSubjectPrefix+s.AgentID.String() {
			return s.AgentID, strings.TrimSpace(name)
		}
	}
	return assertion.AgentID{}, ""
}
