package mcp

import (
	"context"
	"errors"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func describeTool() tool {
	return tool{
		name: "describe", summary: "All on a subject, or the predicates.",
		example: `{"subject":"Zinc"}`,
		params:  paged(subjectParam.optional(), param{name: "lens"}, asOfParam.unlisted(), knownAtParam.unlisted(), agentParam.unlisted()),
		run:     (*call).describe,
	}
}

func (c *call) describe(ctx context.Context) (string, error) {
	q, err := c.query()
	if err != nil {
		return "", err
	}
	name := q.Subject
	if name == "" || strings.HasSuffix(name, "*") {
		if q.AsOf != nil || q.KnownAt != nil || q.Agent != nil {
			return "", errors.New("as_of, known_at and agent need one subject")
		}
		return c.directory(ctx, name)
	}
	q.Subject = ""
	got, err := c.Client.Describe(ctx, name, q)
	if err != nil {
		return "", err
	}
	p := page{next: got.NextCursor}
	p.say("%s: %s", subjectText(got.Subject, got.Label), count(got.Totals.Answers, "predicate"))
	if len(got.Aliases) > 0 {
		p.say("Also called %s", enumerate(got.Aliases, 0, c.valueWidth(), quote))
	}
	if got.Truncated {
		p.say("Note: too much is known to list it all; narrow it down with search")
	}
	for i := range got.Answers {
		p.rows = append(p.rows, c.answerCell(got.Subject, got.Answers[i].Predicate, &got.Answers[i]))
	}
	for _, subject := range got.Narrower {
		p.add("Narrower: %s", quote(subject))
	}
	for _, r := range got.ReferredBy {
		role := "Value"
		if !r.Holds {
			role = "Losing value"
		}
		p.add("%s of: %s", role, questionText(r.Subject, r.Predicate))
	}
	if len(p.rows) == 0 || len(got.DidYouMean) > 0 {
		p.suggest(got.DidYouMean, callText("search", arguments{"query": name}))
	}
	return c.render(p), nil
}

// directory lists the predicates of all subjects, or of those with a prefix.
func (c *call) directory(ctx context.Context, prefix string) (string, error) {
	got, err := c.Client.Directory(ctx, client.Query{Subject: prefix, Limit: c.from.size, Cursor: c.from.page})
	if err != nil {
		return "", err
	}
	p := page{next: got.NextCursor}
	if got.Truncated {
		p.say("At least %s", count(got.Total, "predicate"))
	} else {
		p.say("%s", count(got.Total, "predicate"))
	}
	if named := c.agentsInScope(ctx, c.agentNames(ctx).Sorted()); prefix == "" && len(named) > 0 {
		agent := func(id assertion.AgentID) string { return c.agentText(ctx, id) }
		p.say("Agents: %s", enumerate(named, 0, c.budget/4, agent))
	}
	for i := range got.Predicates {
		p.add("%s", c.predicateText(&got.Predicates[i]))
	}
	if len(got.DidYouMean) > 0 {
		p.suggest(got.DidYouMean, "")
	}
	return c.render(p), nil
}

func (l layout) predicateText(entry *v1.DirectoryEntry) string {
	notes := []string{count(entry.Subjects, "subject")}
	if d := entry.Description; d != nil {
		if d.Description != "" {
			notes = append(notes, "means "+excerpt(d.Description, l.valueWidth()))
		}
		if d.Unit != "" {
			notes = append(notes, "in "+quote(d.Unit))
		}
		if d.Values == assertion.ValuesMany {
			notes = append(notes, "many values")
		}
		if d.Changes {
			notes = append(notes, "changes, so the newest value holds")
		}
		if d.RivalsWithin != "" {
			notes = append(notes, "statements within "+d.RivalsWithin+" are rivals")
		}
		if len(d.Allow) > 0 {
			notes = append(notes, "allows "+enumerate(d.Allow, 0, l.valueWidth(), quote))
		}
		if d.Ordered {
			notes = append(notes, "ordered from the lowest, so < and > compare them")
		}
		if len(d.Prefer) > 0 {
			notes = append(notes, "prefers "+enumerate(d.Prefer, 0, l.valueWidth(), quote))
		}
		if d.Lens != "" {
			notes = append(notes, "lens "+quote(d.Lens))
		}
		if d.LooseText {
			notes = append(notes, "ignores accents and punctuation")
		}
		if entry.Authority != "" {
			notes = append(notes, "described "+v1.Attribution("", entry.Authority))
		}
	}
	if len(entry.Examples) > 0 {
		example := entry.Examples[0]
		notes = append(notes, "e.g. "+excerpt(example.Subject, minValueWidth)+" = "+excerpt(valueText(example.Value), minValueWidth))
	}
	return fmt.Sprintf("%s (%s)", quote(entry.Name), strings.Join(notes, "; "))
}
