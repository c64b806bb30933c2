package mcp

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// maxDeadEnds bounds the broken chains for which one call looks up other ways to go on.
const maxDeadEnds = 3

func followTool() tool {
	return tool{
		name: "follow", summary: "Several hops.",
		example: `{"subject":"Zinc","path":["maker","city"]}`,
		params: paged(subjectParam,
			param{name: "path", kind: listKind, description: "Predicates; ^ goes backwards, e.g. ^maker", required: true},
			asOfParam, knownAtParam.unlisted(), agentParam.unlisted(), param{name: "lens"},
		),
		run: (*call).followPath,
	}
}

func (c *call) followPath(ctx context.Context) (string, error) {
	q, err := c.query()
	if err != nil {
		return "", err
	}
	follow := client.FollowQuery{Path: slices.Clone(c.args.list("path")), Query: q}
	notes, err := c.Client.AdoptPath(ctx, client.Spelling{Exact: c.ExactNames}, &follow)
	c.addNotes(notes)
	if err != nil {
		return "", err
	}
	got, err := c.Client.Follow(ctx, follow)
	if err != nil {
		return "", err
	}
	p := page{next: got.NextCursor}
	if got.Verdict == v1.VerdictNone {
		p.say("Leads to nothing (none)")
	} else {
		p.say("Leads to %s (%s)", excerpt(got.Text, c.budget/4), got.Verdict)
	}
	for _, note := range got.Notes {
		p.say("Note: %s", oneLine(note))
	}
	printed, deadEnds := map[[2]string]bool{}, 0
	for _, chain := range got.Chains {
		last := chain.Hops[len(chain.Hops)-1]
		if last.Rival && !last.Backwards {
			continue // the answer of that hop lists its rivals
		}
		line := c.chainRow(chain, printed)
		if last.To == nil && last.Answer == nil {
			deadEnds++
			if deadEnds <= maxDeadEnds {
				line.text += c.waysOn(ctx, last.From, q)
			}
		}
		p.rows = append(p.rows, line)
	}
	return c.render(p), nil
}

// chainRow shows the way that a chain takes, and below it the answers that are not printed yet.
func (l layout) chainRow(chain v1.Chain, printed map[[2]string]bool) (r row) {
	way, answers := []string{stop(chain.Hops[0].From, l.valueWidth())}, ""
	for _, hop := range chain.Hops {
		switch {
		case hop.To == nil && hop.Backwards:
			way = append(way, "nothing has it as "+quote(hop.Predicate))
		case hop.To == nil:
			way = append(way, "no "+quote(hop.Predicate)+" to follow")
		case hop.Denied:
			way = append(way, l.words(v1.AnswerValue{Text: hop.Text, Denied: true}))
		default:
			way = append(way, stop(hop.Text, l.valueWidth()))
		}
		if a := hop.Answer; a != nil && !printed[[2]string{a.Subject, a.Predicate}] {
			printed[[2]string{a.Subject, a.Predicate}] = true
			answer := l.answerRow(a.Subject, a.Predicate, a)
			answers, r.readOn = answers+"\n  "+answer.text, cmp.Or(r.readOn, answer.readOn)
		}
	}
	label := "Chain: "
	if chain.Rival {
		label = "If the rival is right: "
	}
	r.text = label + strings.Join(way, " > ") + " (" + chain.Verdict + ")" + answers
	return r
}

// stop shows a name on the way of a chain, in quotes if it could pass for several or for a denial.
func stop(name string, width int) string {
	text := excerpt(name, width)
	if text == name && (strings.Contains(name, ">") || strings.HasPrefix(name, "not ")) {
		return strconv.Quote(name)
	}
	return text
}

// waysOn lists the steps that would lead on from an entity, because agents name one relation in many ways.
func (c *call) waysOn(ctx context.Context, entity string, q client.Query) string {
	q.Subject, q.Cursor, q.Limit = "", "", maxPageSize
	got, err := c.Client.Describe(ctx, entity, q)
	if err != nil {
		return "" // the answer is right without them
	}
	var steps []string
	for i := range got.Answers {
		steps = append(steps, got.Answers[i].Predicate)
	}
	for _, referrer := range got.ReferredBy {
		if step := "^" + referrer.Predicate; !slices.Contains(steps, step) {
			steps = append(steps, step)
		}
	}
	switch {
	case len(steps) > 0:
		return "\n  Steps from " + excerpt(entity, c.valueWidth()) + ": " + enumerate(steps, 0, c.budget/4, quote)
	case len(got.DidYouMean) > 0:
		return "\n  Did you mean: " + quote(got.DidYouMean[0].String())
	}
	return ""
}
