package review

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// blogWinsTies has a blog win some ties, and stand alone against five shops on 40 routes.
func blogWinsTies(t *testing.T, ties int) desk {
	t.Helper()
	d := newDesk(t)
	var claims []string
	for i := range ties {
		claims = append(claims, fmt.Sprintf("blog: tie%d fare low", i), fmt.Sprintf("forum: tie%d fare high", i))
	}
	for i := range 40 {
		claims = append(claims, fmt.Sprintf("blog: route%02d fare low", i))
		for shop := range 5 {
			claims = append(claims, fmt.Sprintf("shop%d: route%02d fare high", shop, i))
		}
	}
	d.state(claims...)
	for i := range ties {
		d.settle(fmt.Sprint("tie", i), "fare", "low")
	}
	return d
}

func onlyCandidate(t *testing.T, report *v1.DecisionReport, rule string) v1.RuleCandidate {
	t.Helper()
	if offered(report, rule) != nil || len(report.Candidates) != 1 || report.Candidates[0].Rule() != rule {
		t.Fatalf("want %q as the only candidate, and not on offer: %s", rule, querytest.AsJSON(report))
	}
	return report.Candidates[0]
}

func TestASourceThatWonTiesIsTestedOnClearAnswers(t *testing.T) {
	const rule = "prefer blog for fare"
	for _, right := range []string{"low", "high"} {
		t.Run(right, func(t *testing.T) {
			d := blogWinsTies(t, 20)
			c := onlyCandidate(t, d.report(), rule)
			if len(c.Questions) != maxNext || !strings.Contains(c.Reason, "wins 20 and loses 0") || !strings.Contains(c.Reason, "overturn 40 answers") {
				t.Fatalf("got %s", querytest.AsJSON(c))
			}
			if !slices.ContainsFunc(c.Questions, func(q v1.RuleExample) bool { return q.Subject >= "route20" }) {
				t.Errorf("the questions are not spread over the subjects: %v", c.Questions)
			}
			for i, q := range c.Questions {
				if q.Before != "high" || q.After != "low" {
					t.Errorf("got %v", q)
				}
				d.settle(q.Subject, q.Predicate, right)
				if i == 0 && !slices.Equal(onlyCandidate(t, d.report(), rule).Questions[:maxNext-1], c.Questions[1:]) {
					t.Error("a decision has changed the order of the other questions")
				}
			}
			report := d.report()
			if len(report.Candidates) > 0 || (offered(report, rule) != nil) != (right == "low") || noted(report, "wins no more decisions than it loses") != (right == "high") {
				t.Errorf("got %s", querytest.AsJSON(report))
			}
		})
	}
}

func TestAKeyWithAPrefixGetsNoCandidates(t *testing.T) {
	d := blogWinsTies(t, 5)
	d.Options.Scope = "tie"
	if report := d.report(); report.Decisions != 5 || len(report.Candidates)+len(report.Offers) > 0 || strings.Contains(querytest.AsJSON(report), "route") {
		t.Errorf("got %s", querytest.AsJSON(report))
	}
}

func TestTheClearestAnswersAreTestedFirst(t *testing.T) {
	d := blogWinsTies(t, 5)
	d.state("blog: clearest fare low")
	for shop := range 9 {
		d.state(fmt.Sprintf("shop%d: clearest fare high", shop))
	}
	d.Write(&assertion.Schema{Name: "fare", Values: assertion.ValuesOne, Prefer: []string{"registry"}})
	d.state("blog: ruled fare low", "registry: ruled fare high")
	d.settle("route00", "fare", "low")
	got := onlyCandidate(t, d.report(), "prefer blog for fare").Questions
	if got[0].Subject != "ruled" || got[1].Subject != "clearest" {
		t.Errorf("want first the answer of the preferred source, which nothing has tested, and then the clearest: %v", got)
	}
}

