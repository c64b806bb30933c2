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
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/lens/literal"
)

func searchTool() tool {
	return tool{
		name: "search", summary: "Start here: search by words.",
		example: `{"query":"zinc dose"}`,
		params: paged(
			param{name: "query", description: "Words, e.g. zinc dose", prose: true}, prefixParam,
			param{name: "source", description: "What rests on it, e.g. FDA"},
			agentParam,
			param{name: "predicate"}, param{name: "source_class"}, param{name: "since"}, param{name: "until"}, param{name: "time"}, param{name: "status", kind: listKind},
			param{name: "context", kind: booleanKind},
		),
		run: (*call).search,
	}
}

func (c *call) search(ctx context.Context) (string, error) {
	s, err := c.searchRequest(ctx)
	if err != nil {
		return "", err
	}
	// Whoever names only a source or an agent wants what it says, not the value that won.
	if (s.Source != nil || s.Agent != nil) && s.Text == "" && s.Since == nil && s.Until == nil && s.Status == nil {
		return c.listClaims(ctx, s)
	}
	if c.wantsContext(s) {
		return c.giveContext(ctx, s)
	}
	return c.listHits(ctx, s)
}

func (c *call) searchRequest(ctx context.Context) (s client.Search, err error) {
	s = client.Search{
		Text: strings.ReplaceAll(c.args.text("query"), "\x00", " "), Subject: c.args.text("subject"), Predicate: c.args.text("predicate"),
		Status: c.args.list("status"), Limit: c.from.size, Cursor: c.from.page,
	}
	if s.Source, err = c.source(ctx); err != nil {
		return s, err
	}
	s.Agent = c.agent
	if name := c.args.text("source_class"); name != "" {
		class, err := literal.Class(name)
		if err != nil {
			return s, err
		}
		s.SourceClass = &class
	}
	s.Stated = c.args.text("time") == "stated"
	if !slices.Contains([]string{"", "stored", "stated"}, c.args.text("time")) {
		return s, errors.New("time: give stored or stated, which says what since and until bound")
	}
	if s.Since, err = c.searchBound("since", func(span unixtime.Span) (uint64, error) { return span.Start(), nil }); err != nil {
		return s, err
	}
	s.Until, err = c.searchBound("until", unixtime.Span.AsOf)
	return s, err
}

// searchBound reads an end of the period to search in, as the node does. It is nil if it was left out.
func (c *call) searchBound(name string, choose func(unixtime.Span) (uint64, error)) (*uint64, error) {
	if c.args.text(name) == "" {
		return nil, nil
	}
	at, err := unixtime.Read(c.args.text(name), time.Now(), choose)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	c.args[name] = timeText(at) // the next page must have the same filter
	return &at, nil
}

func (c *call) listClaims(ctx context.Context, s client.Search) (string, error) {
	got, err := c.Client.Query(ctx, client.Query{
		Subject: s.Subject, Predicate: s.Predicate, Source: s.Source, SourceName: c.args.text("source"), Agent: s.Agent, SourceClass: s.SourceClass,
		Limit: s.Limit, Cursor: s.Cursor,
	})
	if err != nil {
		return "", err
	}
	p := page{next: got.NextCursor}
	for i := range got.Assertions {
		p.rows = append(p.rows, c.claimRow(ctx, &got.Assertions[i], true))
	}
	if s.Source != nil && p.next == "" {
		if err := c.addConclusionsOf(ctx, &p, s); err != nil {
			return "", err
		}
	}
	if len(p.rows) == 0 && p.next == "" {
		p.say("No claims. Filters take exact names.")
		for _, name := range c.similarSources(ctx, c.args.text("source")) {
			p.add("Did you mean: %s", quote(name))
		}
		p.suggest(got.DidYouMean, "search with query instead; ask shows the sources and signers of a hit")
	}
	return c.render(p), nil
}

// similarSources returns a few source names, those that share most words with name first.
func (c *call) similarSources(ctx context.Context, name string) (names []string) {
	if name == "" {
		return nil
	}
	got, err := c.Client.Search(ctx, client.Search{Text: name})
	if err != nil {
		return nil // the answer is right without suggestions
	}
	var matches []v1.SearchMatch
	for _, hit := range got.Hits {
		matches = append(matches, hit.Matched...)
	}
	slices.SortStableFunc(matches, func(a, b v1.SearchMatch) int { return len(b.Words) - len(a.Words) })
	for _, match := range matches {
		if match.Field == "source" && match.Text != name && !slices.Contains(names, match.Text) {
			names = append(names, match.Text)
		}
	}
	return names[:min(len(names), 3)]
}

func (c *call) listHits(ctx context.Context, s client.Search) (string, error) {
	s.Recall = true
	got, err := c.Client.Search(ctx, s)
	if err != nil {
		return "", err
	}
	if len(s.Text) > c.budget/4 { // the call that reads on must not repeat a whole message
		c.args["query"] = "<the same query>"
	}
	p := page{next: got.NextCursor}
	if got.Truncated {
		p.say("Up to %s", count(got.Total, "hit"))
	} else {
		p.say("%s", count(got.Total, "hit"))
	}
	if len(got.Unmatched) > 0 {
		p.say("No match for: %s", enumerate(got.Unmatched, 0, c.valueWidth(), quote))
	}
	for _, warning := range got.Warnings {
		p.say("Note: %s", oneLine(warning))
	}
	for i := range got.Hits {
		p.rows = append(p.rows, c.hitRow(&got.Hits[i]))
	}
	if got.Total == 0 {
		p.add("Next: describe {} lists what is stored")
	}
	return c.render(p), nil
}

// drawnNotes give the current answers to the claims that were drawn from a passage.
func (l layout) drawnNotes(drawn []v1.Drawn) (notes []string) {
	for i := range drawn {
		a := &drawn[i].Answer
		notes = append(notes, drawn[i].Label()+": "+l.answerRow(a.Subject, a.Predicate, a).text)
	}
	return notes
}

// hitRow says why a question matched only where its answer does not show that.
func (l layout) hitRow(hit *v1.SearchHit) row {
	notes := warnings(hit.Findings) // the matched text may be of a value that the answer does not list
	if hit.Newest > 0 {
		notes = append([]string{dateText(hit.Newest)}, notes...)
	}
	if hit.Alone || assertion.IsPassage(hit.Predicate) {
		l.budget = l.budget * 5 / 2 // the one value is the result, so it may take a quarter of the page
	}
	notes = append(notes, l.drawnNotes(hit.Drawn)...)
	for _, reply := range hit.Reply {
		said := slices.Concat([]string{reply.Answer.Verdict}, warnings(reply.Answer.Findings), l.drawnNotes(reply.Drawn))
		notes = append(notes, "reply: "+excerpt(reply.Answer.Text, l.valueWidth())+" ("+strings.Join(said, "; ")+")")
	}
	subject := cmp.Or(hit.RowKey, hit.Subject)
	r := l.labelledRow(subject, hit.Label, hit.Predicate, hit.Answer, notes...)
	line := strings.ToLower(r.text)
	unseen := func(text string) bool { return !strings.Contains(line, strings.ToLower(text)) }
	for _, match := range hit.Matched {
		if match.Field != "description" && unseen(match.Text) && slices.ContainsFunc(match.Words, unseen) {
			matched := "matched " + match.Field + " " + excerpt(match.Text, l.valueWidth())
			return l.labelledRow(subject, hit.Label, hit.Predicate, hit.Answer, append([]string{matched}, notes...)...)
		}
	}
	return r
}
