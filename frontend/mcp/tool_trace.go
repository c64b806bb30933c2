package mcp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// defaultDepth is how many steps of provenance are followed.
const defaultDepth = 10

func traceTool() tool {
	return tool{
		name: "trace", summary: "A claim's origin, history, conclusions.", example: `{"hash":"3f9a1c07be52"}`,
		params: paged(hashParam,
			param{name: "offset", kind: integerKind, description: "Into a cut value, e.g. 0"},
			param{name: "depth", kind: integerKind},
		),
		run: (*call).trace,
	}
}

func (c *call) trace(ctx context.Context) (string, error) {
	h, err := c.hash(ctx, v1.HashOfClaim, c.args.text("hash"))
	if err != nil {
		return "", err
	}
	if offset, given := c.args["offset"].(int); given {
		claim, err := c.Client.Get(ctx, h, client.Consistency{})
		if err != nil {
			return "", err
		}
		// Some clients send 0 for every number; for a short value that means no offset.
		if _, cut := (layout{}).value(claim.Object); cut || offset > 0 {
			return c.readValue(&claim.Assertion, offset)
		}
	}
	got, err := c.Client.Trace(ctx, h, cmp.Or(argument(c.args, "depth", 0), defaultDepth), client.Query{})
	if err != nil {
		return "", err
	}
	var p page
	for i := range got.Nodes {
		node := &got.Nodes[i]
		c.addTraceNode(ctx, &p, node)
		for _, edge := range got.Edges {
			if edge.From == node.Hash {
				p.add("  %s %s", edge.Relation, hashText(edge.To))
			}
		}
		if claim := node.Assertion; i == 0 && claim != nil && !quarantined(claim) {
			p.add("  %s", c.answerNow(ctx, claim.Subject, claim.Predicate))
		}
	}
	if got.Truncated {
		p.add("The chain goes on: trace its last claims")
	}
	c.addConclusions(ctx, &p, got.Conclusions, got.ConclusionsTruncated)
	return c.render(p), nil
}

func (c *call) addTraceNode(ctx context.Context, p *page, node *v1.TraceNode) {
	claim := node.Assertion
	if claim == nil {
		p.add("%s is quarantined, out of scope or not stored here", hashText(node.Hash))
		return
	}
	source := cmp.Or(node.Source, &v1.Source{})
	c.sources[claim.SourceHash] = source
	p.rows = append(p.rows, c.claimRow(ctx, claim, true))
	if quarantined(claim) {
		return
	}
	if node.Depth == 0 {
		metadata, width := cmp.Or(string(claim.SourceMetadata), "none"), c.budget/3
		detail := row{text: fmt.Sprintf("  %s; stated %s; metadata %s", claim.Object.Kind(), timeText(claim.Timestamp), oneLine(shorten(metadata, width)))}
		if len(metadata) > width {
			detail.readOn = c.again("max_tokens", len(metadata))
		}
		p.rows = append(p.rows, detail)
	}
	if source.Registered {
		p.add("  source: %s", excerpt(strings.TrimSpace(source.Title+" "+source.URI), c.budget/3))
	}
	if len(node.Votes) > 0 {
		weight := 0.0
		for _, vote := range node.Votes {
			weight += vote.Weight
		}
		voter := func(vote v1.Vote) string { return c.agentText(ctx, vote.AgentID) }
		p.add("  %s, total weight %.4g, by %s", count(len(node.Votes), "vote"), weight, enumerate(node.Votes, 0, c.valueWidth(), voter))
	}
	for _, t := range node.Transitions {
		p.add("  %s became %s", dateText(t.CommittedAt), t.Lifecycle)
	}
	for _, s := range slices.Concat(node.Supersessions, node.Restorations) {
		p.add("  %s %s %s it: %s", dateText(s.CommittedAt), c.agentText(ctx, s.AgentID), strings.ToLower(s.Type.String()),
			excerpt(cmp.Or(s.Reason, "no reason given"), c.valueWidth()))
	}
}

// readValue shows a claim's value from a character on, as far as the budget allows.
func (c *call) readValue(claim *v1.Assertion, offset int) (string, error) {
	if quarantined(claim) {
		return "", errors.New("withheld: the claim is quarantined")
	}
	value := []rune(valueText(claim.Object))
	if offset >= len(value) {
		return "", fmt.Errorf("offset: the value has only %s", count(len(value), "character"))
	}
	frame := func(part string, end int) string {
		head := fmt.Sprintf("Characters %d to %d of %d", offset, end, len(value))
		text := strings.Join(append([]string{head}, warnings(claim.Findings)...), "; ") + "\n" + strconv.Quote(part)
		if end < len(value) {
			text += "\nRead on: " + c.again("offset", end)
		}
		return text
	}
	part := fitting(string(value[offset:]), max(c.budget-len(frame("", len(value)-1)), minValueWidth))
	return frame(part, offset+utf8.RuneCountInString(part)), nil
}
