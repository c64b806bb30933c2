package mcp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/advice/settling"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

func settleTool() tool {
	return tool{
		name: "settle", summary: "Decide for everyone (admin).", effect: settles, destructive: true,
		example: `{"subject":"Zinc","predicate":"dose","value":"75","reason":"typo"}`,
		params: []param{
			subjectParam, predicateParam, valueParam.optional(),
			{name: "reason", description: "Why, e.g. typo", required: true},
			{name: "reopen", kind: booleanKind, description: "Undo, e.g. true"},
			{name: "evidence", kind: listKind}, {name: "also", kind: listKind}, {name: "deny", kind: listKind}, {name: assertion.MetaValidUntil}, {name: "type"}, budgetParam.unlisted(),
		},
		run: (*call).settle,
	}
}

func (c *call) settle(ctx context.Context) (string, error) {
	evidence, err := c.claimHashes(ctx, c.args, "evidence")
	if err != nil {
		return "", err
	}
	s := &assertion.Settlement{Subject: c.args.text("subject"), Predicate: c.args.text("predicate"), Reason: c.args.text("reason"), Evidence: evidence}
	reopen := argument(c.args, "reopen", false)
	accepted := c.args.list("also")
	if c.args["value"] != nil {
		accepted = append([]string{c.args.text("value")}, accepted...)
	}
	texts := slices.Concat(accepted, c.args.list("deny"))
	if reopen == (len(texts) > 0) {
		return "", errors.New("give either value or reopen")
	}
	done := "reopened"
	for i, text := range texts {
		value, err := c.claimValue(text, c.args.text("type"))
		if err != nil {
			return "", fmt.Errorf("value: %w", err)
		}
		s.SetValues(append(s.Named(), assertion.DecidedValue{Value: value, Denied: i >= len(accepted)}))
		done = "settled"
	}
	if end := c.args.text(assertion.MetaValidUntil); end != "" {
		s.ValidUntil, err = unixtime.ParseDecisionEnd(end, time.Now())
		if err != nil {
			return "", fmt.Errorf("%s: %w", assertion.MetaValidUntil, err)
		}
	}
	doubt, err := c.doubt(ctx, s)
	if err != nil {
		return "", err
	}
	stored, err := c.Client.Settle(ctx, s)
	if err != nil {
		return "", err
	}
	lines := append([]string{done + "; " + c.answerNow(ctx, s.Subject, s.Predicate)}, nameWarnings(stored)...)
	if doubt != "" {
		lines = append(lines, "Warning: "+doubt+". If this was a mistake, settle again or reopen.")
	}
	return strings.Join(lines, "\n  "), nil
}

// doubt says why a decision looks like a mistake. It is stored all the same, as in earlier versions, and
// so a check that fails is left for the write to report. The only error is that its subject is the label of a row.
func (c *call) doubt(ctx context.Context, s *assertion.Settlement) (string, error) {
	if s.Value == nil {
		return "", nil
	}
	now, _ := c.Client.Answer(ctx, client.Query{Subject: s.Subject, Predicate: s.Predicate})
	if now == nil {
		return "", nil
	}
	if (rowlabel.WorthFinding(now, nil) || rowlabel.MayHideRow(now.Answer)) && !c.ExactNames {
		if found, _ := rowlabel.Find(ctx, c.Client, s.Subject, v1.LabelsForWrite); len(found.Rows) > 0 {
			c.notes = nil // they say the same
			return "", errors.New("nothing was stored: " + oneLine(found.Note))
		}
	}
	objection, _ := settling.Objection(ctx, c.Client, s, now)
	caution, _ := settling.Caution(ctx, c.Client, s, now)
	return oneLine(cmp.Or(objection, caution)), nil
}
