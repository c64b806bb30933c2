package mcp

import (
	"context"
	"errors"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func retractTool() tool {
	return tool{
		name: "retract", summary: "Take back your claim, value, message or text.", example: `{"hash":"3f9a1c07be52"}`, effect: signs, destructive: true,
		params: []param{
			hashParam.optional(), subjectParam.optional(), predicateParam.optional(), valueParam.optional(),
			{name: "text", description: "Id, e.g. 3f9a1c07be52d4e8"}, {name: "all", kind: booleanKind, description: "Whole scope, e.g. true"},
			reasonParam, {name: "restore", kind: booleanKind, description: "Undo, e.g. true"}, {name: "type"}, budgetParam.unlisted(),
		},
		run: (*call).retract,
	}
}

func (c *call) retract(ctx context.Context) (string, error) {
	others := c.args["subject"] != nil || c.args["predicate"] != nil || c.args["value"] != nil || c.args["text"] != nil || argument(c.args, "all", false)
	switch {
	case others == (c.args["hash"] != nil):
		return "", errors.New("give either hash, or subject and predicate with an optional value, or text, or all")
	case others:
		return c.forget(ctx)
	}
	h, err := c.hash(ctx, v1.HashOfClaim, c.args.text("hash"))
	if err != nil {
		return "", err
	}
	claim, err := c.ownClaim(ctx, h)
	if err != nil {
		return "", err
	}

	change, done := c.Client.RetractClaim, "retracted "
	if argument(c.args, "restore", false) {
		change, done = c.Client.RestoreClaim, "restored "
	}
	stored, err := change(ctx, c.Key, h, c.args.text("reason"))
	if err != nil {
		return "", err
	}

	if !argument(c.args, "restore", false) {
		c.noteConclusionsFrom(ctx, h)
	}
	if quarantined(&claim.Assertion) {
		return done + hashText(h), nil
	}
	if note := whyNotNote(stored); note != "" {
		c.notes = append(c.notes, note)
	}
	return done + hashText(h) + "; " + c.answerNow(ctx, claim.Subject, claim.Predicate), nil
}

var errNotOwner = errors.New(v1.CodeNotOwner + ": another agent signed this claim")

// ownClaim reads a claim that the agent owns. The cluster lets an admin API key
// withdraw anybody's claim; an agent that was given one in order to settle must not.
func (c *call) ownClaim(ctx context.Context, h assertion.Hash) (*v1.AssertionDetail, error) {
	claim, err := c.Client.Get(ctx, h, client.Consistency{})
	if err != nil {
		return nil, err
	}
	if !c.owns(ctx, &claim.Assertion) {
		return nil, errNotOwner
	}
	return claim, nil
}

// owns is false for a claim that the agent only co-signed later, and true for one of a key that it succeeds.
func (c *call) owns(ctx context.Context, claim *v1.Assertion) bool {
	firstBy := func(key assertion.AgentID) bool {
		return slices.ContainsFunc(claim.Signatures, func(s v1.Signature) bool { return s.AgentID == key && s.LogIndex == claim.Signatures[0].LogIndex })
	}
	me := assertion.AgentOf(c.Key)
	if firstBy(me) {
		return true
	}
	line, _ := c.Client.SigningKeys(ctx, &me, client.Consistency{}) // where the node cannot tell, nothing is inherited
	earlier := line[:slices.IndexFunc(line, func(key v1.SigningKey) bool { return key.AgentID == me })+1]
	return slices.ContainsFunc(earlier, func(key v1.SigningKey) bool { return firstBy(key.AgentID) })
}
