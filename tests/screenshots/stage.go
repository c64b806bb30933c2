package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/example"
)

func (o options) stageCorpus(ctx context.Context, node, keys string) error {
	ingest := exec.CommandContext(ctx, filepath.Join(o.bin, "pharma-ingest"), "--api-url", node, "--keyring", keys, "--with-conflicts")
	if output, err := ingest.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, output)
	}
	return nil
}

func stageExample(ctx context.Context, node, _ string) error {
	c, err := client.New([]string{node})
	if err != nil {
		return err
	}
	defer c.Close()
	if err := example.Load(ctx, c, uint64(time.Now().Unix())); err != nil {
		return err
	}
	_, err = c.Settle(ctx, &assertion.Settlement{
		Subject: "Kestrel Bay", Predicate: "founded", Value: new(assertion.Number(1555)), By: "Archive", Reason: "The charter is dated 1555.",
	})
	return err
}

// stageMemory stores what an agent has learnt over a few days.
func stageMemory(ctx context.Context, node, _ string) error {
	c, err := client.New([]string{node})
	if err != nil {
		return err
	}
	defer c.Close()
	key, err := client.GenerateKey()
	if err != nil {
		return err
	}
	agent, now := assertion.AgentOf(key), uint64(time.Now().Unix())
	self := client.AgentSubjectPrefix + agent.String()
	name, err := client.NewClaim(self, client.AgentNamePredicate, assertion.Text("Travel planner")).Source(self, assertion.Anecdotal).Sign(key)
	if err != nil {
		return err
	}
	claims := []*assertion.Assertion{name}
	for daysAgo, told := range [][2]string{
		{"chat with Mara", "Mara wants a quiet room on a high floor, away from the lift."},
		{"booking confirmation", "The ferry to Gullhaven leaves at 9:40 on Friday. Check-in closes half an hour earlier."},
		{"chat with Jon", "Jon is allergic to shellfish, and would rather not eat late."},
		{"company travel policy", "Hotels may cost up to 180 euros a night. Journeys under five hours are made by train."},
		{"chat with Mara", "Mara has moved to Porto, so her trips now start there."},
		{"chat with Jon", "Jon's passport expires in March."},
	} {
		text, err := c.PrepareText(ctx, v1.TextRequest{
			AgentID: agent, Source: told[0], Messages: []v1.TextMessage{{Text: told[1]}}, Timestamp: new(now - uint64(daysAgo)*86400),
		})
		if err != nil {
			return err
		}
		text.Passages[0].Sign(key, now)
		claims = append(claims, &text.Passages[0])
	}
	_, err = c.AssertBatch(ctx, claims)
	return err
}
