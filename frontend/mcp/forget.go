package mcp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// forget is the tool retract for a value, a question, a text or the whole scope.
func (c *call) forget(ctx context.Context) (string, error) {
	req := v1.ForgetRequest{AgentID: assertion.AgentOf(c.Key), Subject: c.args.text("subject"), Predicate: c.args.text("predicate"),
		Text: c.args.text("text"), All: argument(c.args, "all", false)}
	switch {
	case argument(c.args, "restore", false):
		return "", errors.New("restore needs the hash of one claim")
	case req.All && c.Prefix == "":
		return "", errors.New("all: this server has no scope; retract questions or texts one by one")
	case strings.HasSuffix(req.Subject, "*"):
		return "", errors.New("subject: give one name, not a prefix")
	case c.args["value"] != nil:
		value, err := c.claimValue(c.args.text("value"), c.args.text("type"))
		if err != nil {
			return "", fmt.Errorf("value: %w", err)
		}
		req.Value = &value
	}
	var all v1.ForgetResponse
	for more := true; more; more = req.Cursor != "" {
		page, err := c.Client.PrepareForget(ctx, req)
		if err != nil {
			return "", err
		}
		req.Cursor = page.NextCursor
		all.Claims, all.Others, all.Texts = append(all.Claims, page.Claims...), append(all.Others, page.Others...), append(all.Texts, page.Texts...)
		all.Restores, all.Resumed = append(all.Restores, page.Restores...), append(all.Resumed, page.Resumed...)
	}
	if err := c.bringBack(ctx, &all); err != nil {
		return "", err
	}
	for i, h := range all.Claims {
		if _, err := c.setStanding(ctx, h, assertion.Retracts); err != nil {
			return fmt.Sprintf("retracted %d of %s; the same call retracts the rest", i, count(len(all.Claims), "claim")), err
		}
	}
	return c.forgotten(ctx, req, &all), nil
}

// bringBack makes the claims count again that a forgotten text had outdated.
func (c *call) bringBack(ctx context.Context, plan *v1.ForgetResponse) error {
	var back []assertion.Hash
	for i, h := range plan.Restores {
		if slices.Contains(plan.Restores[:i], h) {
			continue
		}
		_, err := c.setStanding(ctx, h, assertion.Restores)
		if err == nil {
			back = append(back, h)
		} else if refusal, ok := errors.AsType[*client.Error](err); !ok || refusal.Code != v1.CodeNotOwner { // what an administrator has withdrawn stays so
			return err
		}
	}
	for _, each := range plan.Resumed {
		if h := each.Assertion.ContentHash(); !slices.Contains(back, h) {
			if _, err := c.store(ctx, draft{claim: &each.Assertion, corrects: each.Replaces}); err != nil {
				return err
			}
			back = append(back, h)
		}
	}
	if len(back) > 0 {
		c.notes = append(c.notes, "Note: what the text had updated counts again: "+enumerate(back, 0, c.budget/8, hashText))
	}
	return nil
}

// forgotten says what went, and what is left.
func (c *call) forgotten(ctx context.Context, req v1.ForgetRequest, got *v1.ForgetResponse) string {
	lines := []string{"retracted nothing: you have no such claim"}
	if len(got.Claims) > 0 {
		lines[0] = "retracted " + count(len(got.Claims), "claim") + ": " + enumerate(got.Claims, 0, c.budget/8, hashText)
	}
	if req.Subject != "" {
		lines[0] += "; " + c.answerNow(ctx, req.Subject, req.Predicate)
	}
	if len(got.Others) > 0 {
		lines = append(lines, "Still stated: "+enumerate(got.Others, 0, c.budget/2, func(o v1.StillStated) string {
			value := excerpt(valueText(o.Object), minValueWidth)
			if o.Denies {
				value = "not " + value
			}
			if o.AgentID == (assertion.AgentID{}) {
				return fmt.Sprintf("%s = %s (settled; an administrator can reopen it)", questionText(o.Subject, o.Predicate), value)
			}
			return fmt.Sprintf("%s = %s (from %s; by %s)", questionText(o.Subject, o.Predicate), value, excerpt(o.Source, minValueWidth), c.agentText(ctx, o.AgentID))
		}))
	}
	slices.Sort(got.Texts)
	if len(got.Texts) > 0 {
		retract := func(id string) string { return callText("retract", arguments{"text": id}) }
		lines = append(lines, "A stored text still says it; to forget that whole text or conversation too: "+enumerate(slices.Compact(got.Texts), 0, c.budget/4, retract))
	}
	return strings.Join(lines, "\n")
}
