package mcp

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func conflictsTool() tool {
	return tool{
		name: "conflicts", summary: "Disputes, most dissent first.", example: `{}`,
		params: paged(prefixParam, predicateParam.optional(), sourceParam.optional(),
			param{name: "settled", kind: booleanKind, description: "Settled too, e.g. false"},
			param{name: "outvoted", kind: booleanKind}),
		run: (*call).conflicts,
	}
}

func (c *call) conflicts(ctx context.Context) (string, error) {
	q, err := c.query()
	if err != nil {
		return "", err
	}
	q.Sort, q.OmitSettled = v1.SortByDissent, !argument(c.args, "settled", true)
	q.Outvoted = argument(c.args, "outvoted", false)
	if q.Source, err = c.source(ctx); err != nil {
		return "", err
	}
	got, err := c.Client.Conflicts(ctx, q)
	if err != nil {
		return "", err
	}
	p, noun := page{next: got.NextCursor}, "dispute"
	if q.OmitSettled {
		noun = "open dispute"
	}
	p.say("%s", count(got.Total, noun))
	for _, question := range got.Questions {
		p.rows = append(p.rows, c.labelledRow(question.Subject, question.Label, question.Predicate, question.Answer))
	}
	return c.render(p), nil
}
