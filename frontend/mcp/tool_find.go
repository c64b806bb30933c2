package mcp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func findTool() tool {
	return tool{
		name: "find", summary: "Subjects meeting all conditions.",
		example: `{"where":["price<20"]}`,
		params: paged(
			param{name: "where", kind: listKind, description: ": != < <= > >= ~ (contains), e.g. p:[A,B], !p (no p), ref.p"},
			param{name: "sort", description: "Highest first, e.g. -price"},
			param{name: "by", description: "Count by, e.g. class"},
			param{name: "show", kind: listKind}, prefixParam.unlisted(), param{name: "lens"}, param{name: "as_of"}, param{name: "known_at"},
			heldSinceParam, agentParam.unlisted(), param{name: "strict", kind: booleanKind},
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
	find.Lenient = !argument(c.args, "strict", true)
	if err := c.adoptInFind(ctx, &find); err != nil {
		return "", err
	}
	if by := c.args.text("by"); by != "" {
		return c.countGroups(ctx, find, by)
	}

	find.Since = argument(c.args, "since", false)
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

// countGroups counts the subjects and the verdicts of their answers, for each value of a predicate.
func (c *call) countGroups(ctx context.Context, find client.FindQuery, by string) (string, error) {
	if find.Sort != "" || find.AsOf != nil || find.Agent != nil {
		return "", errors.New("by takes no sort, as_of or agent; the largest group comes first")
	}

	name := &client.Names{Predicate: by}
	if err := c.adopt(ctx, reads, name); err != nil {
		return "", err
	}

	got, err := c.Client.TableVerdicts(ctx, client.TableQuery{FindQuery: find}, name.Predicate)
	if err != nil {
		return "", err
	}

	p := page{next: got.NextCursor}
	p.say("%s in %s", count(got.Entities, "subject"), count(got.GroupCount, "group"))
	for _, note := range got.Notes {
		p.say("Note: %s", oneLine(note))
	}
	for _, group := range got.Groups {
		p.add("%s: %s (%s)", excerpt(group.Name(), c.valueWidth()), count(group.Entities, "subject"), countsText(group.Counts))
	}
	return c.render(p), nil
}

func countsText(c v1.VerdictCounts) string {
	verdicts := []string{v1.VerdictConfirmed, v1.VerdictSingleSource, v1.VerdictLeading, v1.VerdictDisputed, v1.VerdictTied, v1.VerdictSettled, v1.VerdictChallenged}
	parts := []string{count(c.Total, "answer")}
	for i, n := range []int{c.Confirmed, c.SingleSource, c.Leading, c.Disputed, c.Tied, c.Settled, c.Challenged} {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, verdicts[i]))
		}
	}
	return strings.Join(parts, "; ")
}
