package mcp

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func voteTool() tool {
	return tool{
		name: "vote", summary: "Back a claim you checked.", example: `{"hash":"3f9a1c07be52"}`, effect: signs,
		params: []param{hashParam, {name: "weight", kind: numberKind, description: "0 to 1, e.g. 1"}, budgetParam.unlisted()},
		run:    (*call).vote,
	}
}

func (c *call) vote(ctx context.Context) (string, error) {
	h, err := c.hash(ctx, v1.HashOfClaim, c.args.text("hash"))
	if err != nil {
		return "", err
	}
	claim, err := c.Client.Get(ctx, h, client.Consistency{})
	if err != nil {
		return "", err
	}
	vote := &assertion.Vote{AssertionHash: h, Weight: argument(c.args, "weight", 1.0), Timestamp: now()}
	for _, earlier := range claim.Votes {
		if earlier.AgentID == assertion.AgentOf(c.Key) { // an agent's newest vote counts
			vote.Timestamp = max(vote.Timestamp, earlier.Timestamp+1)
		}
	}
	vote.Sign(c.Key)
	if _, err := c.Client.Vote(ctx, vote); err != nil {
		return "", err
	}
	return fmt.Sprintf("voted %g on %s; ask counts it with the lens votes", vote.Weight, hashText(h)), nil
}
