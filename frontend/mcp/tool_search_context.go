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

const (
	// contextTokens is the default budget of a context, as in the SDKs.
	contextTokens = 1000
	// shortestFact is the size of a short line in bytes.
	shortestFact = 20
	pagingAdvice = ` Add "context":false to page through the hits.`
)

// wantsContext reports whether a search is to give the facts first. In a scope, a plain query does by default.
func (c *call) wantsContext(s client.Search) bool {
	paged := c.args["cursor"] != nil || c.args["limit"] != nil
	plain := s.Text != "" && s.Subject == c.Prefix+"*" && s.Predicate == "" && s.Status == nil && !paged
	return argument(c.args, "context", c.Prefix != "" && plain)
}

// giveContext answers a search with what the SDKs' context gives.
func (c *call) giveContext(ctx context.Context, s client.Search) (string, error) {
	if s.Predicate != "" || s.Status != nil || s.Cursor != "" {
		return "", errors.New(`context: a context has no predicate, status or cursor; leave those out, or give "context":false`)
	}
	budget := c.budget
	if argument(c.args, "max_tokens", 0) == 0 {
		budget = contextTokens * bytesPerToken
	}
	asked := s
	asked.Context, asked.Limit = true, min(budget/shortestFact, v1.MaxLimit)
	got, err := c.Client.Search(ctx, asked)
	if err != nil {
		return "", err
	}
	if got.Context == nil {
		return "", errors.New("the node sent no context")
	}
	got.Context.Notes = append(got.Context.Notes, c.notes...)
	namePassages(got.Context)
	return cutToBudget(got.Context, budget, pagingAdvice), nil
}

// namePassages puts its subject before each passage, since an agent needs that to forget one.
func namePassages(c *v1.Context) {
	for _, section := range c.Sections {
		for i, line := range section.Lines {
			if assertion.IsPassage(line.Predicate) {
				section.Lines[i].Text = quote(line.Subject) + " | " + line.Text
			}
		}
	}
}

// cutToBudget prints the lines of a context that fit into some bytes, as v1.Context describes. The advice follows
// the count of what is left out. The SDKs cut in the same way, which sdk/conformance/client/budgets.json checks.
func cutToBudget(c *v1.Context, budget int, advice string) string {
	taken, opened := map[*v1.ContextLine]bool{}, map[string]bool{}
	for _, section := range c.Sections {
		for i := range section.Lines {
			taken[&section.Lines[i]] = true
		}
	}
	if whole := contextText(c, taken, advice); len(whole) <= budget {
		return whole
	}
	clear(taken)
	left := budget - len(contextText(c, taken, advice))
	for _, withinShare := range []bool{true, false} {
		for _, section := range c.Sections {
			keptBack := 0.0
			if withinShare {
				keptBack = float64(left) * (1 - section.Share)
			}
			for i := range section.Lines {
				line := &section.Lines[i]
				cost := len(line.Text) + len("\n")
				if !opened[section.Name] {
					cost += len(section.Heading) + len("\n")
				}
				isBest := i == 0 && section.Share > 0 // it may exceed the share
				if !taken[line] && (float64(left-cost) >= keptBack || isBest && cost <= left) {
					taken[line], opened[section.Name] = true, true
					left -= cost
				}
			}
		}
	}
	return contextText(c, taken, advice)
}

func contextText(c *v1.Context, taken map[*v1.ContextLine]bool, advice string) string {
	printed := append([]string{}, c.Notes...)
	var leftOut []string
	for _, section := range c.Sections {
		var lines []string
		for i := range section.Lines {
			if taken[&section.Lines[i]] {
				lines = append(lines, section.Lines[i].Text)
			}
		}
		if len(lines) > 0 && section.Heading != "" {
			printed = append(printed, section.Heading)
		}
		printed = append(printed, lines...)
		if section.Total > len(lines) {
			leftOut = append(leftOut, fmt.Sprintf("%d of %d %s", section.Total-len(lines), section.Total, section.Name))
		}
	}
	if len(leftOut) > 0 {
		printed = append(printed, "Left out: "+strings.Join(leftOut, ", ")+"."+advice)
	}
	return strings.Join(printed, "\n")
}
