package shell

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// AgentNames are the names that agents have given themselves.
type AgentNames struct{ *client.NamedAgents }

// AgentNames looks names up for a table. Where that fails, the table shows ids alone.
func (a *App) AgentNames(cmd *cobra.Command, agents ...assertion.AgentID) AgentNames {
	c, err := a.Client()
	if err != nil || len(agents) == 0 {
		return AgentNames{&client.NamedAgents{}}
	}
	defer c.Close()
	want := client.Consistency{Level: "local"}
	names, _ := c.NamedAgents(cmd.Context(), want)
	if names.Truncated {
		names.ByID, _ = c.AgentNames(cmd.Context(), agents, want)
	}
	return AgentNames{names}
}

// agentCalled finds the one agent with a name. If there is none, it returns notAnID.
func agentCalled(ctx context.Context, c *client.Client, name string, want client.Consistency, notAnID error) (assertion.Hash, error) {
	names, _ := c.NamedAgents(ctx, want)
	var ids []string
	for _, agent := range names.Called(name) {
		ids = append(ids, agent.Short())
	}
	switch len(ids) {
	case 0:
		return assertion.Hash{}, fmt.Errorf("%w, and no agent has that name", notAnID)
	case 1:
		return assertion.Hash(names.Called(name)[0]), nil
	}
	return assertion.Hash{}, fmt.Errorf("%d keys use the name %.40q; give one of their ids: %s", len(ids), name, Shorten(strings.Join(ids, ", "), 500))
}

func SignersOf(claims ...v1.Assertion) (agents []assertion.AgentID) {
	for i := range claims {
		for _, signature := range claims[i].Signatures {
			agents = append(agents, signature.AgentID)
		}
	}
	return agents
}

// After is what follows an agent's id: its name in quotes, which cannot pass for an id or
// control the terminal.
func (names AgentNames) After(agent assertion.AgentID) string {
	name := names.ByID[agent]
	if name == "" {
		return ""
	}
	text := fmt.Sprintf(" %q", Shorten(name, 30))
	if n := len(names.Called(name)); n > 1 {
		text += fmt.Sprintf(" (%d keys use this name)", n)
	}
	return text
}

// Signers names the first signer of a claim and counts the others.
func (names AgentNames) Signers(all []v1.Signature) string {
	return names.FirstOf(SignersOf(v1.Assertion{Signatures: all}))
}

// FirstOf names the first of some agents and counts the others.
func (names AgentNames) FirstOf(all []assertion.AgentID) string {
	if len(all) == 0 {
		return ""
	}
	text := all[0].Short() + names.After(all[0])
	if len(all) > 1 {
		text += fmt.Sprintf(" + %d", len(all)-1)
	}
	return text
}
