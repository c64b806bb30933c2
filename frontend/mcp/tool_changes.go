package mcp

import (
	"cmp"
	"context"
	"errors"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/presentation/eventtext"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

func changesTool() tool {
	return tool{
		name: "changes", summary: "What changed.", example: `{"since":"8h"}`,
		params: paged(
			param{name: "since", description: "Age or time, e.g. 2026-01-31"},
			prefixParam, param{name: "predicate"}, param{name: "lens"},
			param{name: "answers_only", kind: booleanKind, description: "Changed answers, e.g. true"}, agentParam.unlisted(),
			param{name: "steps", kind: booleanKind, description: "Timeline, e.g. true"},
		),
		run: (*call).changes,
	}
}

func (c *call) changes(ctx context.Context) (string, error) {
	q, err := c.query()
	if err != nil {
		return "", err
	}
	q.OnlyChanged = argument(c.args, "answers_only", false)
	since, err := c.args.instant("since")
	if err != nil {
		return "", err
	}
	if since != nil {
		c.args["since"] = timeText(*since) // an age would mean another time on the next page
	}
	if argument(c.args, "steps", false) {
		return c.steps(ctx, q, *cmp.Or(since, new(uint64)))
	}
	if since == nil {
		return "", errors.New("since is missing")
	}

	got, err := c.Client.Changes(ctx, q, *since)
	if err != nil {
		return "", err
	}
	p := page{next: got.NextCursor}
	heading := "Nothing changed"
	if len(got.Questions) > 0 || p.next != "" {
		heading = "Changes"
	} else if q.OnlyChanged {
		heading = "No answer changed"
	}
	p.say("%s from %s to %s", heading, timeText(got.From), timeText(got.To))
	if got.Expired {
		p.say("Note: some history has expired, so changes may be missing; give a later time")
	} else if got.Truncated {
		p.say("Note: too much to compare it all; give a subject or a later time")
	}
	for i := range got.Questions {
		change := &got.Questions[i]
		notes := c.changeNotes(change)
		if len(change.Added) > 0 {
			notes = append(notes, "by "+c.signersText(ctx, change.Added...))
		}
		p.rows = append(p.rows, c.labelledRow(change.Subject, change.Label, change.Predicate, change.After.Answer, notes...))
	}
	if len(got.DidYouMean) > 0 {
		p.suggest(got.DidYouMean, "")
	}
	return c.render(p), nil
}

// steps lists the answers that one question has had, newest first.
func (c *call) steps(ctx context.Context, q client.Query, since uint64) (string, error) {
	got, err := c.Client.TimelineSince(ctx, q, since)
	if err != nil {
		return "", err
	}

	p := page{next: got.NextCursor}
	if len(got.Steps) == 0 && p.next == "" {
		p.say("The answer has not changed")
	} else {
		p.say("Answers, newest first")
	}
	if got.Truncated {
		p.say("Note: the question has too many claims to follow them all")
	}

	for i := range got.Steps {
		step := &got.Steps[i]
		notes := []string{"changed by " + excerpt(eventtext.Cause(step), c.valueWidth())}
		for _, e := range step.Events {
			if e.Assertion != nil {
				notes = append(notes, warnings(e.Assertion.Findings)...)
			}
		}

		r := c.answerCell(q.Subject, q.Predicate, &step.Answer, notes...)
		r.text = timeText(step.At) + " | " + r.text
		p.rows = append(p.rows, r)
	}
	if len(got.DidYouMean) > 0 {
		p.suggest(got.DidYouMean, "")
	}
	return c.render(p), nil
}

// changeNotes say how the answer differs from the earlier one, and which claims came and went.
func (l layout) changeNotes(change *v1.QuestionDiff) (notes []string) {
	before, after := change.Before.Answer, change.After.Answer
	switch {
	case before == nil || after == nil:
		return nil
	case change.Successor != "":
		notes = append(notes, "merged into "+excerpt(change.Successor, assertion.MaxNameBytes))
	case before.HistoryExpired != nil:
		return []string{"the earlier answer has expired"}
	case before.Verdict == v1.VerdictNone:
		notes = append(notes, "new")
	case len(after.Previously) > 0 && after.Previously[0].Text == before.Text: // the answer says so
	case before.Text != after.Text:
		notes = append(notes, "was "+shownText(before, l.valueWidth(), l.words))
	case before.Verdict != after.Verdict:
		notes = append(notes, "was "+before.Verdict)
	}
	if before.Settled != nil && after.Settled == nil {
		notes = append(notes, reopenedNote(before.Settled))
	}
	value := func(claim v1.Assertion) string { return excerpt(valueText(claim.Object), l.valueWidth()) }
	if len(change.Added) > 0 && (before.Text == after.Text || after.Values > 1) {
		notes = append(notes, "stated "+enumerate(change.Added, 0, l.valueWidth(), value))
	}
	if len(change.Removed) > 0 {
		notes = append(notes, count(len(change.Removed), "claim")+" withdrawn")
	}
	for _, claim := range slices.Concat(change.Added, change.Removed) {
		notes = append(notes, warnings(claim.Findings)...)
	}
	return slices.Concat(notes, warnings(before.Findings))
}

// reopenedNote tells of a decision that is gone. If it had an end, nobody need have reopened the question.
func reopenedNote(gone *v1.Settled) string {
	if gone.ValidUntil == 0 {
		return "reopened"
	}
	return "open again, was settled" + unixtime.Until(gone.ValidUntil)
}
