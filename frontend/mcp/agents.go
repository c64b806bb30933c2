package mcp

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// maxNamesakes bounds the signing keys that one call answers for when they share a name.
const maxNamesakes = 5

// agentNames reads the names once for each call. Without them, an answer shows ids alone.
func (c *call) agentNames(ctx context.Context) *client.NamedAgents {
	if c.names == nil {
		c.names, c.namesErr = c.Client.NamedAgents(client.InScope(ctx, ""), client.Consistency{})
		if c.names.Truncated {
			c.notes = append(c.notes, "Note: there are too many agents to read all their names; tell them apart by id")
		}
	}
	return c.names
}

// agentText shows the id too, because anybody can choose any name.
func (c *call) agentText(ctx context.Context, agent assertion.AgentID) string {
	names := c.agentNames(ctx)
	name, id := names.ByID[agent], "@"+agent.Short()
	if name == "" {
		return id
	}
	text := excerpt(name, minValueWidth)
	if text == name && strings.Contains(name, "@") {
		text = strconv.Quote(name)
	}
	if called := names.Called(name); len(called) > 1 {
		if n := len(c.agentsInScope(ctx, called)); n > 1 {
			return fmt.Sprintf("%s %s [%d keys use this name]", text, id, n)
		}
	}
	return text + " " + id
}

// signersText names the signers of some claims, each once.
func (c *call) signersText(ctx context.Context, claims ...v1.Assertion) string {
	var signers []v1.Signature
	seen := map[assertion.AgentID]bool{}
	for i := range claims {
		for _, s := range claims[i].Signatures {
			if !seen[s.AgentID] {
				signers, seen[s.AgentID] = append(signers, s), true
			}
		}
	}
	return enumerate(signers, 0, c.valueWidth(), func(s v1.Signature) string {
		if s.Ownerless {
			return "a signing key that anybody can use"
		}
		return c.agentText(ctx, s.AgentID)
	})
}

// agentsCalled reads the argument agent: me, an id, a name, or a name with its id as answers show it.
// An id comes before a name, so that no agent can take the place of another by naming itself so.
func (c *call) agentsCalled(ctx context.Context, text string) ([]assertion.AgentID, error) {
	if text == "me" {
		if c.Key == nil {
			return nil, errors.New("this server has no signing key; give a name or an id as ask shows it")
		}
		return []assertion.AgentID{assertion.AgentOf(c.Key)}, nil
	}
	id, _, _ := strings.Cut(text[strings.LastIndex(text, "@")+1:], " [")
	agent, err := c.hash(ctx, v1.HashOfAgent, id)
	if err == nil || errors.Is(err, client.Code(v1.CodeHashAmbiguous)) {
		return []assertion.AgentID{assertion.AgentID(agent)}, err
	}
	names := c.agentNames(ctx)
	if called := c.agentsInScope(ctx, names.Called(strings.Trim(text, `@"`))); len(called) > 0 {
		return called, nil
	}
	named := c.agentsInScope(ctx, names.Sorted())
	switch {
	case outOfScope(c.namesErr):
		return nil, fmt.Errorf("%.40q is no known id, and this API key may not read the names of agents", text)
	case c.namesErr != nil:
		return nil, c.namesErr
	case len(named) == 0:
		return nil, fmt.Errorf("%.40q is no known id, and no agent has a name", text)
	}
	known := enumerate(named, 0, maxErrorBytes/2, func(id assertion.AgentID) string { return c.agentText(ctx, id) })
	return nil, fmt.Errorf("no agent has the name or id %.40q; the agents are %s", text, known)
}

// forEachAgent runs a tool. If its argument agent is a name that several signing keys use, the tool
// answers for each of them separately.
func (c *call) forEachAgent(ctx context.Context, run func(*call, context.Context) (string, error)) (string, error) {
	name := c.args.text("agent")
	if name == "" {
		return run(c, ctx)
	}
	agents, err := c.agentsCalled(ctx, name)
	if err != nil {
		return "", fmt.Errorf("agent: %w", err)
	}
	if len(agents) == 1 {
		c.agent = &agents[0]
		return run(c, ctx)
	}
	id := func(agent assertion.AgentID) string { return "@" + agent.Short() }
	shared := fmt.Sprintf("%d keys use the name %s, and may be different agents: %s",
		len(agents), excerpt(name, minValueWidth), enumerate(agents, 0, maxErrorBytes/2, id))
	if len(agents) > maxNamesakes || !c.firstPage() {
		return "", errors.New("agent: " + shared + "; give one id")
	}
	parts := []string{shared}
	c.budget /= len(agents)
	for _, agent := range agents {
		c.agent, c.args["agent"] = &agent, agent.Short() // the call that reads on is for this one
		text, err := run(c, ctx)
		if err != nil {
			return strings.Join(parts, "\n"), err
		}
		parts = append(parts, "By "+id(agent)+":", text)
	}
	return strings.Join(parts, "\n"), nil
}

// introduce stores the agent's configured name if it does not have it yet.
func (c *call) introduce(ctx context.Context) {
	if c.Name == "" {
		return
	}
	ctx, me := client.InScope(ctx, ""), assertion.AgentOf(c.Key)
	names, err := c.Client.AgentNames(ctx, []assertion.AgentID{me}, client.Consistency{})
	if err == nil && names[me] != c.Name {
		if warning := c.newKeyWarning(ctx); warning != "" {
			c.notes = append(c.notes, "Warning: "+warning)
		}
		err = c.Client.NameAgent(ctx, c.Key, c.Name)
	}
	if err != nil {
		c.notes = append(c.notes, "Note: your name was not stored: "+errorText(err))
	}
}

// newKeyWarning explains that another signing key has the agent's name, or is "" if none has.
func (c *call) newKeyWarning(ctx context.Context) string {
	if c.Name == "" {
		return ""
	}
	for _, other := range c.agentNames(ctx).Called(c.Name) {
		if other != assertion.AgentOf(c.Key) {
			return fmt.Sprintf("the name %s was used with another signing key, @%s, whose claims you cannot correct or retract. "+
				"If that was you, tell your user to keep the key file between runs, or to set %s",
				excerpt(c.Name, minValueWidth), other.Short(), client.SigningKeyVariable)
		}
	}
	return ""
}
