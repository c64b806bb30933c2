package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// changedSubjects reads every page of a diff.
func (f *fixture) changedSubjects(query string) string {
	f.t.Helper()
	var subjects []string
	for cursor := ""; ; {
		page := read[v1.DiffResponse](f.t, f.get("/v1/diff?"+query+cursor), http.StatusOK)
		for _, q := range page.Questions {
			subjects = append(subjects, q.Subject)
		}
		if page.NextCursor == "" {
			return strings.Join(subjects, " ")
		}
		cursor = "&cursor=" + page.NextCursor
	}
}

func TestDiffOfManySubjects(t *testing.T) {
	f := newFixture(t)
	about := func(subject string, at uint64) *assertion.Assertion {
		return signed(claim(func(a *assertion.Assertion) {
			a.Subject, a.Timestamp = subject, at
			copy(a.SourceHash[:], subject)
		}), "x")
	}
	retracted, unsourced := about("a:retracted", now-100), about("b:unsourced", now-100)
	f.put(about("a:still", now-100), about("b:settled", now-100), retracted, unsourced)
	f.store.Clock += 10
	f.put(about("a:new", now-50))
	f.record(retraction("x", retracted.ContentHash()), &assertion.SourceStatus{Source: unsourced.SourceHash, Retracted: true})
	f.post("/v1/decisions", map[string]any{"subject": "b:settled", "predicate": "nausea_rate", "value": assertion.Number(2), "reason": "checked"})
	f.store.Clock += 10
	f.put(about("c:late", now-10))
	f.put(signed(about("c:late", now-10), "y")) // a co-signature of a claim that the span does not know

	between := fmt.Sprintf("from=%d&to=%d", now+5, now+15)
	for query, want := range map[string]string{
		between:                                            "a:new a:retracted b:settled b:unsourced",
		between + "&limit=1":                               "a:new a:retracted b:settled b:unsourced",
		between + "&subject=a:*":                           "a:new a:retracted",
		between + "&subject=a:retracted":                   "a:retracted",
		between + "&subject=b:unsourced":                   "b:unsourced",
		between + "&predicate=price":                       "",
		fmt.Sprintf("from=%d", now+10):                     "c:late",
		fmt.Sprintf("from=%d&axis=as_of&limit=1", now-100): "a:new a:retracted c:late",
	} {
		if got := f.changedSubjects(query); got != want {
			t.Errorf("%s: %q, want %q", query, got, want)
		}
	}
	if p := read[v1.Problem](t, f.get("/v1/diff?from=1&cursor=x"), http.StatusBadRequest); p.Code != v1.CodeBadCursor {
		t.Errorf("a made-up cursor: %+v", p)
	}
}

func TestChangesUnderOtherNames(t *testing.T) {
	f := drugs(newFixture(t))
	f.record(&assertion.Settlement{Subject: "Semaglutide", Predicate: "nausea_rate", Value: new(assertion.Number(20)), Reason: "label"})
	answers := watching(t, f, "/v1/watch?lens=recency&"+question)
	answers.answer()
	f.store.Clock += 10
	f.record(fact("Ozempic", "queasiness", 70, func(a *assertion.Assertion) { a.Timestamp = now + 10 }))
	f.store.Clock += 10
	f.record(fact("Aspirin", "price", 3)) // moves the log past that second

	for query, want := range map[string]string{
		"predicate=nausea_rate":            "Semaglutide",
		"predicate=nausea_rate&axis=as_of": "Semaglutide",
		"subject=Sema*":                    "Semaglutide",
		"subject=Sema*&aliases=false":      "Semaglutide", // claims under any name challenge its decision
	} {
		prints(t, query, f.changedSubjects(fmt.Sprintf("from=%d&to=%d&%s", now+5, now+10, query)), want)
	}
	_, change := answers.answer()
	prints(t, "watched", change.After.Winner, "70")
	prints(t, "claims since the decision", change.After.Settled.Since, "1")
	prints(t, "in the list", fetched[v1.DecisionsResponse](f, "/v1/decisions").Decisions[0].Since, "1")
}

func TestFeedsStartAtATime(t *testing.T) {
	f := newFixture(t)
	first := valued("x", 1)
	f.put(first)
	f.store.Clock += 10
	f.record(vote("y", first.ContentHash(), 1))
	f.store.Clock += 10
	f.put(valued("z", 2))
	for since, want := range map[uint64]string{now + 1: "vote assertion ", now + 10: "vote assertion ", now + 11: "assertion ", now + 21: ""} {
		got := ""
		for _, e := range read[v1.FeedResponse](t, f.get(fmt.Sprintf("/v1/feed?since=%d", since)), http.StatusOK).Events {
			got += e.Kind + " "
		}
		if got != want {
			t.Errorf("since %d: %q, want %q", since, got, want)
		}
	}
	if _, _, data := watching(t, f, fmt.Sprintf("/v1/watch?since=%d", now+10)).next(); !strings.Contains(data, `"kind":"vote"`) {
		t.Errorf("the watch begins with %s", data)
	}
	read[v1.Problem](t, f.get("/v1/feed?since=1&after=0"), http.StatusBadRequest)
}

func TestWatchesCarryDecisions(t *testing.T) {
	f := newFixture(t)
	f.put(valued("x", 1))
	events, answers := watching(t, f, "/v1/watch?subject=Sema*"), watching(t, f, "/v1/watch?lens=consensus&"+question)
	answers.answer()
	for _, subject := range []string{"Aspirin", "Semaglutide"} {
		f.post("/v1/decisions", map[string]any{"subject": subject, "predicate": "nausea_rate", "value": assertion.Number(2), "reason": "checked"})
	}
	if _, _, data := events.next(); !strings.Contains(data, `"kind":"settlement"`) || !strings.Contains(data, "Semaglutide") {
		t.Errorf("the watch of a prefix tells %s", data)
	}
	if _, change := answers.answer(); change.After.Settled == nil || *change.After.Winner != assertion.Number(1) {
		t.Errorf("settled: %+v", change.After)
	}
	f.post("/v1/decisions", map[string]any{"subject": "Semaglutide", "predicate": "nausea_rate", "reason": "in doubt"})
	if _, change := answers.answer(); change.After.Settled != nil || change.Before.Settled == nil {
		t.Errorf("reopened: %+v", change)
	}
}
