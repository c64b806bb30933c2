package main

import (
	"fmt"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// agentNames are the names that agents have given themselves.
type agentNames map[assertion.AgentID]string

// agentNames looks names up for a table. Where that fails, as it does for a key that is
// restricted to other subjects, the table shows ids alone.
func (a *app) agentNames(cmd *cobra.Command, agents ...assertion.AgentID) agentNames {
	c, err := a.client()
	if err != nil {
		return nil
	}
	defer c.Close()
	names, _ := c.AgentNames(cmd.Context(), agents, client.Consistency{Level: "local"})
	return names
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
	if names[agent] == "" {
		return ""
	}
	return fmt.Sprintf(" %q", shorten(names[agent], 30))
}

// signers names the first signer of a claim and counts the others.
func (names agentNames) signers(all []v1.Signature) string {
	text := all[0].AgentID.Short() + names.after(all[0].AgentID)
	if len(all) > 1 {
		text += fmt.Sprintf(" + %d", len(all)-1)
	}
	return text
}
