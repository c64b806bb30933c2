package mcp

import (
	"context"
	"errors"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/memory/forgetting"
)

// forget is the tool retract for a value, a question, a message, a text or the whole scope.
func (c *call) forget(ctx context.Context) (string, error) {
	req := v1.ForgetRequest{AgentID: assertion.AgentOf(c.Key), Subject: c.args.text("subject"), Predicate: c.args.text("predicate"),
		Text: c.args.text("text"), All: argument(c.args, "all", false)}
	switch {
	case argument(c.args, "restore", false):
		return "", errors.New("restore needs the hash of one claim")
	case req.All && c.Prefix == "":
		return "", errors.New("all: this server has no scope; retract questions or texts one by one")
	case c.args["value"] != nil:
		value, err := c.claimValue(c.args.text("value"), c.args.text("type"))
		if err != nil {
			return "", fmt.Errorf("value: %w", err)
		}
		req.Value = &value
	}
	plan, err := forgetting.Prepare(ctx, c.Client, c.Prefix, req)
	if err != nil {
		return "", err
	}
	done, err := plan.CarryOut(ctx, c.Client, c.Key, c.args.text("reason"))
	if len(done.Restored) > 0 {
		c.notes = append(c.notes, "Note: what the text had updated counts again: "+enumerate(done.Restored, 0, c.budget/8, hashText))
	}
	if err != nil {
		return fmt.Sprintf("retracted %d of %s; the same call retracts the rest", done.Retracted, count(len(plan.Claims), "claim")), err
	}
	c.noteConclusions(plan.Conclusions, plan.ConclusionsTruncated)
	return c.forgotten(ctx, req, plan), c.checkForgotten(ctx, plan.Others)
}

// forgotten says what went, and what is left.
func (c *call) forgotten(ctx context.Context, req v1.ForgetRequest, got *forgetting.Plan) string {
	lines := []string{"retracted nothing: you have no such claim"}
	if len(got.Claims) > 0 {
		lines[0] = "retracted " + count(len(got.Claims), "claim") + ": " + enumerate(got.Claims, 0, c.budget/8, hashText)
	}
	if req.Subject != "" && !assertion.IsPassage(req.Predicate) {
		lines[0] += "; " + c.answerNow(ctx, req.Subject, req.Predicate)
	}
	if len(got.Others) > 0 {
		lines = append(lines, "Still stated: "+enumerate(got.Others, 0, c.budget/2, func(o v1.StillStated) string {
			if o.AgentID == (assertion.AgentID{}) {
				return statedText(o) + " (settled; an administrator can reopen it)"
			}
			return fmt.Sprintf("%s (from %s; by %s)", statedText(o), excerpt(o.Source, minValueWidth), c.agentText(ctx, o.AgentID))
		}))
	}
	if len(got.Texts) > 0 {
		retract := func(id string) string { return callText("retract", arguments{"text": id}) }
		lines = append(lines, "A stored text still says it; to forget that whole text or conversation too: "+enumerate(got.Texts, 0, c.budget/4, retract))
	}
	return strings.Join(lines, "\n")
}

func statedText(s v1.StillStated) string {
	value := excerpt(valueText(s.Object), minValueWidth)
	if s.Denies {
		value = "not " + value
	}
	return questionText(s.Subject, s.Predicate) + " = " + value
}
