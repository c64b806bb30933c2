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
	"github.com/stemedb/stemedb/frontend/console/example"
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

// told is a message of a user, the assistant's reply, and the claims that a model finds in the message.
type told struct {
	user          string
	daysAgo       uint64
	said, replied string
	claims        string
}

var chats = []told{
	{"jon", 9, "I would rather not eat late.", "Noted.", `[{"subject":"Jon","predicate":"dinner","value":"early","quote":"rather not eat late"}]`},
	{"mara", 8, "I live in Graz, and I am allergic to nuts.", "Understood.", `[
		{"subject":"Mara","predicate":"lives_in","value":"Graz","quote":"I live in Graz"},
		{"subject":"Mara","predicate":"allergic_to","value":"nuts","quote":"allergic to nuts"}]`},
	{"mara", 5, "Book me a quiet room on a high floor. My passport expires in March.", "I will look for one.", `[
		{"subject":"Mara","predicate":"preferred_room","value":"quiet, on a high floor","quote":"a quiet room on a high floor"},
		{"subject":"Mara","predicate":"passport_expires","value":"March","quote":"passport expires in March"}]`},
	{"mara", 2, "My sister Ines comes along. She is vegetarian.", "I will tell the hotel.", `[
		{"subject":"Ines","predicate":"diet","value":"vegetarian","quote":"She is vegetarian"}]`},
	{"mara", 0, "I have moved to Porto.", "Your trips now start there.", `[
		{"subject":"Mara","predicate":"lives_in","value":"Porto","action":"update","quote":"moved to Porto"}]`},
}

// stageMemory stores what an agent has learnt from two users over a few days.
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
	if err := c.NameAgent(ctx, key, "Travel planner"); err != nil {
		return err
	}
	for _, turn := range chats {
		if err := turn.store(client.InScope(ctx, turn.user+"/"), c, key); err != nil {
			return err
		}
	}
	return nil
}

func (t told) store(ctx context.Context, c *client.Client, key assertion.PrivateKey) error {
	agent, now := assertion.AgentOf(key), uint64(time.Now().Unix())
	history := []any{[]string{"user", t.said}, []string{"assistant", t.replied}}
	text, err := c.PrepareText(ctx, v1.TextRequest{AgentID: agent, Source: "chat", Conversation: "trip", Append: true, History: history, Timestamp: new(now - t.daysAgo*86400)})
	if err != nil {
		return err
	}
	for i := range text.Passages {
		text.Passages[i].Sign(key, now)
		if _, err := c.Assert(ctx, &text.Passages[i]); err != nil {
			return err
		}
	}
	found, err := c.Extract(ctx, v1.ExtractRequest{AgentID: agent, Passages: text.Parts[0], Reply: &t.claims})
	if err != nil {
		return err
	}
	for _, claim := range found.Claims {
		claim.Assertion.Sign(key, now)
		replaced, err := client.SupersedeBy(key, &claim.Assertion, "", claim.Replaces...)
		if err != nil {
			return err
		}
		if _, err := c.Correct(ctx, &claim.Assertion, replaced...); err != nil {
			return err
		}
	}
	return nil
}
