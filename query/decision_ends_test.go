package query_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const decisionEnd = now + 1000

func decideUntil(flat, value string, end uint64) *assertion.Settlement {
	s := decide(flat, value, "Ada", "for now")
	s.ValidUntil = end
	return s
}

func cityAt(f *querytest.Fixture, flat string, at uint64) *v1.AnswerResponse {
	f.Helper()
	f.Options.At = at
	return querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(flat, "city"), Lens: query.ParsedDefaultLens})
}

func TestAfterItsEndADecisionIsAsIfReopened(t *testing.T) {
	earlier := decide("attic", "Namur", "Bob", "the deed")
	for name, c := range map[string]struct {
		before, after []assertion.Entry
		want          string
	}{
		"alone":                            {nil, nil, "Liege"},
		"after another":                    {[]assertion.Entry{decide("loft", "Namur", "Bob", "the deed")}, nil, "Liege"},
		"joined with an earlier one":       {[]assertion.Entry{earlier}, []assertion.Entry{&assertion.Alias{Name: "attic", Canonical: "loft"}}, "Liege"},
		"on what has since become a list":  {nil, []assertion.Entry{&assertion.Schema{Name: "city", Values: assertion.ValuesMany}}, "Liege"},
		"and a later one under some alias": {nil, []assertion.Entry{earlier, &assertion.Alias{Name: "attic", Canonical: "loft"}}, "Namur"},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			f.Write(append(c.before, querytest.Says("loft", "city", "Liege", "lease"))...)
			f.Write(f.WithBasis(decideUntil("loft", "Ghent", decisionEnd)))
			for _, e := range c.after {
				f.Write(e)
			}

			reopened := c.want == "Liege"
			if got := cityAt(f, "loft", decisionEnd-1); got.Settled == nil || reopened && got.Settled.ValidUntil != decisionEnd {
				t.Errorf("a second before the end, the decision is %+v", got.Settled)
			}
			if got := cityAt(f, "loft", decisionEnd); got.Text != c.want || (got.Settled == nil) != reopened {
				t.Errorf("at the end, the answer is %q with the decision %+v, want %s", got.Text, got.Settled, c.want)
			}
			if listed := querytest.Run(f, query.Reader.Decisions, query.DecisionsRequest{Limit: 10}).Decisions; (len(listed) == 0) != reopened {
				t.Errorf("at the end, the list has %+v", listed)
			}
			if got := querytest.Run(f, query.Reader.SettledPredicates, querytest.Ask("loft", "")); (len(got) == 0) != reopened {
				t.Errorf("at the end, the settled predicates are %q", got)
			}
		})
	}
}

func TestADecisionOnAListKeepsNoValueThatWasToEnd(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(f.WithBasis(decideUntil("loft", "Ghent", decisionEnd)))
	f.Write(&assertion.Schema{Name: "city", Values: assertion.ValuesMany})
	f.Write(f.WithBasis(decide("loft", "Namur", "Bob", "the deed")))

	if got := cityAt(f, "loft", decisionEnd).Text; got != "Namur" {
		t.Errorf("the answer is %q", got)
	}
}

func TestTheListsOfDecisionsSelectByTheEnd(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(decideUntil("a", "Ghent", now+50), decideUntil("b", "Ghent", now+200), decide("c", "Ghent", "Ada", "for good"),
		decideUntil("d", "Ghent", now+300), decideUntil("e", "Ghent", now+400))
	f.Options.At = now + 100

	for before, want := range map[uint64]struct{ inForce, history string }{
		now + 199: {"", "a50 "},
		now + 200: {"b200 ", "b200 a50 "},
		now + 399: {"b200 d300 ", "d300 b200 a50 "},
	} {
		var inForce, history string
		for req := (query.DecisionsRequest{Limit: 1, EndsBefore: &before}); ; {
			page := querytest.Run(f, query.Reader.Decisions, req)
			for _, d := range page.Decisions {
				inForce += fmt.Sprintf("%s%d ", d.Subject, d.ValidUntil-now)
			}
			if page.NextCursor == "" {
				break
			}
			req.After, _ = query.ParseDecisionCursor(page.NextCursor)
		}

		for _, d := range querytest.Run(f, query.Reader.DecisionHistory, query.DecisionHistoryRequest{Limit: 10, EndsBefore: &before}).Decisions {
			history += fmt.Sprintf("%s%d ", d.Subject, d.ValidUntil-now)
		}
		if inForce != want.inForce || history != want.history {
			t.Errorf("before %d: %q are in force, and the history has %q, want %q", before-now, inForce, history, want)
		}
	}
}

func TestAReceiptSignsTheEndOfADecision(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(querytest.Says("loft", "city", "Liege", "lease"))
	f.Write(f.WithBasis(decideUntil("loft", "Ghent", decisionEnd)))

	req := query.AnswerRequest{Ask: querytest.Ask("loft", "city"), Lens: query.ParsedDefaultLens}
	req.Receipt = true
	for _, f.Options.At = range []uint64{decisionEnd - 1, decisionEnd} {
		signed := querytest.Run(f, query.Reader.Answer, req).Receipt
		held, holds := signed.Statement.Settled, f.Options.At < decisionEnd
		if _, err := receipt.Verify(signed); err != nil || (held != nil) != holds || holds && held.ValidUntil != decisionEnd {
			t.Errorf("at %d, the receipt has the decision %+v: %v", f.Options.At, held, err)
		}
	}
}
