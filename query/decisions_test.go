package query_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func decide(flat, value, by, reason string) *assertion.Settlement {
	s := &assertion.Settlement{Subject: flat, Predicate: "city", Reason: reason, By: by}
	if value != "" {
		s.Value = new(assertion.Text(value))
	}
	return s
}

// decided has decisions in the log entries 2 to 5, which are ten seconds apart.
func decided(t *testing.T) *querytest.Fixture {
	f := querytest.Empty(t)
	f.Write(&assertion.Alias{Name: "a/attic", Canonical: "a/loft"})
	f.Write(decide("a/loft", "Liege", "Ada", "the lease"))
	f.Write(decide("a/loft", "Ghent", "Bob", "the map"), decide("a/barn", "Ghent", "Bob", "the map"), decide("b/shed", "Ghent", "Bob", "the map"))
	f.Write(decide("a/barn", "", "Ada", "a doubt"))
	f.Write(decide("c/hut", "Namur", "Ada", "the deed"))
	return f
}

func TestTheHistoryOfDecisionsIsSelectedAndPaged(t *testing.T) {
	f := decided(t)
	type request = query.DecisionHistoryRequest
	const hut, reopened, shed, barn, loft, first = "c/hut 5 1/1 true;", "a/barn 4 1/1 true;", "b/shed 3 2/3 true;", "a/barn 3 2/3 false;", "a/loft 3 2/3 true;", "a/loft 2 0/1 false;"
	for _, c := range []struct {
		req         request
		scope, want string
	}{
		{request{}, "", hut + reopened + shed + barn + loft + first},
		{request{Grouped: true}, "", hut + reopened + shed + first},
		{request{By: "aD"}, "", hut + reopened + first},
		{request{LogIndex: 3}, "", shed + barn + loft},
		{request{Since: now + 30}, "", hut + reopened},
		{request{Until: now + 10}, "", first},
		{request{Filter: assertion.Filter{Subject: "a/attic", Predicate: "city"}}, "", loft + first},
		{request{Filter: assertion.Filter{Subject: "a/"}}, "", ""},
		{request{Filter: query.Under("b/", "")}, "", shed},
		{request{Filter: query.Under("", "rent")}, "", ""},
		{request{}, "b/", "b/shed 3 1/1 true;"},
	} {
		for _, limit := range []int{1, 10} {
			req, got := c.req, ""
			for req.Limit, f.Options.Scope = limit, c.scope; len(got) < 1000; {
				page := querytest.Run(f, query.Reader.DecisionHistory, req)
				for _, d := range page.Decisions {
					got += fmt.Sprintf("%s %d %d/%d %t;", d.Subject, d.LogIndex, d.Undoable, d.Together, d.Last)
				}
				var err error
				if page.NextCursor == "" {
					break
				} else if req.Before, err = v1.ParsePosition(page.NextCursor); err != nil || len(page.Decisions) != limit {
					t.Fatalf("a page of %d with the cursor %q: %v", len(page.Decisions), page.NextCursor, err)
				}
			}
			if got != c.want {
				t.Errorf("%+v in pages of %d:\n got %s\nwant %s", c.req, limit, got, c.want)
			}
		}
	}
}

func TestStandingDecisionsCountTheClaimsSince(t *testing.T) {
	f := decided(t)
	f.Write(querytest.Says("a/attic", "city", "Liege", "a"), querytest.Says("a/loft", "city", "Liege", "b"))
	for scope, want := range map[string]string{"": "a/loft Ghent Bob 2;b/shed Ghent Bob 0;c/hut Namur Ada 0;", "b/": "b/shed Ghent Bob 0;"} {
		f.Options.Scope = scope
		got := ""
		for req := (query.DecisionsRequest{Limit: 1}); len(got) < 1000; {
			page := querytest.Run(f, query.Reader.Decisions, req)
			d := page.Decisions[0]
			got += fmt.Sprintf("%s %s %s %d;", d.Subject, d.Value, d.By, d.Since)
			if page.NextCursor == "" {
				break
			}
			var err error
			if req.After, err = query.ParseDecisionCursor(page.NextCursor); err != nil {
				t.Fatal(err)
			}
		}
		if got != want {
			t.Errorf("in the scope %q: %s, want %s", scope, got, want)
		}
	}
	f.Options.Scope = ""
	if got := querytest.Run(f, query.Reader.SettledAs, assertion.Question{Subject: "a/attic", Predicate: "city"}); !slices.Equal(got, []assertion.Question{{Subject: "a/loft", Predicate: "city"}}) {
		t.Errorf("a/attic is settled as %v", got)
	}
}

func TestAnUndoBringsBackWhatStoodBefore(t *testing.T) {
	f := decided(t)
	for _, c := range []struct {
		flat  string
		index uint64
		want  string
	}{
		{"a/attic", 3, "a/loft Liege 3;a/barn open 0;b/shed open 3;"},
		{"a/barn", 4, "a/barn Ghent 4;the map"},
		{"a/loft", 4, ""},
	} {
		got := querytest.Run(f, func(r query.Reader, q assertion.Question) (text string, _ error) {
			undoing, reason, err := r.UndoDecisions(q, c.index)
			for _, d := range undoing {
				text += fmt.Sprintf("%s %s %d;", d.Subject, *cmp.Or(d.Value, new(assertion.Text("open"))), d.LastDecision)
			}
			return text + reason, err
		}, assertion.Question{Subject: c.flat, Predicate: "city"})
		if got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestARestoredDecisionKeepsThePlaceWhereItWasFirstMade(t *testing.T) {
	for _, c := range []struct {
		value, reason string
		want          uint64
	}{{"Liege", "the lease (restored: a mistake)", 2}, {"Namur", "the lease (restored: a mistake)", 6}, {"Liege", "the lease", 6}} {
		f := decided(t)
		f.Write(decide("a/loft", c.value, "Ada", c.reason))
		got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask("a/attic", "city"), Lens: query.ParsedDefaultLens})
		if got.Settled.LogIndex != c.want || got.LastDecision != 6 {
			t.Errorf("%+v: the decision is %+v, and the last one %d", c, got.Settled, got.LastDecision)
		}
	}
}
