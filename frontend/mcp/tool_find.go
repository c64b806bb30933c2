package mcp

import (
	"cmp"
	"context"

	"github.com/stemedb/stemedb/client"
)

func findTool() tool {
	return tool{
		name: "find", summary: "Subjects that meet all conditions.",
		example: `{"where":["price<20"]}`,
		params: paged(
			param{name: "where", kind: listKind, description: "With : != < <= > >= ~ (contains), p:[A, B], !p (lacks)"},
			param{name: "sort", description: "Lowest first, or highest: e.g. -price"},
			param{name: "show", kind: listKind}, prefixParam.unlisted(), param{name: "lens"}, param{name: "as_of"}, param{name: "known_at"},
			agentParam.unlisted(),
		),
		run: (*call).find,
	}
}

func (c *call) find(ctx context.Context) (string, error) {
	q, err := c.query()
	if err != nil {
		return "", err
	}
	find := client.FindQuery{Where: c.args.list("where"), Sort: c.args.text("sort"), Show: c.args.list("show"), Query: q}
	if err := c.adoptInFind(ctx, &find); err != nil {
		return "", err
	}
	got, err := c.Client.Find(ctx, find)
	if err != nil {
		return "", err
	}
	p := page{next: got.NextCursor}
	if !got.Truncated {
		p.say("%s", count(got.Total, "subject"))
	} else {
		p.say("%s so far", count(got.Total, "subject"))
		p.say("Note: truncated after %d candidates, others may match or rank first; add a condition", got.Candidates)
	}
	for _, note := range got.Notes {
		p.say("Note: %s", oneLine(note))
	}
	for _, match := range got.Matches {
		line := row{text: subjectText(match.Subject, match.Label)}
		for i := range match.Answers {
			share := layout{budget: c.budget / len(match.Answers)}
			cell := share.answerCell(match.Subject, match.Answers[i].Predicate, &match.Answers[i])
			line = row{text: line.text + " | " + cell.text, readOn: cmp.Or(line.readOn, cell.readOn)}
		}
		p.rows = append(p.rows, line)
	}
	if got.Total == 0 || len(got.DidYouMean) > 0 {
		p.suggest(got.DidYouMean, "describe {} lists the predicates with examples")
	}
	return c.render(p), nil
}
