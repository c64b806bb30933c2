package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// agentNames are the names that agents have given themselves.
type agentNames struct{ *client.NamedAgents }

// agentNames looks names up for a table. Where that fails, the table shows ids alone.
func (a *app) agentNames(cmd *cobra.Command, agents ...assertion.AgentID) agentNames {
	c, err := a.client()
	if err != nil || len(agents) == 0 {
		return agentNames{&client.NamedAgents{}}
	}
	defer c.Close()
	want := client.Consistency{Level: "local"}
	names, _ := c.NamedAgents(cmd.Context(), want)
	if names.Truncated {
		names.ByID, _ = c.AgentNames(cmd.Context(), agents, want)
	}
	return agentNames{names}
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
	return assertion.Hash{}, fmt.Errorf("%d keys use the name %.40q; give one of their ids: %s", len(ids), name, shorten(strings.Join(ids, ", "), 500))
}

func signersOf(claims ...v1.Assertion) (agents []assertion.AgentID) {
	for i := range claims {
		for _, signature := range claims[i].Signatures {
			agents = append(agents, signature.AgentID)
		}
	}
	return agents
}

// after is what follows an agent's id: its name in quotes, which cannot pass for an id or
// control the terminal.
func (names agentNames) after(agent assertion.AgentID) string {
	name := names.ByID[agent]
	if name == "" {
		return ""
	}
	text := fmt.Sprintf(" %q", shorten(name, 30))
	if n := len(names.Called(name)); n > 1 {
		text += fmt.Sprintf(" (%d keys use this name)", n)
	}
	return text
}

// signers names the first signer of a claim and counts the others.
func (names agentNames) signers(all []v1.Signature) string {
	text := all[0].AgentID.Short() + names.after(all[0].AgentID)
	if len(all) > 1 {
		text += fmt.Sprintf(" + %d", len(all)-1)
	}
	return text
}
