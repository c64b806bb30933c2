package mcp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// defaultLens picks the value with the most support. Search and every status rest on the
// same measure, so two tools never give different answers to one question.
const defaultLens = "skeptic"

const askExample = `{"subject":"Aspirin","predicate":"dose","lens":"recency"}`

func askTool() tool {
	return tool{
		name: "ask", summary: "Answer one question, with the reason and who says what.", example: askExample,
		params: paged(subjectParam, predicateParam,
			param{name: "lens", description: "Default: most support; or e.g. consensus, authority, recency, votes, trust, truth, layered"},
			param{name: "as_of", description: "Past time, e.g. 2026-01-31"},
			param{name: "known_at"}, param{name: "tolerance"}, param{name: "decay"}, param{name: "min_confidence", kind: numberKind},
		),
		run: (*call).ask,
	}
}

func (c *call) ask(ctx context.Context) (string, error) {
	q, err := c.query()
	if err != nil {
		return "", err
	}
	got, err := c.resolve(ctx, q)
	if err != nil {
		return "", err
	}
	p, r := page{next: got.NextCursor}, got.Resolution
	if r.Winner == nil && r.Settled == nil {
		p.say("%s: %s", questionText(q.Subject, q.Predicate), oneLine(r.Explanation.Decision))
		p.suggest(got.DidYouMean, callText("search", arguments{"query": q.Subject + " " + q.Predicate}))
	} else if q.Cursor == "" {
		p.add("%s", c.summaryRow(summarizeResolution(q.Subject, q.Predicate, r)).text)
		p.add("Why (%s): %s", r.Lens, reason(r))
	}
	if q.Cursor == "" {
		if err := c.addClasses(ctx, &p, q); err != nil {
			return "", err
		}
		if len(r.Narrower) > 0 {
			name := func(n v1.NarrowerAnswer) string { return quote(n.Subject) }
			p.add("Narrower subjects with their own answer: %s", enumerate(r.Narrower, 0, c.budget/4, name))
		}
	}
	for i := range got.Assertions {
		p.rows = append(p.rows, c.claimRow(ctx, &got.Assertions[i], false))
	}
	return c.render(p), nil
}

// reason says in a sentence why the winner won. It counts agents as well as sources,
// because one agent with many sources may have made them up.
func reason(r *v1.Resolution) string {
	winner := r.Winner
	if winner == nil {
		return oneLine(r.Explanation.Decision) + "."
	}
	backing := count(winner.Voices, "source") + " read by " + count(winner.Keys, "agent")
	switch {
	case r.Explanation.Many:
		return "these values do not exclude each other; the first rests on " + backing + "."
	case r.Lens == defaultLens && winner.Holds:
		return fmt.Sprintf("%s has %.0f%% of the support, weighted by source class, confidence and age, from %s.",
			excerpt(valueText(winner.Object), minValueWidth), 100*winner.Share, backing)
	}
	return oneLine(r.Explanation.Decision) + "; it rests on " + backing + "."
}

// addClasses adds the answer of each source class if the lens is layered.
func (c *call) addClasses(ctx context.Context, p *page, q client.Query) error {
	if q.Lens != "layered" {
		return nil
	}
	q.Lens, q.Limit = "", 0
	got, err := withinScope(ctx, q, c.Client.Layered)
	if err != nil {
		return err
	}
	for _, tier := range got.Tiers {
		value, _ := c.value(tier.Winner.Object)
		p.add("%s: %s (%d of %s)", tier.SourceClass, value, tier.Winner.Voices, count(tier.Voices, "source"))
	}
	return nil
}

// query collects the arguments that reading tools have in common.
func (c *call) query() (q client.Query, err error) {
	q = client.Query{
		Subject: c.args.text("subject"), Predicate: c.args.text("predicate"), Lens: cmp.Or(strings.ToLower(c.args.text("lens")), defaultLens),
		Tolerance: c.args.text("tolerance"), Decay: c.args.text("decay"), MinConfidence: argument(c.args, "min_confidence", 0.0),
		Limit: c.from.size, Cursor: c.from.page,
	}
	err = q.SetPast(c.args.text("as_of"), c.args.text("known_at"), time.Now())
	return q, err
}

// resolve asks one question. The response has a Resolution.
func (c *call) resolve(ctx context.Context, q client.Query) (*v1.QueryResponse, error) {
	got, err := withinScope(ctx, q, c.Client.Query)
	if err == nil && got.Resolution == nil {
		return nil, errors.New("the node's answer has no resolution")
	}
	return got, err
}

// current is the present answer to a question.
func (c *call) current(ctx context.Context, subject, predicate string) (summary, error) {
	const rivals = 3
	got, err := c.resolve(ctx, client.Query{Subject: subject, Predicate: predicate, Lens: defaultLens, Limit: rivals})
	if err != nil {
		return summary{}, err
	}
	return summarizeResolution(subject, predicate, got.Resolution), nil
}

// withinScope repeats a read without aliases if the API key may not follow them.
func withinScope[T any](ctx context.Context, q client.Query, read func(context.Context, client.Query) (T, error)) (T, error) {
	got, err := read(ctx, q)
	if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Code == v1.CodeOutOfScope && refusal.Field == "aliases" {
		q.NoAliases = true
		return read(ctx, q)
	}
	return got, err
}
