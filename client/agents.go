package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"maps"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// An agent names itself by signing a claim with the subject AgentSubjectPrefix + its id,
// the predicate AgentNamePredicate and a text.
const (
	AgentSubjectPrefix = assertion.AgentSubjectPrefix
	AgentNamePredicate = assertion.AgentNamePredicate
)

const (
	namesPerPage   = 200 // most clusters have fewer, so that one request finds all
	maxNameLookups = 50  // agents that are then asked for one by one
)

// AgentNames returns the names that agents have given themselves: of each the newest. A successor
// without a name of its own has that of its predecessor.
// Anybody can choose any name, so show a part of the id with it. Where a cluster has
// over 200 names, the result may lack some if more than 50 agents are asked for. With
// an error it holds the names found so far.
func (c *Client) AgentNames(ctx context.Context, agents []assertion.AgentID, want Consistency) (map[assertion.AgentID]string, error) {
	names, err := c.ownNames(ctx, agents, want)
	unnamed := slices.DeleteFunc(slices.Clone(agents), func(agent assertion.AgentID) bool { return names[agent] != "" })
	if err != nil || len(unnamed) == 0 {
		return names, err
	}
	before := c.predecessors(ctx, want)
	var earlier []assertion.AgentID
	for _, agent := range unnamed {
		earlier = append(earlier, ancestry(agent, before)[1:]...)
	}
	inherited, err := c.ownNames(ctx, earlier, want)
	for _, agent := range unnamed {
		if name := nearestName(agent, before, inherited); name != "" {
			names[agent] = name
		}
	}
	return names, err
}

// nearestName is the name of a key, or else of the nearest one before it that has a name.
func nearestName(key assertion.AgentID, before map[assertion.AgentID]assertion.AgentID, names map[assertion.AgentID]string) string {
	for _, key := range ancestry(key, before) {
		if names[key] != "" {
			return names[key]
		}
	}
	return ""
}

// ownNames is AgentNames without the names that keys inherit.
func (c *Client) ownNames(ctx context.Context, agents []assertion.AgentID, want Consistency) (map[assertion.AgentID]string, error) {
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

// maxNameClaims bounds the claims that NamedAgents reads.
const maxNameClaims = 5000

// NamedAgents are the agents that have given themselves a name.
type NamedAgents struct {
	// ByID has the newest name of each.
	ByID map[assertion.AgentID]string
	// Truncated says that there were more than 5,000 claims of names, so that some are missing.
	Truncated bool

	byName map[string][]assertion.AgentID
}

// Called returns the agents with a name, whatever its case and its choice among space, _ and -.
// Anybody can choose any name, so there may be several.
func (n *NamedAgents) Called(name string) []assertion.AgentID { return n.byName[spelling.Same(name)] }

// Sorted returns all the agents, by name.
func (n *NamedAgents) Sorted() []assertion.AgentID {
	return slices.SortedFunc(maps.Keys(n.ByID), func(a, b assertion.AgentID) int {
		return cmp.Or(cmp.Compare(n.ByID[a], n.ByID[b]), bytes.Compare(a[:], b[:]))
	})
}

// NamedAgents reads the names of all agents, except names in which the content defence has found
// instructions. With an error, the result holds the names found so far.
func (c *Client) NamedAgents(ctx context.Context, want Consistency) (*NamedAgents, error) {
	out := &NamedAgents{ByID: map[assertion.AgentID]string{}, byName: map[string][]assertion.AgentID{}}
	q := Query{Subject: AgentSubjectPrefix + "*", Predicate: AgentNamePredicate, NoAliases: true, Limit: v1.MaxLimit, Consistency: want}
	read := 0
	for claim, err := range c.claims(ctx, q, nil) { // newest first for each subject
		read++
		if err != nil || read > maxNameClaims {
			out.Truncated = err == nil
			return out, err
		}
		instructs := slices.ContainsFunc(claim.Findings, func(f assertion.Finding) bool { return f.Code == "prompt_injection" })
		if agent, name := ownName(claim); name != "" && out.ByID[agent] == "" && !instructs {
			out.ByID[agent], out.byName[spelling.Same(name)] = name, append(out.Called(name), agent)
		}
	}
	if len(out.ByID) > 0 {
		out.inherit(c.predecessors(ctx, want))
	}
	return out, nil
}

// inherit passes names on to successors. Called then finds an agent only by its newest key of that name.
func (n *NamedAgents) inherit(before map[assertion.AgentID]assertion.AgentID) {
	for key := range before {
		if name := nearestName(key, before, n.ByID); name != "" && n.ByID[key] == "" {
			n.ByID[key], n.byName[spelling.Same(name)] = name, append(n.Called(name), key)
		}
	}
	for key, earlier := range before {
		if name := spelling.Same(n.ByID[key]); name != "" && name == spelling.Same(n.ByID[earlier]) {
			n.byName[name] = slices.DeleteFunc(n.byName[name], func(other assertion.AgentID) bool { return other == earlier })
		}
	}
}

// NameAgent gives the agent of a signing key a name, in place of its earlier one.
func (c *Client) NameAgent(ctx context.Context, key ed25519.PrivateKey, name string) error {
	subject := AgentSubjectPrefix + assertion.AgentOf(key).String()
	claim, err := NewClaim(subject, AgentNamePredicate, assertion.Text(name)).Source(subject, assertion.Anecdotal).Confidence(v1.CautiousConfidence).Sign(key)
	if err == nil {
		_, err = c.Assert(ctx, claim)
	}
	return err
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