func TestHowClearAContestIs(t *testing.T) {
	for _, tc := range []struct {
		name, claims string
		described    assertion.Schema
		want         contest
	}{
		{name: "a tie", claims: "a=y b=x"},
		{name: "two against one", claims: "a=x b=y c=y", want: contest{margin: 33}},
		{name: "three against two", claims: "a=x b=x c=y d=y e=y", want: contest{margin: 20}},
		{name: "scattered dissent", claims: "a=x b=y c=y d=z", want: contest{margin: 25}},
		{name: "outside a tie", claims: "a=x b=y c=y d=z e=z", want: contest{margin: 20}},
		{name: "a preferred source", claims: "a=x b=x c=y", described: assertion.Schema{Prefer: []string{"c"}}, want: contest{-33, "c"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			d := newDesk(t)
			tc.described.Name, tc.described.Values = "p", assertion.ValuesOne
			d.Write(&tc.described)
			for claim := range strings.FieldsSeq(tc.claims) {
				d.state(strings.Replace(claim, "=", ": s p ", 1))
			}
			if got := d.overturnsOf("a", "p", maxVettingCost).contests(); !slices.Equal(got, []contest{tc.want}) {
				t.Errorf("got %v, want %v", got, tc.want)
			}
		})
	}
}

func (d desk) overturnsOf(source, predicate string, room int) overturns {
	return querytest.Run(d.Fixture, func(r query.Reader, room int) (overturns, error) {
		return findOverturns(d.tracker, r, rule{predicate: predicate, source: assertion.SourceNamed(source)}, []string{predicate}, room)
	}, room)
}

func TestAListThatWouldShrinkIsOverturnedToo(t *testing.T) {
	d := newDesk(t)
	d.Write(&assertion.Schema{Name: "p", Values: assertion.ValuesMany})
	d.state("a: s p x", "b: s p y")
	if got := d.overturnsOf("a", "p", maxVettingCost).found; len(got) != 1 || got[0].After != "x" || got[0].margin <= 0 {
		t.Errorf("got %v", got)
	}
}

func TestTheSearchForOverturnedAnswersIsBounded(t *testing.T) {
	d := blogWinsTies(t, 5)
	if all := d.overturnsOf("blog", "fare", maxVettingCost); all.sampled() || len(all.found) != 40 {
		t.Errorf("with enough room, it finds %s", all.inWords())
	}
	const room = 300
	some := d.overturnsOf("blog", "fare", room)
	if !some.sampled() || len(some.found) == 0 || some.cost > room+4*answerCost || !strings.HasPrefix(some.inWords(), "at least") {
		t.Errorf("it finds %s at a cost of %d", some.inWords(), some.cost)
	}
	var report v1.DecisionReport
	if vetSource(v1.RuleScore{}, trackRecord{}, overturns{examined: 0.5}, &report) || !noted(&report, "too many") {
		t.Errorf("an empty sample proves a source: %v", report.Notes)
	}
}

func TestTheOfferThatPromisesMostComesFirst(t *testing.T) {
	d := newDesk(t)
	for predicate, questions := range map[string][2]int{"few": {8, 9}, "many": {6, 16}} {
		decided, all := questions[0], questions[1]
		for i := range all {
			q := fmt.Sprintf(": s%d %s ", i, predicate)
			d.state("a"+q+"new", "b"+q+"old", "c"+q+"old")
		}
		for i := range decided {
			d.settle(fmt.Sprint("s", i), predicate, "new")
		}
	}
	if offers := d.report().Offers; len(offers) != 2 || offers[0].Predicate != "many" {
		t.Errorf("want first the rule that changes ten answers, although it has fewer wins: %s", querytest.AsJSON(offers))
	}
}

func TestOnlyTheBestLensIsConsidered(t *testing.T) {
	source := v1.RuleScore{Predicate: "p", Source: new(assertion.SourceNamed("a")), Wins: 8}
	truth, recency := v1.RuleScore{Lens: "truth", Wins: 19}, v1.RuleScore{Lens: "recency", Wins: 12}
	got := withBestRules([]v1.RuleScore{truth, recency, source}, new(v1.DecisionReport))
	if want := []v1.RuleScore{truth, source}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
