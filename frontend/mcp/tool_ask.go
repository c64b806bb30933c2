package mcp

import (
	"context"
	"errors"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// defaultLens is named where leaving the lens out would only list claims.
const defaultLens = assertion.DefaultLens

const askExample = `{"subject":"Zinc","predicate":"dose"}`

func askTool() tool {
	return tool{
		name: "ask", summary: "One answer, and who says what.", example: askExample,
		params: paged(subjectParam, predicateParam,
			param{name: "lens", description: "Ranking, e.g. consensus, authority, recency, votes, trust, truth, layered"},
			asOfParam, knownAtParam, heldSinceParam, agentParam.unlisted(),
			param{name: "tolerance"}, param{name: "decay"}, param{name: "min_confidence", kind: numberKind},
		),
		run: (*call).ask,
	}
}

func (c *call) ask(ctx context.Context) (string, error) {
	q, err := c.query()
	if err != nil {
		return "", err
	}
	var p page
	if q.Cursor == "" {
		if err := c.addAnswer(ctx, &p, q); err != nil {
			return "", err
		}
	}
	q.Lens, q.Tolerance, q.Decay = "", "", "" // they apply to answers only
	got, err := c.claimsOn(ctx, q)
	if err != nil {
		return "", err
	}
	p.next = got.NextCursor
	for i := range got.Assertions {
		p.rows = append(p.rows, c.claimRow(ctx, &got.Assertions[i], false))
	}
	return c.render(p), nil
}

// addAnswer adds the lines that come before the claims.
func (c *call) addAnswer(ctx context.Context, p *page, q client.Query) error {
	q.Since = argument(c.args, "since", false)
	got, err := c.answer(ctx, q)
	if err != nil {
		return err
	}
	p.add("%s", c.labelledRow(q.Subject, got.Label, q.Predicate, &got.Answer).text) // the claims say how to read on
	p.add("Why (%s): %s", got.Lens, oneLine(got.Reason))
	if len(got.OtherSpellings) > 0 {
		name := func(s v1.Suggestion) string { return questionText(s.Subject, s.Predicate) }
		p.add("Other spellings with their own claims: %s", enumerate(got.OtherSpellings, 0, c.budget/4, name))
	}
	if len(got.Narrower) > 0 {
		name := func(n v1.NarrowerAnswer) string { return quote(n.Subject) }
		p.add("Narrower subjects with their own answer: %s", enumerate(got.Narrower, 0, c.budget/4, name))
	}
	if got.Verdict == v1.VerdictNone {
		p.suggest(got.DidYouMean, callText("search", arguments{"query": q.Subject + " " + q.Predicate}))
	}
	if err := c.addClasses(ctx, p, q); err != nil || q.AsOf == nil {
		return err
	}
	return c.addStatedLater(ctx, p, got.Shown, *q.AsOf)
}

// addStatedLater adds the claims that count at a past time by their period of validity. The list
// of the claims that were made by then lacks them.
func (c *call) addStatedLater(ctx context.Context, p *page, shown []v1.AnswerValue, asOf uint64) error {
	for _, value := range shown {
		for _, source := range value.Sources {
			if source.Timestamp <= asOf {
				continue
			}
			claim, err := c.Client.Get(ctx, source.Claim, client.Consistency{})
			if err != nil {
				return err
			}
			p.rows = append(p.rows, c.claimRow(ctx, &claim.Assertion, false))
		}
	}
	return nil
}

// addClasses adds the answer of each source class if the lens is layered.
func (c *call) addClasses(ctx context.Context, p *page, q client.Query) error {
	if q.Lens != "layered" {
		return nil
	}
	q.Lens, q.Limit = "", 0
	got, err := c.Client.Layered(ctx, q)
	if err != nil {
		return err
	}
	for _, tier := range got.Tiers {
		value, cut := c.value(tier.Winner.Object)
		p.add("%s: %s (%d of %s)", tier.SourceClass, value, tier.Winner.Voices, count(tier.Voices, "source"))
		if cut {
			p.rows[len(p.rows)-1].readOn = callText("ask", arguments{"subject": q.Subject, "predicate": q.Predicate})
		}
	}
	return nil
}

// query collects the arguments that reading tools have in common.
func (c *call) query() (q client.Query, err error) {
	q = client.Query{
		Subject: c.args.text("subject"), Predicate: c.args.text("predicate"), Lens: strings.ToLower(c.args.text("lens")),
		Tolerance: c.args.text("tolerance"), Decay: c.args.text("decay"), MinConfidence: argument(c.args, "min_confidence", 0.0),
		Agent: c.agent, Limit: c.from.size, Cursor: c.from.page,
	}
	err = q.SetPast(c.args.text("as_of"), c.args.text("known_at"), time.Now())
	return q, err
}

// claimsOn lists the claims on one question.
func (c *call) claimsOn(ctx context.Context, q client.Query) (*v1.QueryResponse, error) {
	if strings.HasSuffix(q.Subject, "*") {
		q.Lens = defaultLens // without a lens, the name would be a prefix
	}
	return c.Client.Query(ctx, q)
}

// resolve asks one question. The response has a Resolution.
func (c *call) resolve(ctx context.Context, q client.Query) (*v1.QueryResponse, error) {
	got, err := c.Client.Query(ctx, q)
	if err == nil && got.Resolution == nil {
		return nil, errors.New("the node's answer has no resolution")
	}
	return got, err
}

// answer reads the answer to one question.
func (c *call) answer(ctx context.Context, q client.Query) (*v1.AnswerResponse, error) {
	q.Limit, q.Cursor = 0, ""
	return c.Client.Answer(ctx, q)
}
