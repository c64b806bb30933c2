package mcp

import (
	"context"

	"github.com/stemedb/stemedb/client"
)

func conflictsTool() tool {
	return tool{
		name: "conflicts", summary: "Questions on which sources disagree.", example: `{"subject":"Asp*"}`,
		params: paged(prefixParam),
		run:    (*call).conflicts,
	}
}

func (c *call) conflicts(ctx context.Context) (string, error) {
	subject := c.args.text("subject")
	if subject == "" {
		if text, err := c.rankedConflicts(ctx); !outOfScope(err) {
			return text, err
		}
	}
	// The ranking covers all subjects. For some of them, search has the same questions.
	return c.listHits(ctx, client.Search{Subject: subject, Status: []string{"Contested", "Agreed"}, Limit: c.from.size, Cursor: c.from.page})
}

func (c *call) rankedConflicts(ctx context.Context) (string, error) {
	got, err := c.Client.Conflicts(ctx, client.Query{Limit: c.from.size, Cursor: c.from.page})
	if err != nil {
		return "", err
	}
	p := page{next: got.NextCursor, rows: make([]row, len(got.Questions))}
	// Rivals and decisions take a request per question, so fill only the rows that can be shown.
	for i, used := c.from.skip, 0; i < len(p.rows) && used <= c.budget; i++ {
		answer, err := c.current(ctx, got.Questions[i].Subject, got.Questions[i].Predicate)
		if err != nil {
			return "", err
		}
		p.rows[i] = c.summaryRow(answer)
		used += len(p.rows[i].text)
	}
	if len(p.rows) == 0 && p.next == "" {
		p.say("No question is contested.")
	}
	return c.render(p), nil
}
